/**
 * Decodes files that contain a recording. Each line of a recording has its own checksum, so invalid UTF-8 corrupts only
 * that line.
 */
import { decodeText, utf16Of } from '../util/text'

/** The prefixes of a key line and a block line. */
export const KEYS_START = '{"keys":'
export const BLOCK_START = '{"block":'

const LF = 10

/** Decodes leniently; the line checksums detect damage. */
export const decodeLines = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

/** Decodes the document strictly and the recording after it leniently. Throws a TextError that names the line. */
export function decodeSnapshot(bytes: Uint8Array): string {
  if (utf16Of(bytes) !== null) return decodeText(bytes)
  const end = bytes.indexOf(LF) + 1
  const hasRecord = [KEYS_START, BLOCK_START].some(
    (start) => end > 0 && decodeLines(bytes.subarray(end, end + start.length)) === start
  )
  return hasRecord ? decodeText(bytes.subarray(0, end)) + decodeLines(bytes.subarray(end)) : decodeText(bytes)
}
