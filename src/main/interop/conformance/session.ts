/** One check of somebody's node: what it was asked, and what it did wrong. */
import { randomBytes } from 'node:crypto'
import { type Client, status } from '@grpc/grpc-js'
import { type Id, SPACE_160 } from '../../../shared/ids'
import type { RuleViolation, NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import { readAsClient } from '../../rpc/security/address'
import { clientTo } from '../../rpc/client/channel'
import { decode, encode } from '../../rpc/wire/codec'
import { METHODS } from '../../rpc/wire/messages'
import { asIs } from '../../rpc/wire/protos'
import { readableDetails } from '../../rpc/wire/status'

/** How long an answer may take, and how long the node may take to do what its rounds should do, ms. */
const ANSWER_MS = 3000
const DOES_WITHIN_MS = 6000
const LOOK_AGAIN_MS = 50

/** An answer, or the gRPC status in its place; MALFORMED is an answer that cannot be read. */
export interface CallResult<M extends Method> {
  readonly reply: ResponseOf<M> | null
  /** OK with an answer. */
  readonly code: string
  readonly message: string
}

/** What is to come, and the flaw of a node at which it does not. */
export interface Awaited {
  method: Method
  field: string
  expected: unknown
  message: string
}

export class ConformanceSession {
  readonly address: string
  readonly violations: RuleViolation[] = []
  /** Is in the names of what is stored: a node that is checked again may remember the writes of before. */
  readonly mark = randomBytes(4).toString('hex')
  /** What was looked at. */
  readonly done: string[] = []
  /** The node as its first Ping named it. */
  node: NodeRef
  life = ''
  readonly #client: Client
  readonly #answerMs: number
  readonly #doesWithinMs: number

  /** How long an answer may take, and what the node does by itself, ms. */
  constructor(address: string, { answerMs = ANSWER_MS, doesWithinMs = DOES_WITHIN_MS } = {}) {
    this.address = address
    this.#answerMs = answerMs
    this.#doesWithinMs = doesWithinMs
    this.node = { id: '', address }
    this.#client = clientTo(address)
  }

  get id(): Id {
    return this.node.id
  }

  /** Asks as any client outside of the ring can. */
  call<M extends Method>(method: M, request: RequestOf<M>, timeoutMs = this.#answerMs): Promise<CallResult<M>> {
    return this.callRaw(method, encode(SPACE_160, METHODS[method].request, request), timeoutMs)
  }

  /** As `ask`, with the request as it goes over the wire: also one that no node of ours would send. */
  callRaw<M extends Method>(method: M, bytes: Buffer, timeoutMs = this.#answerMs): Promise<CallResult<M>> {
    const { path, response } = METHODS[method]
    return new Promise((resolve) => {
      this.#client.makeUnaryRequest(path, asIs, asIs, bytes, { deadline: Date.now() + timeoutMs }, (error, answer) => {
        if (error !== null)
          return resolve({ reply: null, code: status[error.code], message: readableDetails(error.details) })
        try {
          const reply = readAsClient(() => decode(SPACE_160, response, answer as Buffer)) as ResponseOf<M>
          resolve({ reply, code: 'OK', message: '' })
        } catch (cause) {
          resolve({ reply: null, code: 'MALFORMED', message: ChordError.from(cause).message })
        }
      })
    })
  }

  /** As `ask`, where only an answer will do: null, and a flaw, for anything else. */
  async need<M extends Method>(
    method: M,
    request: RequestOf<M>,
    says = `does not answer ${wireName(method)}`
  ): Promise<ResponseOf<M> | null> {
    const { reply, code, message } = await this.call(method, request)
    if (reply !== null) return reply
    if (code === 'MALFORMED')
      this.report(method, 'response', `a ${wireName(method)}Response`, message, 'gives an answer that cannot be read')
    else this.report(method, 'status', 'OK', `${code}: ${message}`, says)
    return null
  }

  /** Notes a flaw unless `isRight`. Returns whether it was right. */
  hold(isRight: boolean, method: Method, field: string, expected: unknown, got: unknown, says: string): boolean {
    if (!isRight) this.report(method, field, expected, got, says)
    return isRight
  }

  /** As `hold`, for what may take the node some rounds: `look` is called until it gives what is expected, which is returned. */
  async within<T>(
    look: () => Promise<T> | T,
    isRight: (got: T) => boolean,
    told: Awaited,
    ms = this.#doesWithinMs
  ): Promise<{ got: T } | null> {
    const untilMs = performance.now() + ms
    for (;;) {
      const got = await look()
      if (isRight(got)) return { got }
      if (performance.now() > untilMs) {
        this.report(told.method, told.field, told.expected, got, told.message)
        return null
      }
      await new Promise((resolve) => setTimeout(resolve, LOOK_AGAIN_MS))
    }
  }

  report(method: Method, field: string, expected: unknown, got: unknown, says: string): void {
    this.violations.push({ method: wireName(method), field, expected: shown(expected), got: shown(got), says })
  }

  close(): void {
    this.#client.close()
  }
}

function wireName(method: string): string {
  return `${method.charAt(0).toUpperCase()}${method.slice(1)}`
}

function shown(value: unknown): string {
  if (value === null || value === undefined) return 'nothing'
  return typeof value === 'string' ? value : JSON.stringify(value)
}
