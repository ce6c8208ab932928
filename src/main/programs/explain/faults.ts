/** Explains a node that crashed, hung or broke the protocol: where that happened, and what usually causes it. */
import { type Frame, lastStack } from '../../../shared/programs/python-stack'
import { quoted } from '../../../shared/util/text'
import type { Evidence } from '../judge/evidence'
import { isReply, type ProgramFault } from '../protocol'
import type { Step } from '../ring'
import { causeIn } from '../step-rules'
import { FAULT_HINTS, JAVASCRIPT_HINTS } from './fault-hints'
import type { Finding } from './finding'
import { handlersText, sourceOf } from './handlers'
import { PLUMBING_HINTS, PYTHON_HINTS } from './python-hints'
import { capitalized, code, faultText, type HintTable, ownFrames, trigger } from './words'

type Wording = Pick<Finding, 'text' | 'hint'>

/** A starter's report of a wrong use: the problem, and on the next line what to do. */
const USAGE_ERROR = /^UsageError: (.*?)\r?\n {2}(.*)/m
/** The frame that the JavaScript starter prints before its report. */
const JAVASCRIPT_FRAME = /^ +at (?:async )?(?:(?:\S+\.)?(\S+) \()?(.+):(\d+):\d+\)?\r?\nUsageError/m
/** The functions of the Python starters that run handlers, and those that handlers call. */
const CALLERS = ['main', 'resume', 'serve', '_begin']
const CALLEES = ['call', 'send', 'log', '_write', '_check_address', '__await__']
const SHOWN_CALLERS = 3

const hintIn = (table: HintTable, text: string): string | undefined =>
  table.find(([pattern]) => pattern.test(text))?.[1]

/** The student's frames of the last traceback, the innermost first. */
function studentFrames(stderr: string): Frame[] {
  const frames = [...(lastStack(ownFrames(stderr))?.frames ?? [])].reverse()
  const caller = frames.findIndex(({ name = '' }) => CALLERS.includes(name))
  const inner = caller < 0 ? frames : frames.slice(0, caller)
  return inner.filter(({ file, name = '' }) => !CALLEES.includes(name) && !file.startsWith('<'))
}

/** "line 62 of node.py, in `between`, called from `notify`". */
function placeText(frames: readonly [Frame, ...Frame[]]): string {
  const [{ file, line }] = frames
  const names = frames.map(({ name = '' }) => name).filter((name) => /^\w+$/.test(name))
  const [own, ...callers] = [...new Set(names)].map(code)
  const from = callers.length === 0 ? '' : `, called from ${callers.slice(0, SHOWN_CALLERS).join(' in ')}`
  return `line ${line} of ${file}${own === undefined ? '' : `, in ${own}${from}`}`
}

function usageError(step: Step, stderr: string): Wording | null {
  const [, problem, hint] = USAGE_ERROR.exec(stderr) ?? []
  if (problem === undefined || hint === undefined) return null
  const [, name, file, line] = JAVASCRIPT_FRAME.exec(stderr) ?? []
  const stack = lastStack(stderr)
  const inPython = stack?.cause?.startsWith('UsageError') === true ? stack.frames.at(-1) : undefined
  const frame = file === undefined ? inPython : { file, line: Number(line), name }
  const where = frame === undefined ? handlersText(step) : `See ${placeText([frame])}.`
  return { text: `${capitalized(trigger(step))}, node ${step.node} stopped: ${problem}. ${where}`, hint }
}

/** The missing key is either a client's key, or a field that the step's message may lack. */
function keyErrorHint(step: Step, cause: string): string | undefined {
  const key = /^KeyError: '(.*)'$/.exec(cause)?.[1]
  if (key === undefined) return undefined
  const { type, msg_id: _id, in_reply_to: _to, ...fields } = step.received.body
  if (key === fields['key'] || key === step.trace.root.body['key'])
    return 'The dictionary lacks this key. Test for it with `in`, and answer a read of an absent key with `raise RpcError(KEY_ABSENT)`.'
  if (key in fields || step.call === null) return undefined
  const names = Object.keys(fields).map((name) => quoted(name))
  const source = sourceOf(step)
  const subject = isReply(step.received)
    ? `The reply is what ${code(source ?? type)} returned, and`
    : `The body of ${code(type)}${source === undefined ? '' : `, which ${code(source)} sent,`}`
  const has = names.length === 0 ? 'no fields' : `only ${names.join(', ')}`
  return `The dictionary has no ${quoted(key)}. ${subject} has ${has}.`
}

function crash(step: Step, fault: ProgramFault, stderr: string, hasStarted: boolean): Wording {
  const cause = causeIn(stderr)
  const [frame, ...callers] = studentFrames(stderr)
  const hint =
    keyErrorHint(step, cause) ??
    (frame === undefined ? hintIn(PLUMBING_HINTS, cause) : undefined) ??
    hintIn(lastStack(stderr) === null ? JAVASCRIPT_HINTS : PYTHON_HINTS, cause) ??
    hintIn(FAULT_HINTS, fault.message) ??
    fault.hint
  // After an empty block, Python names the next statement, and its message names the block.
  const hasPlace = frame !== undefined && !/ on line \d+$/.test(cause)
  const where = hasPlace ? ` See ${placeText([frame, ...callers])}.` : hasStarted ? ` ${handlersText(step)}` : ''
  return { text: `${faultText(step, fault)}${where}`, hint }
}

export function explainFault(evidence: Evidence, step: Step, fault: ProgramFault): Wording {
  const { stderr, chars } = evidence.node(step.node).process
  if (fault.rule === 'exit') return usageError(step, stderr) ?? crash(step, fault, stderr, chars > 0)
  return { text: faultText(step, fault), hint: hintIn(FAULT_HINTS, fault.message) ?? fault.hint }
}
