/** The services that a node can run: how each is made, and what an observer of all nodes watches of it. */
import type { ServiceName } from '../../../shared/services'
import { Kademlia } from './kademlia/kademlia'
import { KademliaWatch } from './kademlia/invariants'
import type { ServiceMethods } from './methods'
import { RaftGroup } from './raft/group'
import { RaftWatch } from './raft/invariants'
import type { Seat, Service, Watch } from './service'
import { TimeService } from './time/time-service'
import { TimeWatch } from './time/invariants'

// Each service knows the types of its own messages, orders and state; whoever hosts it passes them on unread.
export type AnySeat = Seat<ServiceMethods, never>
export type AnyService = Service<ServiceMethods, object, never, Record<string, unknown>>

export const MAKE = {
  time: (seat) => new TimeService(seat as never) as unknown as AnyService,
  kademlia: (seat) => new Kademlia(seat as never) as unknown as AnyService,
  raft: (seat) => new RaftGroup(seat as never) as unknown as AnyService
} satisfies { [S in ServiceName]: (seat: AnySeat) => AnyService }

export const WATCHES = {
  time: () => new TimeWatch(),
  kademlia: () => new KademliaWatch(),
  raft: () => new RaftWatch()
} as const satisfies {
  [S in ServiceName]: () => Watch<never>
}
