/** Decodes a key file, and tells its format. */
import { decodeText, TextError } from '../util/text'

/** The first bytes of a zip archive, such as `.xlsx`, `.ods` and `.numbers`, and of the older `.xls`. */
const WORKBOOK_SIGNATURES = [
  [0x50, 0x4b, 0x03, 0x04],
  [0xd0, 0xcf, 0x11, 0xe0]
]

/** Like `decodeText`, but names the way out for a spreadsheet's own format. */
export function decodeKeyFile(bytes: Uint8Array): string {
  if (WORKBOOK_SIGNATURES.some((signature) => signature.every((byte, at) => bytes[at] === byte)))
    throw new TextError('a workbook or an archive, not text (save the sheet as CSV; in Excel, choose "CSV UTF-8")')
  return decodeText(bytes)
}

/** Detects whether a key file is JSON or CSV, by its extension or else by its first character. */
export function keyFormat(fileName: string, text: string): 'json' | 'csv' {
  if (/\.jsonc?$/i.test(fileName)) return 'json'
  if (/\.(csv|tsv|tab)$/i.test(fileName)) return 'csv'
  return /^\s*[[{]/.test(text) ? 'json' : 'csv'
}
