/** The rules of a step that hold wherever a program runs, so that a process and the editor's Python get the same verdict. */
import type { Id } from '../../shared/ring/ids'
import { quoted } from '../../shared/util/text'
import { count } from '../../shared/util/words'
import { LAB, type Message, parseLine, ProgramFault } from './protocol'

export const STEP_LIMIT_MS = 5000
/** A program may compile or wait as it starts, so it gets this many times the limit, and more processes. */
export const START_FACTOR = 6
export const MAX_LINE_CHARS = 2 ** 20
export const MAX_STEP_CHARS = 16 * MAX_LINE_CHARS
export const MAX_STEP_MESSAGES = 1000
export const STDERR_CHARS = 4096
/** `msg_id` of every `state` request. */
const STATE_ID = 1

/** What a node needs of a step: its number in the ring, from 1, its message, and the list for what it sends. */
export interface NodeStep {
  readonly number: number
  readonly received: Message
  readonly sent: Message[]
}

/** What a node has written in its current step. */
export interface StepOutput {
  readonly sent: Message[]
  chars: number
}

/** The lines that a node reads in one step: the message, and the request for its state. */
export const stepInput = (id: Id, message: Message): string =>
  `${JSON.stringify(message)}\n{"src":"${LAB}","dest":"${id}","body":{"type":"state","msg_id":${STATE_ID}}}\n`

/** Throws ProgramFault if a line is too long. */
export function checkLineLengths(lines: readonly string[]): void {
  if (lines.some(({ length }) => length > MAX_LINE_CHARS))
    throw new ProgramFault('flood', 'wrote a line of more than 1 MiB')
}

/**
 * Adds a line of stdout to `output`, which is null between steps. If the line is the node's state, which ends the step,
 * returns that instead. Throws ProgramFault.
 */
export function readLine(id: Id, line: string, output: StepOutput | null): Message | null {
  const message = parseLine(id, line)
  const { dest, body } = message
  if (output === null)
    throw new ProgramFault(
      'stuck',
      `had sent \`${body.type}\` between two steps, after its reply to \`state\``,
      'late-message'
    )
  if (dest === LAB && body.in_reply_to === STATE_ID) return message
  if (body.type === 'state_ok' && (dest === LAB || body.in_reply_to === STATE_ID))
    throw new ProgramFault('message', `must answer \`state\` to "lab" with its msg_id as in_reply_to: ${quoted(line)}`)
  if (output.sent.push(message) > MAX_STEP_MESSAGES)
    throw new ProgramFault(
      'flood',
      `sent more than ${count(MAX_STEP_MESSAGES)} messages, the last \`${body.type}\``,
      'endless-sending'
    )
  if ((output.chars += line.length) > MAX_STEP_CHARS) throw new ProgramFault('flood', 'sent more than 16 MiB')
  return null
}

/** The reasons why a step does not end. */
export const STEP_FAULTS = {
  noNewline: (rest: string) => new ProgramFault('flush', `did not end its output with a newline: ${quoted(rest)}`),
  noFlush: () =>
    new ProgramFault('flush', 'did not flush stdout: its reply appeared only when the lab closed its input'),
  computing: (limitMs: number) =>
    new ProgramFault('stuck', `was still computing after ${limitMs / 1000} s, as in an endless loop`, 'endless-loop'),
  blocked: (limitMs: number, isUncertain = false) =>
    new ProgramFault(
      'stuck',
      `did not answer \`state\` within ${limitMs / 1000} s: it is blocked, or ignores it`,
      undefined,
      isUncertain
    ),
  memory: (limitMb: number) => new ProgramFault('memory', `ran out of memory (the limit is ${count(limitMb)} MB)`)
} as const

export interface Exit {
  readonly code: number | null
  readonly signal: string | null
  readonly stderr: string
  /** It had not written a message. */
  readonly isSilent: boolean
}

/** The line of a program's error output that best names why it ended. */
export function causeIn(stderr: string): string {
  const lines = stderr.split(/\r?\n/).filter((line) => line.trim() !== '')
  const isCause = (line: string): boolean => /^\S.*(error|exception)\b|^(error|panic|fatal)|^\S+:\d+:\d+: /i.test(line)
  return (lines.filter(isCause).at(-1) ?? lines.at(-1) ?? '').trim().slice(0, 200)
}

/** The fault of a program that ran and ended. `detail` follows the description of its end. */
export function endFault({ code, signal, stderr, isSilent }: Exit, detail: string): ProgramFault {
  if (/MemoryError|out of memory|bad_alloc|cannot allocate memory|allocation failed/i.test(stderr))
    return new ProgramFault('memory', `ran out of memory${detail}`)
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`
  return new ProgramFault(
    'exit',
    `${how}${isSilent ? ' before its first message' : ''}${detail}`,
    code === 0 ? 'early-exit' : undefined
  )
}
