/** The rules for reads, writes and deletes. */
import { callError } from '../views'
import type { ClientRequest, Evidence } from './evidence'
import { changeBefore, endOf, reaches, valueOf } from './requests'
import type { Violation } from './violation'

/** Requires that a write or delete can have reached the owner before it was acknowledged. Other nodes may store copies. */
export function judgeChange(evidence: Evidence, request: ClientRequest): Violation | null {
  if (reaches(request, request.owner)) return null
  if (request.type === 'write') return { kind: 'misplaced-write', write: request }
  return changeBefore(evidence, request)?.type === 'write' ? { kind: 'misplaced-delete', deletion: request } : null
}

/** Requires that some order of the writes explains the answer to a read. */
export function judgeRead(evidence: Evidence, read: ClientRequest): Violation | null {
  if (read.type !== 'read' || callError(read.call) !== null) return null
  const change = changeBefore(evidence, read)
  const value = valueOf(read)
  const isSource = (one: ClientRequest): boolean =>
    one.type === 'write' &&
    one.key === read.key &&
    valueOf(one) === value &&
    endOf(one) >= (change?.call.startedMs ?? 0)
  const isRight = value === null ? change?.type !== 'write' : evidence.requests.some(isSource)
  return isRight ? null : { kind: 'wrong-read', read }
}
