/** Explains a handler that crashed over state which another handler had changed while it waited for a reply. */
import { plural } from '../../../shared/util/words'
import { type Evidence, lastOf } from '../judge/evidence'
import { CLIENT, isReply } from '../protocol'
import type { Call, Step, Trace } from '../ring'
import { keysAdded } from './finding'
import { handlerOf } from './handlers'
import { code } from './words'

/** What a step changed, in words; null if it is not the change in question. */
type Change = (step: Step) => string | null

const deletedKeys: Change = (step) => (keysAdded(step) < 0 ? `deleted ${plural(-keysAdded(step), 'key')}` : null)
const changedStore: Change = (step) => (keysAdded(step) === 0 ? null : 'changed the store')
const forgotPredecessor: Change = ({ before, after }) =>
  before.predecessor !== null && after?.predecessor === null ? 'forgot the predecessor' : null
const removedSuccessor: Change = ({ before, after }) => {
  const removed = before.successors.find((one) => after?.successors.includes(one) === false)
  return removed === undefined ? null : `removed ${removed} from the successor list`
}

/** The errors, and a change that causes each. */
const RACES: readonly (readonly [error: RegExp, change: Change])[] = [
  [/KeyError|TypeError: .*undefined/, deletedKeys],
  [/changed (size )?during iteration/, changedStore],
  [/NoneType|TypeError: .*null|is sent to (None|null)/, forgotPredecessor],
  [/ValueError: .*not in list/, removedSuccessor]
]

/** Equal for the steps of one run of a handler. */
function runOf({ received, call, trace }: Step): Call | Trace {
  const served = isReply(received) ? call?.parent : call
  return served == null || served.message.src === CLIENT ? trace : served
}

/** The step in which the handler of a step began. */
export const beginningOf = (step: Step): Step =>
  step.trace.steps.find((one) => one.node === step.node && runOf(one) === runOf(step)) ?? step

/** The hint for a step that ended in this error; undefined unless another handler's change explains it. */
export function raceHint(evidence: Evidence, step: Step, error: string): string | undefined {
  const change = RACES.find(([pattern]) => pattern.test(error))?.[1]
  if (change === undefined) return undefined
  const { number } = beginningOf(step)
  const other = lastOf(
    evidence.stepsOf(step.node),
    (one) => one.number > number && runOf(one) !== runOf(step) && change(one) !== null
  )
  if (other === undefined) return undefined
  const [own, name] = [handlerOf(step), handlerOf(other)]
  const who = `${name === own ? 'another run of ' : ''}${code(name)}`
  return `While ${code(own)} waited for a reply, ${who} ${change(other)}. Other handlers run during an \`await\`, so check the state again after it.`
}
