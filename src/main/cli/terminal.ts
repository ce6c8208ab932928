/** How the command line talks to people: tables, colours where they help, and progress that leaves no trace. */
import type { Writable } from 'node:stream'

/** What a stream of the process has that a plain stream has not. */
type Terminal = Writable & { isTTY?: boolean; columns?: number }

const CODES = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33, cyan: 36 } as const
export type Colour = keyof typeof CODES

/** Colours belong on a terminal, and not there either when NO_COLOR is set (no-color.org). */
export function hasColours(stream: Terminal, environment: NodeJS.ProcessEnv = process.env): boolean {
  return stream.isTTY === true && !environment['NO_COLOR'] && environment['TERM'] !== 'dumb'
}

/** `text` in a colour, or as it is. */
export function coloured(text: string, colour: Colour, stream: Terminal = process.stdout): string {
  return hasColours(stream) ? `\u001b[${CODES[colour]}m${text}\u001b[0m` : text
}

function escapeOf(char: string): string {
  const code = char.codePointAt(0) as number
  return code < 0x10000 ? `\\u${code.toString(16).padStart(4, '0')}` : `\\u{${code.toString(16)}}`
}

/** Text of others on one line: what would move the cursor or break a row is written as its escape. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escapeOf)
}

/** Text of others as it is, lines and tabs included; what would command a terminal or turn the text round is written as its escape. */
export function visible(text: string): string {
  return text.replaceAll(/\r?\n|[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, (found) =>
    found.endsWith('\n') || found === '\t' ? found : escapeOf(found)
  )
}

/** Text of others as it is, or as `visible` shows it where `stream` is a terminal. */
export function shown(text: string, stream: Terminal = process.stdout): string {
  return stream.isTTY === true ? visible(text) : text
}

/** What this program itself says to a terminal: colours, and the line of `Progress`. */
const ESC = '\u001b'
const OWN = new RegExp(`(\\r?${ESC}\\[(?:[0-9]{1,2}m|K))`)

/**
 * Lets no command through to a terminal that is not of this program, whoever wrote the text. A pipe or a file gets every
 * byte. Returns how to undo it.
 */
export function guardTerminal(stream: NodeJS.WriteStream): () => void {
  if (stream.isTTY !== true) return () => undefined
  const { write } = stream
  stream.write = ((chunk: string | Uint8Array, ...rest: []) => {
    if (typeof chunk !== 'string') return write.call(stream, chunk, ...rest)
    const parts = chunk.split(OWN).map((part, i) => (i % 2 === 1 ? part : visible(part)))
    return write.call(stream, parts.join(''), ...rest)
  }) as typeof stream.write
  return () => void (stream.write = write)
}

/** Rows under their heads, each column as wide as its widest cell; numbers stand to the right. */
export function table(heads: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const cells = rows.map((row) => row.map((cell) => oneLine(String(cell))))
  const widths = heads.map((head, i) => Math.max(head.length, ...cells.map((row) => (row[i] ?? '').length)))
  const isNumber = heads.map((_, i) => rows.length > 0 && rows.every((row) => typeof row[i] === 'number'))
  const line = (row: readonly string[]): string =>
    row
      .map((cell, i) => (isNumber[i] === true ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd()
  return [coloured(line(heads), 'bold'), ...cells.map(line)].map((text) => `${text}\n`).join('')
}

/** The line of progress that stands on the terminal: whatever else is said takes its place. */
let endStanding: (() => void) | null = null

/** A sentence on standard output. */
export function printLine(text: string): void {
  endStanding?.()
  process.stdout.write(`${text}\n`)
}

/** A value for programs, as one line of JSON. */
export function printJson(value: unknown): void {
  endStanding?.()
  process.stdout.write(`${JSON.stringify(value)}\n`)
}

/** A sentence beside the answer, on standard error. */
export function remark(text: string): void {
  endStanding?.()
  process.stderr.write(`${text}\n`)
}

/** A line that says how far long work has come; it is shown on a terminal only, and gone when the work ends. */
export class ProgressLine {
  readonly #stream: Terminal
  #shown = false

  constructor(stream: Terminal = process.stderr) {
    this.#stream = stream
  }

  show(text: string): void {
    if (this.#stream.isTTY !== true) return
    if (!this.#shown) endStanding?.()
    this.#shown = true
    endStanding = () => this.end()
    this.#stream.write(`\r\u001b[K${oneLine(text).slice(0, (this.#stream.columns ?? 80) - 1)}`)
  }

  end(): void {
    if (!this.#shown) return
    this.#shown = false
    endStanding = null
    this.#stream.write('\r\u001b[K')
  }
}
