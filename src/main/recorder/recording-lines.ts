/**
 * Encodes the blocks of a recording as one checksummed line each. A truncated file is intact up to its last line, and a
 * flipped bit costs only one block. In a version 2 snapshot these lines follow the document.
 */
import type { DerivedRing } from '../../shared/model/older-rings'
import type { Timeline } from '../../shared/recording/types'
import { BLOCK_START, KEYS_START } from '../../shared/recording/text'
import { MAX_OPENED_RECORDING_BYTES } from '../../shared/ring/limits'
import { quoted } from '../../shared/util/text'
import { createSha256 } from '../util/bytes'
import { Block, type Bounds, type Detail } from './block'
import { type PackedKeys, packedKeysOf } from './key-lines'
import { timelineOf } from './timeline'

const DETAILS: readonly Detail[] = ['whole', 'quiet', 'coarse']
const LINE_VERSION = 1
/** How many errors are listed. Further ones are only counted. */
const MAX_LISTED_ERRORS = 5
/** How much later than the last batch of its recording a document may have been written. */
const DOCUMENT_LATER_MS = 1000

/** A block in transferable form: its bounds and its compressed bytes. */
export interface BlockParts {
  bounds: Bounds
  detail: Detail
  body: Uint8Array
  calls: Uint8Array | null
  /** The number of calls and the timeline. They are slow to compute, so that is done where the block is read. */
  rpcs: number
  timeline: Timeline
}

/** The transferable form without counts, for a consumer that only searches the block. */
export function packedParts({ bounds, detail, parts }: Block): BlockParts {
  return { bounds, detail, ...parts, rpcs: 0, timeline: { seconds: [], lags: [], writes: [], events: [] } }
}

/** The intact blocks, oldest first, and a message for each damaged one. */
export interface ReadRecording {
  blocks: BlockParts[]
  /** The key spans, oldest first. */
  keys: PackedKeys[]
  errors: string[]
  /** What the events before the first block say about the ring. A span of an older release does not know its start. */
  before?: DerivedRing
}

interface Line {
  block: Bounds & { detail: Detail; version: number }
  body: string
  calls: string | null
  sum: string
}

/** The line for a compressed block, without the newline. */
export function lineOf(block: Block): string {
  const { body, calls } = block.parts
  const { fromMs, toMs, afterSeq, lastSeq } = block.bounds
  const line = {
    block: { version: LINE_VERSION, fromMs, toMs, afterSeq, lastSeq, detail: block.detail },
    body: body.toString('base64'),
    calls: calls?.toString('base64') ?? null
  }
  return JSON.stringify({ ...line, sum: sumOf(line) })
}

function sumOf({ block, body, calls }: Omit<Line, 'sum'>): string {
  const { version, fromMs, toMs, afterSeq, lastSeq, detail } = block
  const head = JSON.stringify([version, fromMs, toMs, afterSeq, lastSeq, detail])
  const hash = createSha256().update(head).update(`\n${body}\n`)
  return hash.update(calls ?? '').digest('hex')
}

/** An upper bound on the compressed bytes in lines of this length, which are base64-encoded. */
export const packedBytesOf = (chars: number): number => Math.ceil((chars * 3) / 4)

/** Splits a snapshot into its document and the lines of its recording (null if it has none). */
export function splitRecord(text: string): { document: string; record: { lines: string; firstLine: number } | null } {
  const starts = [KEYS_START, BLOCK_START].map((start) => text.indexOf(`\n${start}`)).filter((start) => start !== -1)
  if (starts.length === 0) return { document: text, record: null }
  // The document is the first line. A multi-line document ends where the recording begins.
  const end = text.indexOf('\n')
  const at = text.startsWith('{"') && text[end - 1] === '}' ? end : Math.min(...starts)
  let firstLine = 2
  for (let end = text.indexOf('\n'); end !== -1 && end < at; end = text.indexOf('\n', end + 1)) firstLine++
  return { document: text.slice(0, at), record: { lines: text.slice(at + 1), firstLine } }
}

/** Reads the lines of a recording. `end` is the moment of the document that precedes them. */
export function readLines(
  { lines, firstLine }: { lines: string; firstLine: number },
  end: { atMs: number; seq: number }
): ReadRecording {
  const reader = new LineReader()
  reader.take(lines, { firstLine })
  const { blocks, errors } = reader.read
  const last = blocks.at(-1)?.bounds
  // A file that was truncated between two lines has no damaged line.
  if (errors.length === 0 && last !== undefined && last.lastSeq < end.seq && last.toMs < end.atMs - DOCUMENT_LATER_MS)
    reader.reportError(`recording is cut off: it ends at ${Math.floor(last.toMs)} of ${Math.floor(end.atMs)} ms`)
  return reader.read
}

