/** Gives the worker the few Node globals that the lab uses. The entry point imports this first. */
import { Buffer } from 'buffer/index.js'
import { immediates } from './immediates'

/** From this length on, the browser's own UTF-8 codec is faster than the package's, which builds arrays of numbers. */
const NATIVE_FROM = 256
const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
const { toString } = Buffer.prototype
const from = Buffer.from as (value: unknown, ...rest: unknown[]) => Buffer

Buffer.prototype.toString = function (this: Buffer, encoding = 'utf8', start = 0, end = this.length) {
  return encoding === 'utf8' && end - start >= NATIVE_FROM
    ? decoder.decode(this.subarray(start, end))
    : toString.call(this, encoding, start, end)
}
Buffer.from = (value: unknown, ...rest: unknown[]) =>
  typeof value === 'string' && value.length >= NATIVE_FROM && (rest[0] ?? 'utf8') === 'utf8'
    ? from(encoder.encode(value).buffer)
    : from(value, ...rest)

Object.assign(globalThis, { Buffer, ...immediates() })
