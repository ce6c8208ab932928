/**
 * Tables that people open in a spreadsheet or paste there (RFC 4180). A spreadsheet reads `=1+1` as a formula, `0012` and
 * `73928e05` as numbers and `1-2` as a date: such texts get an apostrophe in front, by which spreadsheets themselves mark
 * text, and `fromCell` takes it off again.
 */

/** Numbers are written to the thousandth; one of more digits than a spreadsheet keeps is a name, and written as text. */
export type CsvCell = string | number | boolean | null | undefined

/** A line with its end. */
export function csvLine(cells: readonly CsvCell[]): string {
  return `${csvRow(cells)}\r\n`
}

/** A line without its end. */
export function csvRow(cells: readonly CsvCell[]): string {
  return cells.map(csvCell).join()
}

/** The text that a cell stands for. */
export function fromCell(cell: string): string {
  return cell.startsWith("'") && isMisread(cell) ? cell.slice(1) : cell
}

function csvCell(value: CsvCell): string {
  const text = marked(value)
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

function marked(value: CsvCell): string {
  if (value === null || value === undefined) return ''
  if (typeof value === 'number') {
    if (!Number.isInteger(value)) return value.toFixed(3)
    return Math.abs(value) < 10 ** KEPT_DIGITS ? String(value) : `'${value}`
  }
  return typeof value === 'string' && isMisread(value) ? `'${value}` : String(value)
}

/** Digits of a number that spreadsheets keep. */
const KEPT_DIGITS = 15
/** Begins a formula or a command. */
const FORMULA = /^[=+\-@\t\r]/
/** Digits with what stands between and around them in numbers, sums of money, dates, times and shares. */
const FIGURES = /^[\s($€£¥]*[\d.,:/ -]*\d[\d.,:/ -]*(e[+-]?\d+)?[\s)%$€£¥]*([ap]m?)?$/i
const TRUTH = /^(true|false)$/i
const MONTH = /^(\d{1,4}[ -]?)?(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ -]?(\d{1,4})?$/i

/** Whether a spreadsheet would make something else of a text; apostrophes before it are those of cells. */
function isMisread(text: string): boolean {
  const bare = text.replace(/^'+/, '')
  if ([FORMULA, MONTH, TRUTH].some((kind) => kind.test(bare))) return true
  // Short plain numbers look the same as text and as numbers.
  return FIGURES.test(bare) && (String(Number(bare)) !== bare || bare.length > KEPT_DIGITS)
}
