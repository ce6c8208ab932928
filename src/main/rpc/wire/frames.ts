/** The frames of a link: requests, replies, errors and cancellations, batched into gRPC messages. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Method, RequestOf } from '../../chord/messages'
import type { Shape } from './fields'
import type { Incoming, Served } from '../../chord/tracing'
import { readServed, readTrace, writeServed, writeTrace } from './frame-trace'
import { helloMessage } from './messages'
import type { Hello } from './messages'
import { PROTOCOL_VERSION } from '../link/version-check'
import { LENGTH, MAX_TEXT_BYTES, VARINT, WireReader, WireWriter } from './protobuf'
import type { IdWidth } from './protobuf'
import type { MethodSpec } from './method-spec'
import { nodeReasonCode, type ReasonCode } from '../../../shared/model/reasons'

/** `Frame.Kind` of proto/ring.proto. */
export const KIND = { hello: 1, request: 2, reply: 3, error: 4, cancel: 5, goodbye: 6 } as const

const tagOf = (field: number, wireType: number): number => (field << 3) | wireType
const FRAMES_FRAME = tagOf(1, LENGTH)
const KIND_TAG = tagOf(1, VARINT)
const ID_TAG = tagOf(2, VARINT)
const METHOD_TAG = tagOf(3, VARINT)
const TIME_LEFT_TAG = tagOf(4, VARINT)
const BODY_TAG = tagOf(5, LENGTH)
const CODE_TAG = tagOf(6, VARINT)
const MESSAGE_TAG = tagOf(7, LENGTH)
const HELLO_TAG = tagOf(8, LENGTH)
const TRACE_TAG = tagOf(9, LENGTH)
const SERVED_TAG = tagOf(10, LENGTH)
const REASON_TAG = tagOf(11, LENGTH)

const NO_MESSAGE = Buffer.alloc(0)

/** Collects frames into one `Frames` message. A frame that fails to encode is rolled back. */
export class FrameWriter {
  readonly #wire: WireWriter

  constructor(width: IdWidth) {
    this.#wire = new WireWriter(width)
  }

  /** The number of buffered bytes. */
  get length(): number {
    return this.#wire.length
  }

  take(): Buffer {
    return this.#wire.take()
  }

  request<M extends Method>(
    id: number,
    spec: MethodSpec<M>,
    timeLeftMs: number,
    request: RequestOf<M>,
    trace?: Incoming
  ): void {
    const wire = this.#wire
    const before = wire.length
    try {
      const frame = this.#begin(KIND.request, id)
      wire.uint32(METHOD_TAG)
      wire.uint32(spec.number)
      if (timeLeftMs < 0xffffffff) {
        wire.uint32(TIME_LEFT_TAG)
        wire.uint32(Math.max(1, Math.ceil(timeLeftMs)))
      }
      if (trace !== undefined) {
        wire.uint32(TRACE_TAG)
        const start = wire.begin()
        writeTrace(wire, trace)
        wire.end(start)
      }
      this.#body(spec.request, request)
      wire.end(frame)
    } catch (cause) {
      wire.length = before
      throw cause
    }
  }

  reply<T>(id: number, shape: Shape<T>, reply: T, served?: Served): void {
    const before = this.#wire.length
    try {
      const frame = this.#begin(KIND.reply, id)
      if (served !== undefined) this.#served(served)
      this.#body(shape, reply)
      this.#wire.end(frame)
    } catch (cause) {
      this.#wire.length = before
      throw cause
    }
  }

  error(id: number, code: number, message: string, served?: Served, reasonCode?: ReasonCode): void {
    const frame = this.#begin(KIND.error, id)
    if (served !== undefined) this.#served(served)
    this.#wire.uint32(CODE_TAG)
    this.#wire.uint32(code)
    this.#wire.uint32(MESSAGE_TAG)
    this.#wire.text(clip(message))
    if (reasonCode !== undefined) {
      this.#wire.uint32(REASON_TAG)
      this.#wire.text(reasonCode)
    }
    this.#wire.end(frame)
  }

  cancel(id: number): void {
    this.#wire.end(this.#begin(KIND.cancel, id))
  }

  goodbye(): void {
    this.#wire.end(this.#begin(KIND.goodbye, 0))
  }

