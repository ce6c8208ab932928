/** Carries the trace context of a unary call in gRPC metadata: the `Trace` of proto/ring.proto as a binary entry. */
import { Metadata } from '@grpc/grpc-js'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Incoming } from '../../chord/tracing'
import { readTrace, writeTrace } from './frame-trace'
import { idWidth, WireReader, WireWriter } from './protobuf'

/** The metadata key of the trace context. */
export const TRACE_KEY = 'torus-trace-bin'
// A trace contains no ids, so any width works.
const writer = new WireWriter(idWidth(SPACE_160))
const reader = new WireReader(idWidth(SPACE_160))

/** The metadata for a call; empty without a trace. */
export function traceMetadata(trace: Incoming | undefined): Metadata {
  const metadata = new Metadata()
  if (trace === undefined) return metadata
  writeTrace(writer, trace)
  metadata.set(TRACE_KEY, writer.take())
  return metadata
}

/** Reads the caller's trace context. A malformed one is ignored, because tracing must not fail a call. */
export function traceOf(metadata: Metadata): Incoming | undefined {
  const [bytes] = metadata.get(TRACE_KEY)
  if (!Buffer.isBuffer(bytes)) return undefined
  try {
    reader.open(bytes)
    return readTrace(reader, bytes.length)
  } catch {
    return undefined
  }
}
