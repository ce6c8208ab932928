/**
 * Files with a record in them, as text. Each line of a record has a checksum of its own, so bytes that are no UTF-8 spoil
 * their line and not the file.
 */
import { decodeText, utf16Of } from '../util/text'

/** How a line of keys begins, and one of a block. */
export const KEYS_START = '{"keys":'
export const BLOCK_START = '{"block":'

const LF = 10

/** Lines that have checksums, whatever became of their bytes. */
export const decodeLines = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

/** A snapshot: its document strictly, the record behind it as lines. Throws TextError that names the line. */
export function decodeSnapshot(bytes: Uint8Array): string {
  if (utf16Of(bytes) !== null) return decodeText(bytes)
  const end = bytes.indexOf(LF) + 1
  const hasRecord = [KEYS_START, BLOCK_START].some(
    (start) => end > 0 && decodeLines(bytes.subarray(end, end + start.length)) === start
  )
  return hasRecord ? decodeText(bytes.subarray(0, end)) + decodeLines(bytes.subarray(end)) : decodeText(bytes)
}
