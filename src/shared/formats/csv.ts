/**
 * CSV for spreadsheets (RFC 4180). A spreadsheet reads `=1+1` as a formula, `0012` and `73928e05` as numbers, and `1-2`
 * as a date. Such strings get a leading apostrophe, the spreadsheet's own marker for text, and `fromCell` removes it.
 */

/** Fractions get three decimals. An integer too long for a spreadsheet is an identifier, and is written as text. */
export type CsvCell = string | number | boolean | null | undefined

/** Starts a file that may hold people's names. Without it, Excel does not read the file as UTF-8. */
export const BOM = '\ufeff'

/** A row with its line ending. */
export function csvLine(cells: readonly CsvCell[]): string {
  return `${csvRow(cells)}\r\n`
}

/** A row without a line ending. */
export function csvRow(cells: readonly CsvCell[]): string {
  return cells.map(csvCell).join()
}

/** The original text of a cell. */
export function fromCell(cell: string): string {
  return cell.startsWith("'") && (isMisread(cell) || LIKE_MONTH.test(cell.replace(/^'+/, ''))) ? cell.slice(1) : cell
}

function csvCell(value: CsvCell): string {
  const text = marked(value)
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

function marked(value: CsvCell): string {
  if (value === null || value === undefined) return ''
  if (typeof value === 'number') {
    if (!Number.isInteger(value)) return value.toFixed(3)
    return Math.abs(value) < 10 ** PRECISION_DIGITS ? String(value) : `'${value}`
  }
  return typeof value === 'string' && (isMisread(value) || fromCell(value) !== value) ? `'${value}` : String(value)
}

/** The precision of spreadsheets, in digits. */
const PRECISION_DIGITS = 15
/** The start of a formula or command. */
const FORMULA = /^[=+\-@\t\r]/
/** Anything that looks like a number, an amount of money, a date, a time or a percentage. */
const FIGURES = /^[\s($€£¥]*[\d.,:/ -]*\d[\d.,:/ -]*(e[+-]?\d+)?[\s)%$€£¥]*([ap]m?)?$/i
const TRUTH = /^(true|false)$/i
const MONTH =
  /^(\d{1,4}[ -]?)?(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)[ -]?(\d{1,4})?$/i
/** Files up to release 0.7.9 mark words that only start like a month. */
const LIKE_MONTH = /^(\d{1,4}[ -]?)?(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ -]?(\d{1,4})?$/i

/** Whether a spreadsheet would reinterpret the text. Leading apostrophes are ignored, since they are text markers. */
function isMisread(text: string): boolean {
  const bare = text.replace(/^'+/, '')
  if (FORMULA.test(bare) || TRUTH.test(bare)) return true
  // A month is a date only beside a number.
  if (MONTH.test(bare)) return /\d/.test(bare)
  // Short plain numbers look the same either way.
  return FIGURES.test(bare) && (String(Number(bare)) !== bare || bare.length > PRECISION_DIGITS)
}
