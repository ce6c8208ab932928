/** SHA-256, gzip and UTF-8 validation, from Node. The web build takes bytes.web.ts instead, which exports the same. */
import * as crypto from 'node:crypto'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import * as zlib from 'node:zlib'

export { isUtf8 } from 'node:buffer'

/** An incremental SHA-256. Strings are hashed as UTF-8. */
export interface Sha256 {
  update(data: string | Uint8Array): Sha256
  digest(encoding: 'hex'): string
}

/** Starts an incremental SHA-256. */
export const createSha256 = (): Sha256 => crypto.createHash('sha256')

/** The SHA-256 of a text or of bytes, in hex. */
export const sha256 = (data: string | Uint8Array): string => crypto.hash('sha256', data, 'hex')

/** Speed matters more than the last tenth of size, because blocks are written while the ring runs. */
const level = zlib.constants.Z_BEST_SPEED
/** Chunks are large because each costs a round trip to a worker thread. */
const STREAMING = { level, chunkSize: 256 * 1024 }
const gzipLater = promisify(zlib.gzip)
const gunzipLater = promisify(zlib.gunzip)

/** Compresses without blocking the event loop. */
export const gzip = (bytes: Uint8Array): Promise<Buffer> => gzipLater(bytes, STREAMING)

/** Compresses synchronously. */
export const gzipSync = (data: string | Uint8Array): Buffer => zlib.gzipSync(data, { level })

/** Compresses a text that is produced in parts. */
export async function gzipParts(parts: AsyncIterable<string>): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of Readable.from(parts).pipe(zlib.createGzip(STREAMING))) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks)
}

/** Decompresses. Throws if the bytes are damaged or the result exceeds `maxBytes`. */
export function gunzipSync(bytes: Uint8Array, maxBytes: number): Buffer {
  return zlib.gunzipSync(bytes, { maxOutputLength: maxBytes })
}

/** Like `gunzipSync`, but off the event loop where the runtime allows it. */
export function gunzip(bytes: Uint8Array, maxBytes: number): Promise<Buffer> {
  return gunzipLater(bytes, { maxOutputLength: maxBytes })
}
