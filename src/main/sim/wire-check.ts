/**
 * Simulated messages travel as objects. This encodes and decodes them as a link would, to enforce the wire's limits.
 */
import type { IdSpace } from '../../shared/ring/ids'
import { ChordError } from '../chord/errors'
import type { Method } from '../chord/messages'
import { encode } from '../rpc/wire/codec'
import type { Shape } from '../rpc/wire/fields'
import { METHODS } from '../rpc/wire/messages'
import { idWidth, WireReader } from '../rpc/wire/protobuf'

/** Called with each request and response that is sent. */
export type WireCheck = (method: Method, part: 'request' | 'response', message: unknown) => void

/** `onRefused` gets the error with which the receiver would reject a message. */
export function wireCheck(space: IdSpace, onRefused: (error: ChordError) => void): WireCheck {
  const reader = new WireReader(idWidth(space))
  reader.checksAddresses = false
  return (method, part, message) => {
    const shape = METHODS[method][part] as Shape<unknown>
    try {
      reader.open(encode(space, shape, message))
      shape.read(reader, reader.end)
    } catch (cause) {
      onRefused(new ChordError('invalid', `${part} of ${method}: ${ChordError.from(cause).message}`))
    }
  }
}
