/** Builds the window's view of a user request, whether it succeeded or failed. */
import type { Failure } from '../../../shared/api/contract'
import type { Hop, LookupView } from '../../../shared/model/types'
import type { RequestOutcome } from '../../chord/routing/requests'

type Base = Pick<LookupView, 'lookup' | 'op' | 'key' | 'target' | 'origin' | 'atMs'>

/** A failed request, and how far it got. */
interface Failed extends Failure {
  path: readonly Hop[]
  tookMs: number
}

/** "not found" is a valid answer: `ok` is false only if the ring gave no answer. */
export function outcomeView(base: Base, outcome: RequestOutcome | Failed): LookupView {
  if ('code' in outcome) {
    const { message, tookMs } = outcome
    const path = [...outcome.path]
    const timeouts = path.filter(({ ok }) => !ok).length
    const hops = path.length - timeouts
    return { ...base, owner: null, predecessor: null, path, hops, timeouts, tookMs, ok: false, result: message }
  }
  const { target, owner, predecessor, path, hops, timeouts, tookMs } = outcome
  const seen = { target, owner: owner.id, predecessor, path, hops, timeouts, tookMs }
  const view: LookupView = { ...base, ...seen, ok: true, result: resultOf(base.op, outcome) }
  if (outcome.members > 0) view.copies = { held: outcome.replicas, of: outcome.members }
  return view
}

function resultOf(op: LookupView['op'], { record, existed }: RequestOutcome): string {
  if (op === 'put') return 'stored'
  if (op === 'delete') return existed ? 'deleted' : 'not found'
  if (op === 'get' && record === null) return 'not found'
  return 'found'
}
