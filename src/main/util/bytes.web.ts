/** bytes.ts for a browser, whose own hash and compression APIs are asynchronous only. */
import { sha256 as nobleSha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import crc32 from 'crc-32'
import * as fflate from 'fflate'
import type * as Bytes from './bytes'
import { Pacer } from './pace'

const encoder = new TextEncoder()
const strictDecoder = new TextDecoder('utf-8', { fatal: true })
/** Without a timestamp, equal input gives equal output. */
const OPTIONS = { level: 1, mtime: 0 } as const
/** How much to compress between chances to yield. */
const STEP_BYTES = 64 * 1024
/** A gzip member ends with the CRC-32 and the length of its content. */
const TRAILER_BYTES = 8

const bytesOf = (data: string | Uint8Array): Uint8Array => (typeof data === 'string' ? encoder.encode(data) : data)
const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length)

export const isUtf8 = (bytes: Uint8Array): boolean => {
  try {
    strictDecoder.decode(bytes)
    return true
  } catch {
    return false
  }
}

export const createSha256: typeof Bytes.createSha256 = () => {
  const state = nobleSha256.create()
  const hash: Bytes.Sha256 = {
    update(data) {
      state.update(bytesOf(data))
      return hash
    },
    digest: () => bytesToHex(state.digest())
  }
  return hash
}

export const sha256: typeof Bytes.sha256 = (data) => bytesToHex(nobleSha256(bytesOf(data)))

export const gzip: typeof Bytes.gzip = (bytes) => gzipPaced([bytes])

export const gzipSync: typeof Bytes.gzipSync = (data) => bufferOf(fflate.gzipSync(bytesOf(data), OPTIONS))

export const gzipParts: typeof Bytes.gzipParts = (parts) => gzipPaced(parts)

/** The nodes share this thread, so a large block must not hold it until their deadlines pass. */
async function gzipPaced(parts: AsyncIterable<string> | Iterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  const stream = new fflate.Gzip(OPTIONS, (chunk) => chunks.push(chunk))
  const pace = new Pacer()
  for await (const part of parts) {
    const bytes = bytesOf(part)
    for (let at = 0; at < bytes.length; at += STEP_BYTES) {
      stream.push(bytes.subarray(at, at + STEP_BYTES))
      await pace.rest()
    }
  }
  stream.push(new Uint8Array(), true)
  return Buffer.concat(chunks)
}

/** fflate writes no more than the trailer announces, but neither bounds that length nor verifies the checksum. */
export const gunzipSync: typeof Bytes.gunzipSync = (bytes, maxBytes) => {
  if (bytes.length < TRAILER_BYTES) throw new Error('unexpected end of file')
  const trailer = bufferOf(bytes.subarray(-TRAILER_BYTES))
  const length = trailer.readUInt32LE(4)
  if (length > maxBytes) throw new RangeError(`content is larger than ${maxBytes} bytes: ${length}`)
  const content = fflate.gunzipSync(bytes)
  if (content.length !== length || crc32.buf(content) !== trailer.readInt32LE(0))
    throw new Error('incorrect data check')
  return bufferOf(content)
}

export const gunzip: typeof Bytes.gunzip = async (bytes, maxBytes) => gunzipSync(bytes, maxBytes)
