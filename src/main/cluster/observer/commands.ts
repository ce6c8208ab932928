/** The commands that observers may send to a node's process: the public host operations, and those on the process. */
import type { ProcessUse } from '../../../shared/api/responses'
import type { Role } from '../../rpc/security/roles'
import type { BulkRequest, HostOp, HostOps, RingRecords } from '../../host/protocol/operations'
import type { Enrolled, EnrollRequest } from '../../host/platform/enrollment'

/** All operations that a process serves. */
export interface ProcessOps extends Pick<HostOps, Exclude<Passed, 'bulk' | 'records'>> {
  records: { request: HostOps['records']['request']; response: Omit<RingRecords, 'unread'> }
  /** Only the lab's own threads restore a ring, so `ifAbsent` is not part of this interface. */
  bulk: { request: Omit<BulkRequest, 'ifAbsent'>; response: HostOps['bulk']['response'] }
  use: { request: Record<string, never>; response: ProcessUse }
  /** Exits the process at once, losing its memory. */
  crash: HostOps['crash']
  /** Exits the process once its keys are handed off. With `unfinished`, it stays. */
  leave: HostOps['leave']
  /** Issues ring credentials for a node of the observer's lab. */
  enroll: { request: EnrollRequest; response: Enrolled }
}

/** Read-only commands. */
const QUERIES = ['views', 'rpcs', 'keys', 'keyHistory', 'keyStretch', 'losses', 'records', 'measured', 'sync'] as const
/** Key requests, and pings of another node. */
const REQUESTS = ['request', 'bulk', 'cancel', 'skipKeys', 'ping'] as const
const CONTROLS = [
  'hang',
  'resume',
  'clock',
  'step',
  'faults',
  'decide',
  'settings',
  'declareGone',
  'giveUpFolder',
  'order'
] as const
/** Commands that are passed straight to the node's host. */
const PASSED = [...QUERIES, ...REQUESTS, ...CONTROLS, 'feed'] as const satisfies readonly HostOp[]
type Passed = (typeof PASSED)[number]

/** Whether a command is passed straight to the node's host. */
export function isPassed(name: string): name is Passed {
  return (PASSED as readonly string[]).includes(name)
}

/** Whether a role may call a command. All roles may query, clients may also send requests, admins may do anything. */
export function mayCall(role: Role, name: string): boolean {
  if (role === 'admin' || name === 'use' || name === 'rest' || (QUERIES as readonly string[]).includes(name))
    return true
  return role !== 'observer' && (REQUESTS as readonly string[]).includes(name)
}
