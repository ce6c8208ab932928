/**
 * Decodes files that contain a recording. Each line of a recording has its own checksum, so invalid UTF-8 corrupts only
 * that line.
 */
import { decodeLeniently, decodeText, encodingOf } from '../util/text'

/** The prefixes of a key line and a block line. */
export const KEYS_START = '{"keys":'
export const BLOCK_START = '{"block":'

const LF = 10

/** Decodes the document strictly and the recording after it leniently. Throws a TextError that names the line. */
export function decodeSnapshot(bytes: Uint8Array): string {
  // In UTF-16, a byte does not mark the end of the document.
  if (encodingOf(bytes) !== 'utf-8') return decodeLeniently(bytes)
  const end = bytes.indexOf(LF) + 1
  const hasRecord = [KEYS_START, BLOCK_START].some(
    (start) => end > 0 && decodeLeniently(bytes.subarray(end, end + start.length)) === start
  )
  return hasRecord ? decodeText(bytes.subarray(0, end)) + decodeLeniently(bytes.subarray(end)) : decodeText(bytes)
}
