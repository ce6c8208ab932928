/** Encodes what the lab sends to viewers (shared/api/viewer.ts). */
import { deflateRawSync } from 'node:zlib'
import type { Failure } from '../../../shared/api/contract'
import { FRAME_ID_BYTES, type ViewerReply, type ViewerUpdates } from '../../../shared/api/viewer'

/** Higher levels take twice the time and save a tenth of the bytes. */
const LEVEL = 3

/** The body of a frame. Any number of viewers can be sent the same buffer. */
export function encode(body: ViewerReply | ViewerUpdates): Buffer {
  return deflateRawSync(JSON.stringify(body), { level: LEVEL })
}

/** The start of a frame. */
export function headerOf(id: number): Buffer {
  const header = Buffer.alloc(FRAME_ID_BYTES)
  header.writeUInt32BE(id >>> 0)
  return header
}

export function encodeFailure(code: Failure['code'], message: string): Buffer {
  return encode({ ok: false, error: { code, message } })
}

/** The reply to a request over a limit. */
export function encodeRetry(what: string, retryAfterMs: number): Buffer {
  const message = `${what}: try again in ${Math.ceil(retryAfterMs / 1000)} s`
  return encode({ ok: false, error: { code: 'unavailable', message }, retryAfterMs })
}
