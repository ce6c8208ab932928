/** Encodes and decodes whole messages, for unary methods and for streams other than links. */
import type { IdSpace } from '../../../shared/ring/ids'
import type { Shape } from './fields'
import { idWidth, WireReader, WireWriter } from './protobuf'

interface Pair {
  readonly writer: WireWriter
  readonly reader: WireReader
}

/** One writer and reader per id width. Encoding and decoding are synchronous, so they can be shared. */
const pairs = new Map<number, Pair>()

function pairOf(space: IdSpace): Pair {
  let pair = pairs.get(space.bits)
  if (pair === undefined) {
    const width = idWidth(space)
    pair = { writer: new WireWriter(width), reader: new WireReader(width) }
    pairs.set(space.bits, pair)
  }
  return pair
}

/** Encodes a message as protobuf. Throws ChordError 'invalid' for a value that cannot be encoded. */
export function encode<T>(space: IdSpace, shape: Shape<T>, value: T): Buffer {
  const { writer } = pairOf(space)
  writer.length = 0
  shape.write(writer, value)
  return writer.take()
}

/** Decodes a message. Throws ChordError 'invalid', naming the bad value. */
export function decode<T>(space: IdSpace, shape: Shape<T>, message: Buffer): T {
  const { reader } = pairOf(space)
  reader.open(message)
  return shape.read(reader, message.length)
}