/** Reads blocks from one or more texts, up to MAX_OPENED_RECORDING_BYTES. */
export class LineReader {
  readonly read: ReadRecording = { blocks: [], keys: [], errors: [] }
  #bytes = 0
  #lastSeq = -1
  #isFull = false
  /** The number of errors that were counted but not listed. */
  #unlisted = 0

  /** Reads the lines of a text. `prefix` identifies the text in error messages. */
  take(text: string, { firstLine = 1, prefix = '' }: { firstLine?: number; prefix?: string } = {}): void {
    let number = firstLine
    for (const line of eachLine(text)) {
      if (this.#isFull) return
      if (line.startsWith(KEYS_START)) this.try(`${prefix}line ${number}`, () => this.#addKeys(line))
      else if (line.trim() !== '') this.try(`${prefix}line ${number}`, () => this.add(partsOf(line)))
      number++
    }
  }

  /** Runs `take`, and reports any error at `location`. */
  try(location: string, take: () => void): void {
    try {
      take()
    } catch (cause) {
      this.reportError(`${location}: ${(cause as Error).message}`)
    }
  }

  /** Reports an unreadable part. The list is capped, because a file may consist entirely of errors. */
  reportError(message: string): void {
    const { errors } = this.read
    if (errors.length < MAX_LISTED_ERRORS) return void errors.push(message)
    if (this.#unlisted++ > 0) errors.pop()
    errors.push(`and ${this.#unlisted} more`)
  }

  #addKeys(line: string): void {
    const packed = packedKeysOf(line)
    const bytes = packed.reduce((sum, { length }) => sum + length, 0)
    // A span that is recompressed in pieces can grow, and an export that did not warn must open whole.
    if (this.#reserve(Math.min(bytes, packedBytesOf(line.length)))) this.read.keys.push(packed)
    else this.reportError(`recording is larger than ${MAX_OPENED_RECORDING_BYTES} bytes: some of its keys are left out`)
  }

  #reserve(bytes: number): boolean {
    this.#bytes += bytes
    this.#isFull = this.#bytes > MAX_OPENED_RECORDING_BYTES
    return !this.#isFull
  }

  /** Adds one block. Throws if it is out of order. */
  add(parts: BlockParts): void {
    const { fromMs, afterSeq, lastSeq } = parts.bounds
    const { blocks } = this.read
    if (!this.#reserve(parts.body.length + (parts.calls?.length ?? 0))) {
      this.reportError(
        `recording is larger than ${MAX_OPENED_RECORDING_BYTES} bytes: opened up to ${Math.floor(fromMs)} ms`
      )
      return
    }
    if (afterSeq < this.#lastSeq) throw new Error(`block overlaps the previous one: event ${afterSeq}`)
    this.#lastSeq = lastSeq
    blocks.push(parts)
  }
}

function* eachLine(text: string): Iterable<string> {
  for (let from = 0; from < text.length;) {
    const end = text.indexOf('\n', from)
    yield text.slice(from, end === -1 ? undefined : end)
    from = end === -1 ? text.length : end + 1
  }
}

/** Parses and validates a block's line. Throws an Error that describes the problem. */
function partsOf(text: string): BlockParts {
  let line: unknown
  try {
    line = JSON.parse(text)
  } catch {
    throw new Error('block is cut off or damaged: not JSON')
  }
  // A newer line may have other fields.
  const given = (line as { block?: { version?: unknown } } | null)?.block?.version
  if (typeof given === 'number' && given > LINE_VERSION)
    throw new Error(`block version not supported: ${given} (this lab reads up to ${LINE_VERSION})`)
  if (!isLine(line)) throw new Error(`not a block: ${quoted(text.slice(0, 40))}`)
  const { fromMs, toMs, afterSeq, lastSeq, detail } = line.block
  if (line.sum !== sumOf(line)) throw new Error('block is damaged: its checksum does not match')
  const bounds = { fromMs, toMs, afterSeq, lastSeq }
  const body = Buffer.from(line.body, 'base64')
  const calls = line.calls === null ? null : Buffer.from(line.calls, 'base64')
  try {
    const { rpcs, checkpoint, batches } = Block.ofPacked(bounds, detail, body, calls).open()
    return { bounds, detail, body, calls, rpcs: rpcs?.atMs.length ?? 0, timeline: timelineOf(checkpoint.load, batches) }
  } catch (cause) {
    throw new Error(`block cannot be opened: ${(cause as Error).message}`)
  }
}

function isLine(line: unknown): line is Line {
  if (typeof line !== 'object' || line === null) return false
  const { block, sum, body, calls } = line as Partial<Line>
  if (typeof block !== 'object' || block === null || !DETAILS.includes(block.detail)) return false
  const numbers = [block.version, block.fromMs, block.toMs, block.afterSeq, block.lastSeq]
  if (!numbers.every((one) => typeof one === 'number' && one >= 0)) return false
  return typeof sum === 'string' && typeof body === 'string' && (calls === null || typeof calls === 'string')
}
