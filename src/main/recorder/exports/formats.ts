/** The export formats for a span of a recording, and the function that writes them. */
import { clockAfter } from '../../../shared/model/node-clock'
import type { ExportFormat } from '../../../shared/recording/types'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { TextError } from '../../../shared/util/text'
import { tracedRpcAt, type TracedRpc } from '../../../shared/recording/rpc-columns'
import { Recording } from '../recording'
import type { BlockParts } from '../recording-lines'
import type { Searched } from '../traces'
import { rpcCsv } from './csv'
import type { ReportEvidence, Pieces } from './evidence'
import { otlpJson } from './otlp'
import { htmlReport } from './report'
import { shivizLog } from './shiviz'

/** The maximum number of calls in one export. */
export const MAX_EXPORT_CALLS = 200_000
/** The size of the parts in which output is passed on. */
const PART_CHARS = 1024 * 1024

type TextFormat = Exclude<ExportFormat, 'snapshot'>

/** For each format: its writer, the approximate number of pieces per call, its MIME type and its file extension. */
const TEXTS: {
  readonly [F in TextFormat]: { write(evidence: ReportEvidence): Pieces; perCall: number; mime: string; ending: string }
} = {
  shiviz: { write: shivizLog, perCall: 4, mime: 'text/plain', ending: 'shiviz.log' },
  otlp: { write: otlpJson, perCall: 2, mime: 'application/json', ending: 'otlp.json' },
  csv: { write: ({ rpcs }) => rpcCsv(rpcs), perCall: 1, mime: 'text/csv', ending: 'csv' },
  html: { write: (evidence) => [htmlReport(evidence)], perCall: 1, mime: 'text/html', ending: 'html' }
}

/** A span to export: the blocks that contain it, and its bounds. */
export interface SpanRequest {
  readonly format: TextFormat
  readonly blocks: readonly BlockParts[]
  readonly fromMs: number
  readonly toMs: number
}

/** The next part of an export, and how many of its `total` calls are written. */
export interface WrittenPart {
  readonly text: string
  readonly done: number
  readonly total: number
}

/** Exports a span, passing each part to `onPart`. Throws TextError if the output would be too long. */
export function writeSpan(request: SpanRequest, onPart: (part: WrittenPart) => void): { mime: string; ending: string } {
  const { format, blocks, fromMs, toMs } = request
  const recording = Recording.ofBlocks(blocks)
  const { state } = recording.at(toMs)
  const { write, perCall, mime, ending } = TEXTS[format]
  const span = spanOf(recording.searched, fromMs, toMs)
  const first = recording.at(fromMs).state
  // Only the report shows durations. The other formats are for tools, and keep lab time.
  const clock = clockAfter(first, format === 'html' ? recording.batches(first.atMs, toMs, Infinity) : [])
  const total = span.rpcs.length
  let [part, chars, pieces] = ['', 0, 0]
  const hand = (done: number): void => {
    chars += part.length
    if (chars > MAX_SNAPSHOT_CHARS)
      throw new TextError(`export is too long: more than ${MAX_SNAPSHOT_CHARS} characters; choose a shorter span`)
    onPart({ text: part, done, total })
    part = ''
  }
  for (const piece of write({ writer: `torus-lab ${state.version}`, fromMs, toMs, state, clock, ...span })) {
    part += piece
    pieces++
    if (part.length >= PART_CHARS) hand(Math.min(total, Math.floor(pieces / perCall)))
  }
  hand(total)
  return { mime, ending }
}

/** The calls and events of a span. Throws TextError if it has too many calls. */
function spanOf(blocks: Searched, fromMs: number, toMs: number): Pick<ReportEvidence, 'events' | 'rpcs'> {
  const rpcs: TracedRpc[] = []
  const events: ReportEvidence['events'][number][] = []
  for (const block of blocks) {
    for (const event of block.events())
      if (event.type !== 'rpc' && event.atMs >= fromMs && event.atMs <= toMs) events.push(event)
    const columns = block.calls()
    for (let row = 0; columns !== null && row < columns.rpc.length; row++) {
      const endMs = columns.atMs[row] as number
      if (endMs < fromMs || endMs > toMs) continue
      if (rpcs.length === MAX_EXPORT_CALLS)
        throw new TextError(`span holds too many calls: more than ${MAX_EXPORT_CALLS}; choose a shorter one`)
      rpcs.push(tracedRpcAt(columns, row))
    }
  }
  return { events, rpcs }
}
