/** The messages between the lab and a student's program, their limits, and their validation (docs/reference/program-protocol.md). */
import type { ProgramState } from '../../shared/programs/level-result'
import { type Id, type IdSpace, isId } from '../../shared/ring/ids'
import { METHOD_NAME } from '../../shared/ring/limits'
import { quoted } from '../../shared/util/text'

export const CLIENT = 'client'
export const LAB = 'lab'
export const ERROR_CODES = { timeout: 0, absent: 20 } as const

/** The defaults of a ring of programs. */
export const PROGRAM_SETTINGS = { bits: 16, successors: 3, stabilizeIntervalMs: 500, rpcTimeoutMs: 200 } as const
export const CLIENT_TIMEOUT_MS = 1000

export interface Body {
  readonly type: string
  readonly msg_id?: number | null
  readonly in_reply_to?: number | null
  readonly [field: string]: unknown
}

export interface Message {
  readonly src: string
  readonly dest: string
  readonly body: Body
}

export const isReply = ({ body }: Pick<Message, 'body'>): boolean => body.in_reply_to != null

/** The state of a node that has not answered `init`. */
export const NO_STATE: ProgramState = { predecessor: null, successors: [], fingers: [], keys: null }

const HINTS = {
  missing: 'The command runs in the folder of the program. Try it there in a terminal.',
  exit: 'The error output shows how the node ended.',
  memory: 'Look for a collection that grows without bound.',
  stdout:
    '`print` and `console.log` write to stdout, which is only for messages. Log to stderr instead: use `log(...)` or `print(..., file=sys.stderr)` in Python, and `console.error` in JavaScript.',
  flush: 'Output to a pipe is buffered. End each message with a newline, and flush.',
  stuck:
    'A handler must not wait with `time.sleep`, `input` or the like: time stands still during a step, and the lab sends `tick` once per round. Replies arrive as later messages, after the node has answered `state`.',
  flood: 'Every chain of messages needs a case that ends it.',
  fork: 'A node is one process, and needs no others.',
  unsupported:
    'A node needs no threads, asyncio, sockets, packages or input. `call` and `send` reach other nodes, and the lab runs `tick` once per round.',
  message: 'Compare the message with the protocol page.',
  state: 'An id is a string of lower-case hex digits, padded with zeros to a fixed width.'
} as const

/** The common mistakes that have a hint of their own. */
export type Mistake =
  | 'endless-loop'
  | 'late-message'
  | 'endless-sending'
  | 'debugger'
  | 'early-exit'
  | 'empty-object'
  | 'null-address'
  | 'unknown-address'
  | 'reserved-field'
  | 'unknown-pointer'
  | 'successors-not-list'
  | 'object-as-id'
  | 'list-as-id'
  | 'null-successor'
  | 'finger-count'
  | 'no-owner'
  | 'no-value'
  | 'no-error-code'

/** A program broke the protocol or a limit. The message continues "Node 4f2a …". */
export class ProgramFault extends Error {
  readonly rule: keyof typeof HINTS
  readonly hint: string
  readonly mistake: Mistake | undefined
  /** A limit on real time was exceeded, and a busy machine may be the cause. */
  readonly isUncertain: boolean
  /** The node did nothing wrong, but ended with one that did. */
  isCollateral = false

