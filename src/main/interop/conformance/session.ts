/** One conformance run against a custom node: makes the calls and collects the violations. */
import { randomBytes } from 'node:crypto'
import { type Client, status } from '@grpc/grpc-js'
import { type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { RuleViolation, NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import { readAsClient } from '../../rpc/security/address'
import { clientTo } from '../../rpc/client/channel'
import { decode, encode } from '../../rpc/wire/codec'
import { METHODS } from '../../rpc/wire/messages'
import { asIs } from '../../rpc/wire/protos'
import { readableDetails } from '../../rpc/wire/status'

/** The timeout of a call, and the time allowed for the node's periodic work to take effect. */
const ANSWER_MS = 3000
const DOES_WITHIN_MS = 6000
const POLL_MS = 50

/** A reply or a gRPC status. MALFORMED means that the reply cannot be decoded. */
export interface CallResult<M extends Method> {
  readonly reply: ResponseOf<M> | null
  /** OK if there is a reply. */
  readonly code: string
  readonly message: string
}

/** An expected outcome, and the violation to report if it does not occur. */
export interface Awaited {
  method: Method
  field: string
  expected: unknown
  message: string
}

export class ConformanceSession {
  readonly address: string
  readonly violations: RuleViolation[] = []
  /** Makes key names unique, because a node that is checked again may remember earlier writes. */
  readonly mark = randomBytes(4).toString('hex')
  /** The names of the checks that were started. */
  readonly done: string[] = []
  /** The node as identified by its first Ping. */
  node: NodeRef
  life = ''
  readonly #client: Client
  readonly #answerMs: number
  readonly #doesWithinMs: number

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

  /** Calls the node as a client outside the ring. */
  call<M extends Method>(method: M, request: RequestOf<M>, timeoutMs = this.#answerMs): Promise<CallResult<M>> {
    return this.callRaw(method, encode(SPACE_160, METHODS[method].request, request), timeoutMs)
  }

  /** Like `call`, but with an encoded request, which may be one that no lab node would send. */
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

  /** Like `call`, but requires a reply. Otherwise reports a violation and returns null. */
  async need<M extends Method>(
    method: M,
    request: RequestOf<M>,
    violation = `does not answer ${wireName(method)}`
  ): Promise<ResponseOf<M> | null> {
    const { reply, code, message } = await this.call(method, request)
    if (reply !== null) return reply
    if (code === 'MALFORMED')
      this.report(method, 'response', `a ${wireName(method)}Response`, message, 'sends a reply that cannot be decoded')
    else this.report(method, 'status', 'OK', `${code}: ${message}`, violation)
    return null
  }

  /** Reports a violation unless `isRight`, and returns `isRight`. */
  hold(isRight: boolean, method: Method, field: string, expected: unknown, got: unknown, violation: string): boolean {
    if (!isRight) this.report(method, field, expected, got, violation)
    return isRight
  }

  /** Like `hold`, for outcomes that take some rounds: polls until the result is right, and returns it. */
  async within<T>(
    poll: () => Promise<T> | T,
    isRight: (got: T) => boolean,
    awaited: Awaited,
    ms = this.#doesWithinMs
  ): Promise<{ got: T } | null> {
    const untilMs = performance.now() + ms
    for (;;) {
      const got = await poll()
      if (isRight(got)) return { got }
      if (performance.now() > untilMs) {
        this.report(awaited.method, awaited.field, awaited.expected, got, awaited.message)
        return null
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    }
  }

  report(method: Method, field: string, expected: unknown, got: unknown, says: string): void {
    const values = { expected: shown(expected), got: shown(got) }
    this.violations.push({ method: wireName(method), field, ...values, says })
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
