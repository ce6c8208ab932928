/** Exports a span of a recording as text: a report or trace to share, or a snapshot to open elsewhere. */
import type { Accepted, Responses } from '../../../shared/api/contract'
import { jsonParts, LongText } from '../../../shared/formats/json-parts'
import { SNAPSHOT_VERSION } from '../../../shared/formats/snapshot'
import { LabFailure } from '../../host/protocol/failure'
import { paced } from '../../util/pace'
import type { WrittenPart } from '../../recorder/exports/formats'
import { keysLineOf } from '../../recorder/key-lines'
import { lineOf, packedBytesOf, packedParts } from '../../recorder/recording-lines'
import type { LabContext } from '../lab-context'
import { completed, draftAt, draftNow } from './documents'
import type { RecordingSource } from './moments'

type ExportedSpan = Omit<Responses['record.export'], 'text'> & { text: LongText }

/** Exports a span of a recording. */
export async function exportSpan(
  lab: LabContext,
  source: RecordingSource,
  { format, fromMs, toMs = Infinity, of, receipt }: Accepted<'record.export'>
): Promise<ExportedSpan> {
  const { recording } = source
  if (toMs < fromMs) throw new LabFailure('invalid', `span ends before it begins: ${toMs} (from ${fromMs})`)
  const { info } = recording
  if (fromMs > info.toMs || toMs < info.fromMs) {
    const reach = `${Math.floor(info.fromMs)} to ${Math.ceil(info.toMs)} ms`
    const requested = toMs === Infinity ? `${fromMs} ms and later` : `${fromMs} to ${toMs} ms`
    throw new LabFailure('not-found', `span not in the recording: ${requested} (it covers ${reach})`)
  }
  if (format === 'snapshot') return exportSnapshot(lab, source, { fromMs, toMs, of, receipt })
  const bounds = { fromMs: Math.max(fromMs, info.fromMs), toMs: Math.min(toMs, info.toMs) }
  const blocks = (await recording.packed(bounds.fromMs, bounds.toMs)).map(packedParts)
  return lab.tasks.runExport(`Export ${NAMES[format]}`, async (onProgress, stop) => {
    const parts: string[] = []
    const onPart = (part: WrittenPart): void => {
      parts.push(part.text)
      onProgress(part.done, part.total)
    }
    const { mime, ending } = await lab.reader.read('span', { format, blocks, ...bounds }, { onPart, stop })
    return { name: `ring.${ending}`, mime, text: new LongText(parts) }
  })
}

/** The ring at the end of a span, followed by the span's recording. */
async function exportSnapshot(
  lab: LabContext,
  source: RecordingSource,
  { fromMs, toMs, of, receipt }: Omit<Accepted<'record.export'>, 'format'> & { toMs: number }
): Promise<ExportedSpan> {
  const { recording } = source
  const isNow = of === undefined && toMs >= recording.info.toMs
  if (isNow && receipt !== undefined) await lab.unsavedWork.awaitWrite(receipt)
  const hasKeys = of === undefined || (await lab.recordings.opened(of)?.keys()) != null
  const { snapshot, facts } = isNow ? await draftNow(lab) : await draftAt(lab, source, toMs)
  // The export may have waited for a refill, and the recording must reach the document.
  const endMs = isNow ? Infinity : toMs
  // Read before the task starts, so that the task does not appear in the exported recording.
  const spans = hasKeys ? await source.keys.spans(fromMs, endMs) : []
  const blocks = await recording.packed(fromMs, endMs)
  const lines = [...spans.map((one) => () => keysLineOf(one)), ...blocks.map((one) => async () => [lineOf(one)])]
  return lab.tasks.runExport('Export with the recording', async (onProgress, stop) => {
    const recorded: string[] = []
    let done = 0
    for await (const line of paced(lines)) {
      if (stop.aborted) break
      recorded.push('\n', ...(await line()))
      onProgress(++done, lines.length)
    }
    const chars = recorded.reduce((sum, { length }) => sum + length, 0)
    const draft = { snapshot: { ...snapshot, version: SNAPSHOT_VERSION } as const, facts }
    const document = await completed(draft, { chars, bytes: packedBytesOf(chars) })
    const written: string[] = []
    for await (const part of paced(jsonParts(document))) written.push(part)
    const { warning, warningCodes } = document
    const text = new LongText([...written, ...recorded, '\n'])
    return {
      name: 'ring.json',
      mime: 'application/json',
      text,
      ...(warning === undefined ? {} : { warning, warningCodes })
    }
  })
}

const NAMES = { shiviz: 'for ShiViz', otlp: 'as OTLP', csv: 'as CSV', html: 'as a page' } as const
