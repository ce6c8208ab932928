/**
 * Primitives of the protobuf wire format, for the hot path of links. Ids are converted directly between hex strings and
 * bytes, and a writer reuses one growing buffer. This was measured to be three to five times as fast as proto-loader's
 * object conversion. Tests compare the two encodings field by field.
 */
import type { Id, IdSpace } from '../../../shared/ring/ids'
import { MAX_ID_BYTES } from '../../../shared/ring/limits'
import { ChordError, IdWidthError } from '../../chord/errors'
import { isUtf8 } from '../../util/bytes'

export const VARINT = 0
export const LENGTH = 2

/** The maximum size of any string other than a key or value. */
export const MAX_TEXT_BYTES = 1024

const HEX_VALUE = new Uint8Array(128)
for (let i = 0; i < 16; i++) HEX_VALUE['0123456789abcdef'.charCodeAt(i)] = i
const TWO_28 = 2 ** 28
const TWO_32 = 2 ** 32
/** A cache of recently read node ids, indexed by their last byte. */
const NODE_IDS: Id[] = Array.from({ length: 256 }, () => '')

/** The encoding of ids: `bytes` big-endian bytes, with `topBits` bits used in the first. */
export interface IdWidth {
  readonly digits: number
  readonly bytes: number
  readonly topBits: number
}

/** The wire width of the ids of `space`. */
export function idWidth(space: IdSpace): IdWidth {
  const bytes = Math.ceil(space.bits / 8)
  if (bytes > MAX_ID_BYTES) throw new RangeError(`id is longer than ${MAX_ID_BYTES} bytes: ${bytes}`)
  return { digits: space.digits, bytes, topBits: space.bits - (bytes - 1) * 8 }
}

/** Appends fields to a growing buffer. */
export class WireWriter {
  #buffer = Buffer.allocUnsafeSlow(1024)
  readonly #width: IdWidth
  /** Number of bytes written. */
  length = 0

  constructor(width: IdWidth) {
    this.#width = width
  }

