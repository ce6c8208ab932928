/** The RPCs of all services. proto/services.proto defines the wire format. */
import type { ServiceName } from '../../../shared/model/services/registry'
import type { KademliaMethods } from './kademlia/messages'
import type { RaftMethods } from './raft/messages'
import type { TimeMethods } from './time/messages'

export type ServiceMethods = TimeMethods & KademliaMethods & RaftMethods
export type ServiceMethod = keyof ServiceMethods

/** The service that handles each method. */
export const SERVICE_OF = {
  time: 'time',
  findClosest: 'kademlia',
  raftVote: 'raft',
  raftAppend: 'raft',
  raftSnapshot: 'raft',
  raftChunk: 'raft',
  raftInvite: 'raft',
  raftAsk: 'raft'
} as const satisfies Record<ServiceMethod, ServiceName>
export const SERVICE_METHODS = Object.keys(SERVICE_OF) as ServiceMethod[]