  constructor(rule: keyof typeof HINTS, message: string, mistake?: Mistake, isUncertain = false) {
    super(message)
    this.rule = rule
    this.hint = HINTS[rule]
    this.mistake = mistake
    this.isUncertain = isUncertain
  }
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const isEmptyObject = (value: unknown): boolean => isObject(value) && Object.keys(value).length === 0

/** The prompt of Python's debugger. */
const DEBUGGER = /^(> |--Return--)/

/** Parses a line that node `src` wrote. Throws ProgramFault. */
export function parseLine(src: Id, line: string): Message {
  let value: unknown
  try {
    value = JSON.parse(line)
  } catch {
    throw new ProgramFault(
      'stdout',
      `wrote a line to stdout that is not JSON: ${quoted(line, 120)}`,
      DEBUGGER.test(line) ? 'debugger' : undefined
    )
  }
  if (!isObject(value) || !isObject(value['body']))
    throw new ProgramFault('stdout', `wrote a line to stdout that is not a message with a body: ${quoted(value, 120)}`)
  const { dest, body } = value
  const { type } = body
  if (typeof type !== 'string' || !METHOD_NAME.test(type))
    throw new ProgramFault('message', `sent a message without a valid type: ${quoted(body, 120)}`)
  for (const field of ['msg_id', 'in_reply_to'])
    if (body[field] != null && !Number.isSafeInteger(body[field]))
      throw new ProgramFault(
        'message',
        `sent \`${type}\`, but its \`${field}\` is not an integer: ${quoted(body[field])}`,
        'reserved-field'
      )
  if (typeof dest !== 'string') {
    const mistake = dest == null ? 'null-address' : isEmptyObject(dest) ? 'empty-object' : 'unknown-address'
    throw new ProgramFault('message', `sent \`${type}\` to ${quoted(dest ?? null)}, which is not a node's id`, mistake)
  }
  return { src, dest, body: body as Body }
}

function mistakeInId(value: unknown): Mistake | undefined {
  if (Array.isArray(value)) return 'list-as-id'
  if (!isObject(value)) return undefined
  return isEmptyObject(value) ? 'empty-object' : 'object-as-id'
}

/** Throws ProgramFault unless `value` is an id. `what` names it: "as its predecessor". */
export function checkedId(space: IdSpace, value: unknown, what: string, ifNull?: Mistake): Id {
  if (typeof value === 'string' && isId(space, value)) return value
  const form = `a string of ${Math.ceil(space.bits / 4)} lower-case hex digits`
  throw new ProgramFault(
    'state',
    `reported ${quoted(value ?? null)} ${what}, but an id is ${form}`,
    value == null ? ifNull : mistakeInId(value)
  )
}

/** Throws ProgramFault. */
function listIn(body: Body, field: string, mistake?: Mistake): unknown[] {
  const value = body[field] ?? []
  if (Array.isArray(value)) return value
  throw new ProgramFault(
    'message',
    `reported ${quoted(value)} as its ${field}, which must be a list`,
    isEmptyObject(value) ? 'empty-object' : mistake
  )
}

/** Throws ProgramFault if the fingers are malformed and `isRequired`. */
function parseFingers(body: Body, space: IdSpace, isRequired: boolean): (Id | null)[] {
  try {
    const fingers = listIn(body, 'fingers').map((id, i) =>
      id === null ? null : checkedId(space, id, `as finger ${i}`)
    )
    if (fingers.length === 0 || fingers.length === space.bits) return fingers
    throw new ProgramFault(
      'message',
      `reported ${fingers.length} fingers, but ${space.bits}-bit ids need ${space.bits}`,
      'finger-count'
    )
  } catch (cause) {
    if (isRequired) throw cause
    return []
  }
}

/**
 * Validates `state_ok`, and cuts the successor list as the protocol says. An optional field that is malformed counts as
 * absent. Throws ProgramFault.
 */
export function parseState({ src, body }: Message, space: IdSpace, length: number, needsFingers = false): ProgramState {
  if (body.type !== 'state_ok') throw new ProgramFault('message', `answered \`state\` with ${quoted(body, 120)}`)
  if (!('successors' in body))
    throw new ProgramFault('message', `answered \`state\` without the field successors: ${quoted(body, 120)}`)
  const successors: Id[] = []
  for (const entry of listIn(body, 'successors', 'successors-not-list').slice(0, length)) {
    const id = checkedId(space, entry, 'in its successor list', 'null-successor')
    if (successors.includes(id) || (id === src && successors.length > 0)) break
    successors.push(id)
    if (id === src) break
  }
  const { predecessor = null, keys } = body
  return {
    predecessor: predecessor === null ? null : checkedId(space, predecessor, 'as its predecessor'),
    successors,
    fingers: parseFingers(body, space, needsFingers),
    keys: typeof keys === 'number' && Number.isSafeInteger(keys) && keys >= 0 ? keys : null
  }
}

/** Throws ProgramFault unless `reply` is a well-formed answer to a client's request. */
export function checkClientReply(space: IdSpace, { type }: Body, reply: Body): void {
  const refuse = (why: string, mistake?: Mistake): never => {
    throw new ProgramFault('message', `answered \`${type}\` with ${quoted(reply, 120)}, ${why}`, mistake)
  }
  if (reply.type === 'error' && type !== 'init') {
    if (!Number.isInteger(reply['code'])) refuse('which has no integer code', 'no-error-code')
  } else if (reply.type !== `${type}_ok`) refuse(`whose type must be ${type}_ok`)
  else if (type === 'lookup' && reply['owner'] == null) refuse('which names no owner', 'no-owner')
  else if (type === 'lookup') checkedId(space, reply['owner'], 'as the owner')
  else if (type === 'read' && typeof reply['value'] !== 'string')
    refuse('whose value is not a string. An absent key is an error with code 20', 'no-value')
}
