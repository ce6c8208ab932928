/**
 * Tables of keys as people and spreadsheets save them: separated by commas, semicolons or tabs, with titles above the
 * header, empty rows, and columns that are none of ours. What could be read in two ways is refused.
 */
import { CsvError, parse as parseCsv } from 'csv-parse/sync'
import { fromCell } from '../../../shared/formats/csv'
import { MAX_BULK_KEYS, MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../../../shared/limits'
import { lineAt, wholeText } from '../../../shared/util/text'
import { LabFailure } from '../../host/failure'
import { excerpt } from '../../host/keys/values'

const COLUMNS = ['key', 'value', 'encoding', 'ttl_seconds'] as const
type Column = (typeof COLUMNS)[number]

const SEPARATORS = [',', ';', '\t'] as const
type Separator = (typeof SEPARATORS)[number]

export interface KeyTable {
  count: number
  separator: Separator
  /** The texts of a row by column. Throws LabFailure where the row has too many cells, or too few. */
  row(i: number): Partial<Record<Column, string>>
  /** The line that a row begins on, from 1. */
  lineOf(i: number): number
  /** What was left out, or taken for granted. */
  notes: string[]
}

/** Reads a table. Throws LabFailure or TextError naming the line. */
export function readTable(text: string): KeyTable {
  const bytes = Buffer.from(wholeText(text))
  const { columns, notes, ...head } = headOf(bytes)
  const rows = rowsOf(bytes, head)
  return {
    count: rows.length,
    separator: head.separator,
    lineOf: (i) => lineAfter(bytes, rows[i]?.from ?? 0),
    notes,
    row: (i) => {
      const cells = rows[i]?.cells ?? []
      const width = Math.max(filled(cells), Math.min(cells.length, columns.length))
      const lacks = columns.some((column, at) => at >= width && (column === 'key' || column === 'value'))
      if (width > columns.length || lacks)
        throw new LabFailure('invalid', `${width} cells instead of ${columns.length}`)
      const texts = columns.flatMap((column, at) => (column === null ? [] : [[column, fromCell(cells[at] ?? '')]]))
      return Object.fromEntries(texts) as Partial<Record<Column, string>>
    }
  }
}

/** How cells are told from each other. */
interface Cut {
  separator: Separator
  /** Whether spaces behind a separator belong to it: `key, value`. */
  isSpaced: boolean
}

interface Head extends Cut {
  /** Null for a column that is none of ours. */
  columns: (Column | null)[]
  /** Where the rows begin, in bytes. */
  from: number
  notes: string[]
}

function headOf(bytes: Buffer): Head {
  const told = SEPARATOR_LINE.exec(bytes.toString('latin1', 0, 16))
  const start = told?.[0].length ?? 0
  const looks = SEPARATORS.filter((one) => told === null || told[1] === one).map((one) => lookFor(bytes, one, start))
  const [header] = looks
    .flatMap((look) => (look.header === null ? [] : [{ ...look, header: look.header }]))
    .sort((a, b) => a.header.from - b.header.from)
  if (header !== undefined) return headerOf(bytes, header)
  // Its signs would become keys, each with a zero behind it.
  if (bytes.includes(0)) throw new LabFailure('invalid', 'line 1: not UTF-8, but UTF-16 without its byte order mark?')
  const isNamed = looks.some(({ head }) => head !== null && namesOf(head.cells).some(isColumn))
  // Without a header each line is a key and its value, by one separator alone.
  const pairs = looks.filter(({ first }) => first !== null && first.cells.length > 1 && filled(first.cells) <= 2)
  const [pair, other] = pairs
  const line = lineAfter(bytes, start)
  if (isNamed || pair === undefined) {
    const cells = (looks.find(({ head }) => head !== null) ?? looks[0])?.first?.cells ?? []
    const names = cells.map((name) => name.trim().toLowerCase()).join()
    throw new LabFailure('invalid', `line ${line}: header is not key,value[,encoding][,ttl_seconds]: ${excerpt(names)}`)
  }
  const { separator, first } = pair
  const unclear =
    other !== undefined
      ? 'separator is not clear'
      : filled(first!.cells) < 2
        ? 'a title, or a key without a value'
        : null
  if (unclear !== null)
    throw new LabFailure(
      'invalid',
      `line ${line}: ${unclear}, a header key,value above would tell it: ${excerpt(first!.cells.join(separator))}`
    )
  const isSpaced = hasSpaces(bytes, first!, separator)
  const notes = [`no header: line ${line} is the first key`, ...(isSpaced ? [SPACED] : [])]
  return { separator, isSpaced, columns: ['key', 'value'], from: start, notes }
}

/** What spreadsheets write and read above a table. */
const SEPARATOR_LINE = /^"?sep=([,;\t])"?[,;\t]*(\r\n?|\n)/i

const SPACED = 'spaces behind separators left out'

/** Whether a space stands behind each separator of a row. */
function hasSpaces(bytes: Buffer, { from, to }: CsvRow, separator: Separator): boolean {
  const cells = bytes.toString('latin1', from, to).split(separator)
  return cells.length > 1 && cells.slice(1).every((cell) => /^ +[^ \r\n]/.test(cell))
}

function headerOf(bytes: Buffer, { separator, first, head, header }: Look & { header: CsvRow }): Head {
  const { cells, from, to } = header
  const line = lineAfter(bytes, from)
  if (head !== null && head !== header)
    throw new LabFailure(
      'invalid',
      `line ${line}: header below a row that is no title: ${excerpt(head.cells.join(separator))}`
    )
  const names = namesOf(cells.slice(0, filled(cells)))
  const twice = names.find((name, i) => isColumn(name) && names.indexOf(name) < i)
  if (twice !== undefined) throw new LabFailure('invalid', `line ${line}: duplicate column: ${twice}`)
  const further = names.flatMap((name, i) => (isColumn(name) ? [] : [cells[i]?.trim() || `column ${i + 1}`]))
  const isSpaced = hasSpaces(bytes, header, separator)
  const notes = [
    ...(first !== header ? [`left out above the header: line ${lineAfter(bytes, first?.from ?? 0)}`] : []),
    ...(further.length > 0 ? [`columns left out: ${excerpt(further.join(', '))}`] : []),
    ...(isSpaced ? [SPACED] : [])
  ]
  return { separator, isSpaced, columns: names.map((name) => (isColumn(name) ? name : null)), from: to, notes }
}

const isHeader = ({ cells }: CsvRow): boolean => ['key', 'value'].every((name) => namesOf(cells).includes(name))

const isColumn = (name: string): name is Column => (COLUMNS as readonly string[]).includes(name)

/** Names as ours are written: `TTL Seconds` and `ttlSeconds` are `ttl_seconds`. */
const namesOf = (cells: readonly string[]): string[] =>
  cells.map((cell) => {
    const name = cell.trim().toLowerCase()
    return COLUMNS.find((column) => column.replace('_', '') === name.replaceAll(/[\s_-]/g, '')) ?? name
  })

interface CsvRow {
  cells: string[]
  /** Where the row begins and ends in the text as UTF-8; empty lines may stand before it. */
  from: number
  to: number
}

/** A title above a header is a row with one cell that is filled; people write few of them. */
const MOST_TITLES = 20

interface Look {
  separator: Separator
  first: CsvRow | null
  /** The first row with more than one cell that is filled. */
  head: CsvRow | null
  /** The first row that names the columns. */
  header: CsvRow | null
}

function lookFor(bytes: Buffer, separator: Separator, start: number): Look {
  const look: Look = { separator, first: null, head: null, header: null }
  let seen = 0
  try {
    eachRow(bytes, { separator, isSpaced: true, from: start }, (row) => {
      look.first ??= row
      if (row.cells.filter((cell) => cell !== '').length > 1) look.head ??= row
      if (isHeader(row)) look.header = row
      return look.header === null && ++seen <= MOST_TITLES
    })
  } catch (cause) {
    // By this separator it is no table: by another it may be.
    if (!(cause instanceof CsvError)) throw cause
  }
  return look
}

function rowsOf(bytes: Buffer, cut: Cut & { from: number }): CsvRow[] {
  const rows: CsvRow[] = []
  try {
    eachRow(bytes, cut, (row) => {
      rows.push(row)
      // One more than is taken, so that they are counted as too many.
      return rows.length <= MAX_BULK_KEYS
    })
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause
    // The parser counts a line's end twice where it is CRLF inside of quotes, but knows how far it came.
    const line = lineAfter(bytes, cut.from + (typeof cause['bytes'] === 'number' ? cause['bytes'] : 0))
    throw new LabFailure('invalid', `line ${line}: not CSV: ${cause.message.split(':')[0]?.toLowerCase()}`)
  }
  return rows
}

/** A value of the most bytes as base64, its key, and room for quotes. */
const MAX_RECORD_CHARS = 2 * (MAX_VALUE_BYTES + MAX_KEY_BYTES)

const ENOUGH = new Error('enough rows')

/** Tells rows from `from` on that are not empty until `hear` returns false. Throws CsvError. */
function eachRow(bytes: Buffer, cut: Cut & { from: number }, hear: (row: CsvRow) => boolean): void {
  let { from } = cut
  const take = (cells: string[], info: { bytes: number }): null => {
    const row = { cells, from, to: cut.from + info.bytes }
    from = row.to
    if (!isBlank(cells) && !hear(row)) throw ENOUGH
    return null
  }
  try {
    parseCsv(bytes.subarray(cut.from), {
      delimiter: cut.separator,
      ltrim: cut.isSpaced,
      skip_empty_lines: true,
      relax_column_count: true,
      // Each line may end in its own way: a file that was put together from several ends in all of them.
      record_delimiter: ['\r\n', '\n', '\r'],
      max_record_size: MAX_RECORD_CHARS,
      on_record: take as never
    })
  } catch (cause) {
    if (cause !== ENOUGH) throw cause
  }
}

/** Spreadsheets write the separators of empty rows; a key may be made of spaces, a whole line not. */
const isBlank = (cells: readonly string[]): boolean =>
  cells.length === 1 ? cells[0]?.trim() === '' : cells.every((cell) => cell === '')

/** How many cells there are without the empty ones at the end. */
function filled(cells: readonly string[]): number {
  let count = cells.length
  while (count > 0 && cells[count - 1] === '') count--
  return count
}

/** The line of what follows a place, empty lines left out. */
function lineAfter(bytes: Buffer, from: number): number {
  let at = from
  while (bytes[at] === 10 || bytes[at] === 13) at++
  return lineAt(bytes.toString('latin1', 0, at), at)
}
