/** Explains a node that crashed, hung or broke the protocol: where that happened, and what usually causes it. */
import { type Frame, lastStack } from '../../../shared/programs/python-stack'
import { quoted } from '../../../shared/util/text'
import type { Evidence } from '../judge/evidence'
import { isReply, type ProgramFault } from '../protocol'
import type { Step } from '../ring'
import { causeIn } from '../step-rules'
import { JAVASCRIPT_HINTS, MISTAKE_HINTS } from './fault-hints'
import type { Finding } from './finding'
import { handlersText, sourceOf } from './handlers'
import { PLUMBING_HINTS, PYTHON_HINTS } from './python-hints'
import { beginningOf, raceHint } from './races'
import { capitalized, code, faultText, type HintTable, ownFrames, trigger } from './words'

/** `where` is the sentence that follows `text`, and names the line or the handlers. It may be empty. */
type Wording = Pick<Finding, 'text' | 'hint'> & { where: string }

/** A starter's report of a wrong use: the problem, and on the next line what to do. */
const USAGE_ERROR = /^UsageError: (.*?)\r?\n {2}(.*)/m
/** The frame that the JavaScript starter prints before its report. */
const JAVASCRIPT_FRAME = /^ +at (?:async )?(?:(?:\S+\.)?(\S+) \()?(.+):(\d+):\d+\)?\r?\nUsageError/m
/** The functions of the Python starters that run handlers, and those that handlers call. */
const CALLERS = ['main', 'resume', 'serve', '_begin']
const CALLEES = ['call', 'send', 'log', '_write', '_check_address', '__await__']
const SHOWN_CALLERS = 3
/** Python's `reply["owner"]`. */
const FIELD_ACCESS = /(\w+|\W)\[["']([^"']+)["']\]/g
/** The usual names of a reply, and the end of `(await call(...))`. */
const REPLY_NAMES = /^(\)|r|re[ps]\w*|ans\w*|\w*reply)$/

const hintIn = (table: HintTable, text: string): string | undefined =>
  table.find(([pattern]) => pattern.test(text))?.[1]

const hintOf = ({ mistake, hint }: ProgramFault): string => (mistake === undefined ? hint : MISTAKE_HINTS[mistake])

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

function usageError(evidence: Evidence, step: Step, stderr: string): Wording | null {
  const [, problem, hint] = USAGE_ERROR.exec(stderr) ?? []
  if (problem === undefined || hint === undefined) return null
  const [, name, file, line] = JAVASCRIPT_FRAME.exec(stderr) ?? []
  const stack = lastStack(stderr)
  const inPython = stack?.cause?.startsWith('UsageError') === true ? stack.frames.at(-1) : undefined
  const frame = file === undefined ? inPython : { file, line: Number(line), name }
  const where = frame === undefined ? handlersText(step) : `See ${placeText([frame])}.`
  const text = `${capitalized(trigger(step))}, node ${step.node} stopped: ${problem}.`
  return { text, where, hint: raceHint(evidence, step, problem) ?? hint }
}

/** The hint for a field that a message lacks. `holder` is the name, or the `)`, before the field in the source. */
function missingFieldHint(step: Step, field: string, holder: string): string | undefined {
  const isOfReply = isReply(step.received) && REPLY_NAMES.test(holder)
  if (!isOfReply && holder !== 'body') return undefined
  const carrier = isOfReply ? step : beginningOf(step)
  const { type, msg_id: _id, in_reply_to: _to, ...fields } = carrier.received.body
  if (field in fields) return undefined
  const names = Object.keys(fields).map((name) => quoted(name))
  const source = sourceOf(carrier)
  const subject = isOfReply
    ? `The reply is what ${code(source ?? type)} returned, and`
    : `The body of ${code(type)}${source === undefined ? '' : `, which ${code(source)} sent,`}`
  const has = names.length === 0 ? 'no fields' : `only ${names.join(', ')}`
  return `The dictionary has no ${quoted(field)}. ${subject} has ${has}.`
}

/** The hint that the step's messages, or the steps before it, give for an error. */
function evidentHint(evidence: Evidence, step: Step, stderr: string, cause: string): string | undefined {
  const key = /^KeyError: '(.*)'$/.exec(cause)?.[1]
  const lastFrame = stderr.slice(stderr.lastIndexOf('  File "'))
  const [, holder] = [...lastFrame.matchAll(FIELD_ACCESS)].find(([, , field]) => field === key) ?? []
  if (key !== undefined && holder !== undefined) return missingFieldHint(step, key, holder)
  const isRead = key !== undefined && step.trace.root.body.type === 'read' && key === step.trace.root.body['key']
  return (
    raceHint(evidence, step, cause) ??
    (isRead
      ? 'The dictionary lacks this key. Test for it with `in`, and answer a read of an absent key with `raise RpcError(KEY_ABSENT)`.'
      : undefined)
  )
}

function crash(evidence: Evidence, step: Step, fault: ProgramFault): Wording {
  const { stderr, chars } = evidence.node(step.node).process
  const cause = causeIn(stderr)
  const [frame, ...callers] = studentFrames(stderr)
  const hint =
    evidentHint(evidence, step, stderr, cause) ??
    (frame === undefined ? hintIn(PLUMBING_HINTS, cause) : undefined) ??
    hintIn(lastStack(stderr) === null ? JAVASCRIPT_HINTS : PYTHON_HINTS, cause) ??
    hintOf(fault)
  // After an empty block, Python names the next statement, and its message names the block.
  const hasPlace = frame !== undefined && !/ on line \d+$/.test(cause)
  const where = hasPlace ? `See ${placeText([frame, ...callers])}.` : chars > 0 ? handlersText(step) : ''
  return { text: faultText(step, fault), where, hint }
}

export function explainFault(evidence: Evidence, step: Step, fault: ProgramFault): Wording {
  const { stderr } = evidence.node(step.node).process
  if (fault.rule === 'exit') return usageError(evidence, step, stderr) ?? crash(evidence, step, fault)
  return { text: faultText(step, fault), where: '', hint: hintOf(fault) }
}
