/** Codecs for trace context (`Trace` and `Served` in proto/ring.proto), unrolled because every frame has it. */
import type { Incoming, Served } from '../../chord/tracing'
import { VARINT } from './protobuf'
import type { WireReader, WireWriter } from './protobuf'

const tagOf = (field: number): number => (field << 3) | VARINT
const TRACE = tagOf(1)
const KIND = tagOf(2)
const CALL = tagOf(3)
const HOP = tagOf(4)
const STAMP = tagOf(5)
const ARRIVED = tagOf(1)
const QUEUE = tagOf(2)
const HANDLER = tagOf(3)
const REPLY_STAMP = tagOf(4)
const MICROS = 1000

/** Writes the fields of a `Trace`. */
export function writeTrace(wire: WireWriter, { trace, kind, rpc, hop, lamportSent }: Incoming): void {
  wire.uint32(TRACE)
  wire.uint53(trace)
  wire.uint32(KIND)
  wire.uint32(kind)
  wire.uint32(CALL)
  wire.uint53(rpc)
  wire.uint32(HOP)
  wire.uint32(hop)
  wire.uint32(STAMP)
  wire.uint32(lamportSent)
}

/** Reads a `Trace` up to `end`. Throws ChordError 'invalid'. */
export function readTrace(wire: WireReader, end: number): Incoming {
  const read = { trace: 0, kind: 0, rpc: 0, hop: 0, lamportSent: 0 }
  while (wire.position < end) {
    const tag = wire.uint32()
    if (tag === TRACE) read.trace = wire.uint53()
    else if (tag === KIND) read.kind = wire.uint32()
    else if (tag === CALL) read.rpc = wire.uint53()
    else if (tag === HOP) read.hop = wire.uint32()
    else if (tag === STAMP) read.lamportSent = wire.uint32()
    else wire.skip(tag & 7)
  }
  return read
}

/** Writes the fields of a `Served`. */
export function writeServed(wire: WireWriter, { arrivedMs, queueMs, handlerMs, lamport }: Served): void {
  wire.uint32(ARRIVED)
  wire.uint53(micros(arrivedMs))
  wire.uint32(QUEUE)
  wire.uint32(micros(queueMs))
  wire.uint32(HANDLER)
  wire.uint32(micros(handlerMs))
  wire.uint32(REPLY_STAMP)
  wire.uint32(lamport)
}

/** Reads a `Served` up to `end`. Throws ChordError 'invalid'. */
export function readServed(wire: WireReader, end: number): Served {
  const read = { arrivedMs: 0, queueMs: 0, handlerMs: 0, lamport: 0 }
  while (wire.position < end) {
    const tag = wire.uint32()
    if (tag === ARRIVED) read.arrivedMs = wire.uint53() / MICROS
    else if (tag === QUEUE) read.queueMs = wire.uint32() / MICROS
    else if (tag === HANDLER) read.handlerMs = wire.uint32() / MICROS
    else if (tag === REPLY_STAMP) read.lamport = wire.uint32()
    else wire.skip(tag & 7)
  }
  return read
}

const micros = (ms: number): number => Math.max(0, Math.round(ms * MICROS))
