/** The codecs of a message and of a field. */
import { ChordError } from '../../chord/errors'
import type { WireReader, WireWriter } from './protobuf'

/** The codec of one message. */
export interface Shape<T> {
  write(writer: WireWriter, value: T): void
  /** Reads up to `end`. Throws ChordError 'invalid', naming the bad value. */
  read(reader: WireReader, end: number): T
}

/** The codec of one field. */
export interface Field<V> {
  readonly number: number
  readonly wireTypes: readonly number[]
  /** The value of an absent field. */
  readonly blank: V
  /** Whether a message without this field is rejected. */
  readonly required: boolean
  put(writer: WireWriter, value: V): void
  /** `before` is the value so far: a repeated field appends to it. */
  take(reader: WireReader, before: V, wireType: number): V
}

/** Whether a required field has no value. */
export function isMissing(value: unknown): boolean {
  return value === '' || value === null
}

/** Rejects a message that lacks the required field `name`. */
export function refuse(name: string): never {
  throw new ChordError('invalid', `field is missing: ${name}`)
}
