/** Captions for a ring of a student's program. They say what the lab observed, and assume no protocol. */
import type { SummaryCaption } from './caption'
import type { Recorded } from '../model/events'
import { keyLabel, nodeLabel } from '../ring/ids'
import { keyText } from '../ring/key-text'
import type { LookupView } from '../model/types'
import { plural, shortTime } from '../util/words'

type Captioned = Extract<Recorded, { type: 'node-state' | 'lookup' | 'error' }>

/** Longer keys are truncated. */
const MAX_KEY_CHARS = 32

/** Whether `programCaption` describes this event. */
export const hasCaption = (event: Recorded): event is Captioned =>
  event.type === 'node-state' || event.type === 'lookup' || event.type === 'error'

/** The caption of a node's change of state, a request or a fault. */
export function programCaption(event: Captioned): SummaryCaption {
  const base = { seq: event.seq, atMs: event.atMs, why: '', follows: '' }
  if (event.type === 'error') return { ...base, what: event.text.replaceAll('`', ''), nodes: event.nodes }
  if (event.type === 'node-state')
    return { ...base, what: `${nodeLabel(event.node)} ${stateChange(event)}.`, nodes: [event.node] }
  const { op, key, target, origin, hops, tookMs } = event.lookup
  const name = key === null ? keyLabel(target) : keyText(key)
  return {
    ...base,
    what: `${op} ${name.length > MAX_KEY_CHARS ? `${name.slice(0, MAX_KEY_CHARS)}…` : name}: ${programAnswer(event.lookup)}.`,
    why: `It reached ${plural(hops, 'other node')}, in ${shortTime(tookMs)}.`,
    nodes: [origin]
  }
}

function stateChange({ before, after }: Extract<Recorded, { type: 'node-state' }>): string {
  if (before === 'hung' && after !== 'crashed') return 'answers again'
  if (after === 'starting') return 'started, and reports no successor yet'
  return after === 'running' ? 'joined' : after
}

/** What the program answered to a request, which may be wrong: "24cf named 36dc as the owner". */
export function programAnswer({ ok, op, origin, owner, result }: LookupView): string {
  if (!ok) return result
  const isOwner = op === 'lookup' && owner !== null && result !== 'not found'
  return `${nodeLabel(origin)} ${isOwner ? `named ${nodeLabel(owner)} as the owner` : `answered “${result}”`}`
}