  /** Returns a copy of the written bytes and empties the writer. */
  take(): Buffer {
    const bytes = Buffer.allocUnsafe(this.length)
    this.#buffer.copy(bytes, 0, 0, this.length)
    this.length = 0
    // Release the memory of a large value.
    if (this.#buffer.length > 64 * 1024) this.#buffer = Buffer.allocUnsafeSlow(1024)
    return bytes
  }

  tag(field: number, wireType: number): void {
    this.uint32((field << 3) | wireType)
  }

  uint32(value: number): void {
    if (this.#buffer.length - this.length < 5) this.#grow(5)
    const buffer = this.#buffer
    let at = this.length
    let rest = value >>> 0
    while (rest > 127) {
      buffer[at++] = (rest & 127) | 128
      rest >>>= 7
    }
    buffer[at++] = rest
    this.length = at
  }

  /** An integer of up to 53 bits, the precision of a number. */
  uint53(value: number): void {
    if (value < TWO_32 && value >= 0 && value >>> 0 === value) return this.uint32(value)
    if (!Number.isSafeInteger(value) || value < 0) throw new ChordError('invalid', `not an unsigned integer: ${value}`)
    // Write four groups of seven bits, each with a continuation bit. The rest fits in 32 bits.
    if (this.#buffer.length - this.length < 8) this.#grow(8)
    const low = value % TWO_28
    for (let shift = 0; shift < 28; shift += 7) this.#buffer[this.length++] = ((low >> shift) & 127) | 128
    this.uint32(Math.floor(value / TWO_28))
  }

  sint32(value: number): void {
    this.uint32((value << 1) ^ (value >> 31))
  }

  /** A length-prefixed id. */
  id(id: Id): void {
    const { digits, bytes } = this.#width
    if (id.length !== digits) throw new ChordError('invalid', `id is not ${digits} hex digits: ${id}`)
    if (this.#buffer.length - this.length < bytes + 1) this.#grow(bytes + 1)
    const buffer = this.#buffer
    let at = this.length
    buffer[at++] = bytes
    let digit = 0
    if ((digits & 1) === 1) buffer[at++] = HEX_VALUE[id.charCodeAt(digit++) & 127]!
    while (digit < digits) {
      const high = HEX_VALUE[id.charCodeAt(digit) & 127]!
      buffer[at++] = (high << 4) | HEX_VALUE[id.charCodeAt(digit + 1) & 127]!
      digit += 2
    }
    this.length = at
  }

  /** A length-prefixed UTF-8 string. */
  text(value: string): void {
    const length = value.length
    if (length < 48 && this.#shortAscii(value, length)) return
    const bytes = Buffer.byteLength(value)
    this.uint32(bytes)
    if (this.#buffer.length - this.length < bytes) this.#grow(bytes)
    this.#buffer.write(value, this.length, bytes, 'utf8')
    this.length += bytes
  }

  bytes(value: Uint8Array): void {
    this.uint32(value.length)
    if (this.#buffer.length - this.length < value.length) this.#grow(value.length)
    this.#buffer.set(value, this.length)
    this.length += value.length
  }

  /** Starts a nested message. Pass the result to `end`. */
  begin(): number {
    if (this.#buffer.length - this.length < 1) this.#grow(1)
    return this.length++
  }

  /** Ends the nested message that `begin` started, and inserts its length in front. */
  end(start: number): void {
    const size = this.length - start - 1
    if (size < 128) {
      this.#buffer[start] = size
      return
    }
    const more = size < 1 << 14 ? 1 : size < 1 << 21 ? 2 : 3
    if (this.#buffer.length - this.length < more) this.#grow(more)
    this.#buffer.copyWithin(start + 1 + more, start + 1, this.length)
    const end = this.length + more
    this.length = start
    this.uint32(size)
    this.length = end
  }

  #shortAscii(value: string, length: number): boolean {
    if (this.#buffer.length - this.length < length + 1) this.#grow(length + 1)
    const buffer = this.#buffer
    const at = this.length + 1
    for (let i = 0; i < length; i++) {
      const unit = value.charCodeAt(i)
      if (unit > 127) return false
      buffer[at + i] = unit
    }
    buffer[this.length] = length
    this.length = at + length
    return true
  }

  #grow(more: number): void {
    const next = Buffer.allocUnsafeSlow(Math.max(this.#buffer.length * 2, this.length + more))
    this.#buffer.copy(next, 0, 0, this.length)
    this.#buffer = next
  }
}

/** Reads fields from a received message. Throws ChordError 'invalid' on anything malformed. */
export class WireReader {
  readonly #width: IdWidth
  #buffer: Buffer = Buffer.alloc(0)
  position = 0
  end = 0
  /** Set to false if the decoded addresses will not be dialled. */
  checksAddresses = true

  constructor(width: IdWidth) {
    this.#width = width
  }

  /** Starts reading `buffer`. */
  open(buffer: Buffer): void {
    this.#buffer = buffer
    this.position = 0
    this.end = buffer.length
  }

  uint32(): number {
    const buffer = this.#buffer
    let byte = buffer[this.position++]
    if (byte === undefined) throw truncated()
    if (byte < 128) return byte
    let value = byte & 127
    // A wider number takes at most ten bytes. Bits above the 32nd are discarded.
    for (let shift = 7; shift < 70; shift += 7) {
      byte = buffer[this.position++]
      if (byte === undefined) throw truncated()
      if (shift < 32) value |= (byte & 127) << shift
      if (byte < 128) return value >>> 0
    }
    throw new ChordError('invalid', 'message is malformed: number too long')
  }

  uint53(): number {
    let value = 0
    // Most numbers are small enough for shifts.
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#buffer[this.position++]
      if (byte === undefined) throw truncated()
      value |= (byte & 127) << shift
      if (byte < 128) return value
    }
    for (let i = 4, scale = TWO_28; i < 10; i++, scale *= 128) {
      const byte = this.#buffer[this.position++]
      if (byte === undefined) throw truncated()
      value += (byte & 127) * scale
      if (byte >= 128) continue
      if (value > Number.MAX_SAFE_INTEGER) throw new ChordError('invalid', `number is too large: ${value}`)
      return value
    }
    throw new ChordError('invalid', 'message is malformed: number too long')
  }

  sint32(): number {
    const value = this.uint32()
    return (value >>> 1) ^ -(value & 1)
  }

  /** Reads a length prefix and checks it against the remaining bytes. */
  size(): number {
    const size = this.uint32()
    if (this.position + size > this.end) throw truncated()
    return size
  }

  /** Reads an id. The empty string stands for an absent id. */
  id(): Id {
    const size = this.size()
    if (size === 0) return ''
    const { bytes, digits, topBits } = this.#width
    if (size !== bytes) throw new IdWidthError(`id is not ${bytes} bytes: ${size}`, size)
    const at = this.position
    const hex = this.#buffer.toString('hex', at, at + size)
    this.position = at + size
    if (topBits < 8 && this.#buffer[at]! >> topBits !== 0) throw new IdWidthError(`id does not fit: ${hex}`, size)
    return hex.length === digits ? hex : hex.slice(1)
  }

  /** Like `id`, but interns the string: the same few node ids occur in every message and stored record. */
  nodeId(): Id {
    const slot = this.#buffer[this.position + this.#width.bytes] ?? 0
    const known = NODE_IDS[slot]!
    if (!this.#isNext(known)) return (NODE_IDS[slot] = this.id())
    this.position += 1 + this.#width.bytes
    return known
  }

  /** Whether the next bytes are this id with its length prefix. */
  #isNext(id: Id): boolean {
    const { position } = this
    const buffer = this.#buffer
    const { bytes, topBits } = this.#width
    if (topBits < 8 || id.length !== 2 * bytes || buffer[position] !== bytes || position + bytes >= this.end)
      return false
    for (let i = 0; i < bytes; i++) {
      const byte = (HEX_VALUE[id.charCodeAt(2 * i)]! << 4) | HEX_VALUE[id.charCodeAt(2 * i + 1)]!
      if (buffer[position + 1 + i] !== byte) return false
    }
    return true
  }

  text(): string {
    const size = this.size()
    if (size > MAX_TEXT_BYTES) throw new ChordError('invalid', `text is longer than ${MAX_TEXT_BYTES} bytes: ${size}`)
    return this.utf8(size)
  }

  /** The next `size` bytes as text. */
  utf8(size: number): string {
    const at = this.position
    this.position = at + size
    if (size === 0) return ''
    const text = this.#buffer.toString('utf8', at, at + size)
    // Invalid UTF-8 decodes to U+FFFD, which would merge two different keys.
    if (text.includes('\uFFFD') && !isUtf8(this.#buffer.subarray(at, at + size))) {
      throw new ChordError('invalid', `text is not UTF-8: ${JSON.stringify(text.slice(0, 60))}`)
    }
    return text
  }

  /** Returns a view of at most `max` bytes of the message. It is not a Buffer, so `slice` makes a copy. */
  bytes(max: number): Uint8Array {
    const size = this.size()
    if (size > max) throw new ChordError('invalid', `value is longer than ${max} bytes: ${size}`)
    const at = this.#buffer.byteOffset + this.position
    this.position += size
    return new Uint8Array(this.#buffer.buffer, at, size)
  }

  /** Skips an unknown field. */
  skip(wireType: number): void {
    if (wireType === VARINT) this.#varintSkip()
    else if (wireType === LENGTH) this.#lengthSkip()
    else if (wireType === 1) this.position += 8
    else if (wireType === 5) this.position += 4
    else throw new ChordError('invalid', `message is malformed: wire type ${wireType}`)
    if (this.position > this.end) throw truncated()
  }

  #lengthSkip(): void {
    // Not `position += size()`, which would use the position from before the length prefix.
    const size = this.size()
    this.position += size
  }

  #varintSkip(): void {
    while (this.#buffer[this.position++]! > 127);
  }
}

function truncated(): ChordError {
  return new ChordError('invalid', 'message is malformed: it ends too early')
}
