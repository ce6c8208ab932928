/** What observers may ask of a process that runs one node: a part of the host's table, and what ends the process. */
import type { ProcessUse } from '../../../shared/api/responses'
import type { Role } from '../../rpc/security/roles'
import type { HostOp, HostOps } from '../protocol'

/** Everything that a process answers. */
export interface ProcessOps extends Pick<HostOps, Passed> {
  use: { request: Record<string, never>; response: ProcessUse }
  /** The process ends at once, with all that is in its memory. */
  crash: HostOps['crash']
  /** The process ends when its keys have been taken over; with `unfinished` it stays. */
  leave: HostOps['leave']
  /** What a node of the observer's lab is to show as a member of the ring, with a certificate for its key where it has one. */
  enroll: { request: { certify?: { address: string; publicKey: string } }; response: Enrolled }
}

export interface Enrolled {
  /** Empty in a ring without. */
  token: string
  tls?: { authority: string; certificate: string; revoked: string[] }
}

/** Commands that only look. */
const LOOKS = ['views', 'rpcs', 'keys', 'keyHistory', 'keyStretch', 'losses', 'records', 'measured', 'sync'] as const
/** Requests for keys, and for a word from another node. */
const REQUESTS = ['request', 'bulk', 'cancel', 'ping'] as const
const CONTROLS = ['hang', 'resume', 'clock', 'step', 'faults', 'decide', 'settings', 'declareGone', 'order'] as const
/** Commands that the host of the node answers by itself. */
const PASSED = [...LOOKS, ...REQUESTS, ...CONTROLS, 'feed'] as const satisfies readonly HostOp[]
type Passed = (typeof PASSED)[number]

/** Whether the host of the node answers a command by itself. */
export function isPassed(name: string): name is Passed {
  return (PASSED as readonly string[]).includes(name)
}

/** Whether a caller of this role may ask for a command: all may look, clients may read and write, and admins do the rest. */
export function mayCall(role: Role, name: string): boolean {
  if (role === 'admin' || name === 'use' || name === 'rest' || (LOOKS as readonly string[]).includes(name)) return true
  return role !== 'observer' && (REQUESTS as readonly string[]).includes(name)
}