  hello(node: NodeRef, to: Id, proof: Partial<Omit<Hello, 'node' | 'to'>> = {}): void {
    const frame = this.#begin(KIND.hello, 0)
    this.#wire.uint32(HELLO_TAG)
    const start = this.#wire.begin()
    helloMessage.write(this.#wire, {
      node,
      to,
      nonce: '',
      vouch: '',
      vouched: false,
      release: PROTOCOL_VERSION,
      ring: '',
      seeks: false,
      seed: null,
      ...proof
    })
    this.#wire.end(start)
    this.#wire.end(frame)
  }

  #begin(kind: number, id: number): number {
    const wire = this.#wire
    wire.uint32(FRAMES_FRAME)
    const frame = wire.begin()
    wire.uint32(KIND_TAG)
    wire.uint32(kind)
    if (id !== 0) {
      wire.uint32(ID_TAG)
      wire.uint32(id)
    }
    return frame
  }

  #served(served: Served): void {
    this.#wire.uint32(SERVED_TAG)
    const start = this.#wire.begin()
    writeServed(this.#wire, served)
    this.#wire.end(start)
  }

  #body<T>(shape: Shape<T>, value: T): void {
    this.#wire.uint32(BODY_TAG)
    const start = this.#wire.begin()
    shape.write(this.#wire, value)
    this.#wire.end(start)
  }
}

/** A decoded frame header. Read the body with `FrameReader.body` while the frame is being visited. */
export interface FrameHead {
  kind: number
  id: number
  method: number
  /** Infinity when the caller set no deadline. */
  timeLeftMs: number
  code: number
  message: string
  reasonCode: ReasonCode | undefined
  hello: Hello | null
  /** The trace context of a request, and the callee's timings in a reply. */
  trace: Incoming | undefined
  served: Served | undefined
  bodyStart: number
  bodyEnd: number
}

/** Decodes the frames of received messages. */
export class FrameReader {
  readonly #wire: WireReader
  readonly #head: FrameHead = blankHead()

  constructor(width: IdWidth) {
    this.#wire = new WireReader(width)
  }

  /** Passes each frame of `message` to `visit`, in order. The head is valid only during the visit. */
  each(message: Buffer, visit: (head: FrameHead) => void): void {
    const wire = this.#wire
    wire.open(message)
    while (wire.position < message.length) {
      const tag = wire.uint32()
      if (tag !== FRAMES_FRAME) {
        wire.skip(tag & 7)
        continue
      }
      const size = wire.size()
      const end = wire.position + size
      this.#readHead(end)
      visit(this.#head)
      wire.position = end
      wire.end = message.length
    }
    // A short message is a view of Buffer's pool, all of which an idle link would keep alive.
    wire.open(NO_MESSAGE)
  }

  /** Decodes the body of the frame being visited. */
  body<T>(head: FrameHead, shape: Shape<T>): T {
    this.#wire.position = head.bodyStart
    this.#wire.end = head.bodyEnd
    return shape.read(this.#wire, head.bodyEnd)
  }

  #readHead(end: number): void {
    const wire = this.#wire
    const head = this.#head
    resetHead(head, wire.position)
    while (wire.position < end) {
      const tag = wire.uint32()
      if (tag === KIND_TAG) head.kind = wire.uint32()
      else if (tag === ID_TAG) head.id = wire.uint32()
      else if (tag === METHOD_TAG) head.method = wire.uint32()
      else if (tag === TIME_LEFT_TAG) head.timeLeftMs = wire.uint32() || Infinity
      else if (tag === BODY_TAG) {
        const size = wire.size()
        head.bodyStart = wire.position
        head.bodyEnd = wire.position += size
      } else if (tag === CODE_TAG) head.code = wire.uint32()
      else if (tag === MESSAGE_TAG) head.message = wire.text()
      else if (tag === REASON_TAG) head.reasonCode = nodeReasonCode(wire.text())
      else if (tag === HELLO_TAG) {
        const size = wire.size()
        head.hello = helloMessage.read(wire, wire.position + size)
      } else if (tag === TRACE_TAG) {
        const size = wire.size()
        head.trace = readTrace(wire, wire.position + size)
      } else if (tag === SERVED_TAG) {
        const size = wire.size()
        head.served = readServed(wire, wire.position + size)
      } else wire.skip(tag & 7)
    }
    if (wire.position !== end) throw new ChordError('invalid', 'message is malformed: a frame overruns its length')
  }
}

function blankHead(): FrameHead {
  return {
    kind: 0,
    id: 0,
    method: 0,
    timeLeftMs: Infinity,
    code: 0,
    message: '',
    reasonCode: undefined,
    hello: null,
    trace: undefined,
    served: undefined,
    bodyStart: 0,
    bodyEnd: 0
  }
}

/** Reuses the object, because a link reads hundreds of thousands of heads per second. */
function resetHead(head: FrameHead, position: number): void {
  head.kind = 0
  head.id = 0
  head.method = 0
  head.timeLeftMs = Infinity
  head.code = 0
  head.message = ''
  head.reasonCode = undefined
  head.hello = null
  head.trace = undefined
  head.served = undefined
  head.bodyStart = position
  head.bodyEnd = position
}

/** Truncates a message to MAX_TEXT_BYTES. A UTF-16 unit takes at most three bytes of UTF-8. */
export function clip(message: string): string {
  const most = Math.floor(MAX_TEXT_BYTES / 3)
  return message.length <= most ? message : `${message.slice(0, most - 1)}…`
}
