/** What a call outside of a link belongs to, as gRPC metadata: the `Trace` of proto/ring.proto in a binary entry. */
import { Metadata } from '@grpc/grpc-js'
import { SPACE_160 } from '../../../shared/ids'
import type { Incoming } from '../../chord/tracing'
import { readTrace, writeTrace } from './frame-trace'
import { idWidth, WireReader, WireWriter } from './protobuf'

const TRACE_KEY = 'torus-trace-bin'
// A trace has no ids in it: any width does.
const writer = new WireWriter(idWidth(SPACE_160))
const reader = new WireReader(idWidth(SPACE_160))

/** The metadata of a call; without a trace it is empty. */
export function traceMetadata(trace: Incoming | undefined): Metadata {
  const metadata = new Metadata()
  if (trace === undefined) return metadata
  writeTrace(writer, trace)
  metadata.set(TRACE_KEY, writer.take())
  return metadata
}

/** What a caller said of its call. What cannot be read says nothing: a trace must not cost anybody an answer. */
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
