/** Terminal output: tables, colours, escaping of untrusted text, and a transient progress line. */
import type { Writable } from 'node:stream'

/** A writable stream that may be a terminal. */
type Terminal = Writable & { isTTY?: boolean; columns?: number }

const CODES = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33, cyan: 36 } as const
export type Colour = keyof typeof CODES

/** Colours are used only on a terminal, and not if NO_COLOR is set (no-color.org). */
export function hasColours(stream: Terminal, environment: NodeJS.ProcessEnv = process.env): boolean {
  return stream.isTTY === true && !environment['NO_COLOR'] && environment['TERM'] !== 'dumb'
}

/** Colours `text` if the stream supports it. */
export function coloured(text: string, colour: Colour, stream: Terminal = process.stdout): string {
  return hasColours(stream) ? `\u001b[${CODES[colour]}m${text}\u001b[0m` : text
}

function escapeOf(char: string): string {
  const code = char.codePointAt(0) as number
  return code < 0x10000 ? `\\u${code.toString(16).padStart(4, '0')}` : `\\u{${code.toString(16)}}`
}

/** Makes untrusted text safe for one line, by escaping characters that move the cursor or break the line. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escapeOf)
}

/** Escapes terminal controls and bidirectional overrides in untrusted text, but keeps newlines and tabs. */
export function visible(text: string): string {
  return text.replaceAll(/\r?\n|[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, (found) =>
    found.endsWith('\n') || found === '\t' ? found : escapeOf(found)
  )
}

/** Applies `visible` if `stream` is a terminal. */
export function shown(text: string, stream: Terminal = process.stdout): string {
  return stream.isTTY === true ? visible(text) : text
}

/** The escape sequences that this program uses: colours, and those of `ProgressLine`. */
const ESC = '\u001b'
const OWN = new RegExp(`(\\r?${ESC}\\[(?:[0-9]{1,2}m|K))`)

/**
 * Escapes all other control sequences written to a terminal, wherever the text came from. A pipe or a file gets every
 * byte. Returns a function that removes the guard.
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

/** Formats the lines of a table. Each column is as wide as its widest cell, and numbers are right-aligned. */
export function table(heads: readonly string[], rows: readonly (readonly (string | number)[])[]): string[] {
  const cells = rows.map((row) => row.map((cell) => oneLine(String(cell))))
  const widths = heads.map((head, i) => Math.max(head.length, ...cells.map((row) => (row[i] ?? '').length)))
  const isNumber = heads.map((_, i) => rows.length > 0 && rows.every((row) => typeof row[i] === 'number'))
  const line = (row: readonly string[]): string =>
    row
      .map((cell, i) => (isNumber[i] === true ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd()
  return [coloured(line(heads), 'bold'), ...cells.map(line)]
}

/** Clears the progress line, if one is showing, so that other output can replace it. */
let endStanding: (() => void) | null = null

/** Prints a line to standard output. */
export function printLine(text: string): void {
  endStanding?.()
  process.stdout.write(`${text}\n`)
}

/** Prints a result in one write. A second write would fail if a reader such as `grep -q` had seen enough and left. */
export function printLines(lines: readonly string[]): void {
  if (lines.length > 0) printLine(lines.join('\n'))
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  endStanding?.()
  process.stdout.write(`${JSON.stringify(value)}\n`)
}

/** Prints a line to standard error. */
export function remark(text: string): void {
  endStanding?.()
  process.stderr.write(`${text}\n`)
}

/** A progress line, shown only on a terminal and cleared when the work ends. */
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
