/** The services that a node can run: how each is made, and what an observer of all nodes watches of it. */
import type { ServiceName } from '../../../shared/services'
import { Kademlia } from './kademlia/kademlia'
import { KademliaInvariants } from './kademlia/invariants'
import type { ServiceMethods } from './methods'
import { RaftGroup } from './raft/group'
import { RaftInvariants } from './raft/invariants'
import type { ServiceContext, Service, InvariantChecker } from './service'
import { TimeService } from './time/time-service'
import { TimeInvariants } from './time/invariants'

// Each service knows the types of its own messages, orders and state; whoever hosts it passes them on unread.
export type AnyServiceContext = ServiceContext<ServiceMethods, never>
export type AnyService = Service<ServiceMethods, object, never, Record<string, unknown>>

export const MAKE = {
  time: (seat) => new TimeService(seat as never) as unknown as AnyService,
  kademlia: (seat) => new Kademlia(seat as never) as unknown as AnyService,
  raft: (seat) => new RaftGroup(seat as never) as unknown as AnyService
} satisfies { [S in ServiceName]: (seat: AnyServiceContext) => AnyService }

export const WATCHES = {
  time: () => new TimeInvariants(),
  kademlia: () => new KademliaInvariants(),
  raft: () => new RaftInvariants()
} as const satisfies {
  [S in ServiceName]: () => InvariantChecker<never>
}
