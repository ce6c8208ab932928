/** The services that a node can run, each with its factory and its invariant checker. */
import type { ServiceName } from '../../../shared/model/services/registry'
import { Kademlia } from './kademlia/kademlia'
import { KademliaInvariants } from './kademlia/invariants'
import type { ServiceMethods } from './methods'
import { RaftGroup } from './raft/group'
import { RaftInvariants } from './raft/invariants'
import type { ServiceContext, Service, InvariantChecker } from './service'
import { TimeService } from './time/time-service'
import { TimeInvariants } from './time/invariants'

// Each service knows the types of its own messages, commands and state. The node passes them through opaquely.
export type AnyServiceContext = ServiceContext<ServiceMethods, never>
export type AnyService = Service<ServiceMethods, object, never, Record<string, unknown>>

export const SERVICE_FACTORIES = {
  time: (context) => new TimeService(context as never) as unknown as AnyService,
  kademlia: (context) => new Kademlia(context as never) as unknown as AnyService,
  raft: (context) => new RaftGroup(context as never) as unknown as AnyService
} satisfies { [S in ServiceName]: (context: AnyServiceContext) => AnyService }

export const INVARIANT_CHECKERS = {
  time: () => new TimeInvariants(),
  kademlia: () => new KademliaInvariants(),
  raft: () => new RaftInvariants()
} as const satisfies {
  [S in ServiceName]: () => InvariantChecker<never>
}
