/** Exports a span of a recording as text: a report or trace to share, or a snapshot to open elsewhere. */
import type { Accepted } from '../../../shared/api/contract'
import { jsonParts, LongText } from '../../../shared/formats/json-parts'
import type { LabState } from '../../../shared/model/types'
import { SNAPSHOT_VERSION, type Snapshot, type SnapshotRecord } from '../../../shared/formats/snapshot'
import { LabFailure } from '../../host/protocol/failure'
import { Pacer, paced } from '../../util/pace'
import type { WrittenPart } from '../../recorder/exports/formats'
import { withSum } from '../../recorder/checksum'
import { keysLineOf } from '../../recorder/key-lines'
import { lineOf, packedParts } from '../../recorder/recording-lines'
import { buildSnapshot } from '../../recorder/snapshot'
import type { LabContext } from '../lab-context'
import { type RecordingSource, recordsAt } from './moments'
import { SNAPSHOT_EVENTS, snapshotNow } from '../commands/snapshot'
import { asTask } from '../tasks'

/** The ring at a moment, both as a snapshot and as the state that windows show. */
export async function documentAt(
  source: RecordingSource,
  atMs: number
): Promise<{ snapshot: Snapshot; state: LabState }> {
  const { recording } = source
  // Each step unpacks blocks, which is slow.
  const pace = new Pacer()
  const { state } = recording.at(atMs)
  await pace.rest()
  // The ring can still be shown if its keys are no longer known, or are too many for a snapshot.
  const keys = await recordsAt(source, state.atMs).catch((): SnapshotRecord[] => [])
  await pace.rest()
  const events = recording.excerpt(state.seq + 1, SNAPSHOT_EVENTS)
  const thenAt = new Date(state.startedAt + state.atMs).toISOString()
  return { snapshot: buildSnapshot(state, keys, events, thenAt, `torus-lab ${state.version}`), state }
}

/** Exports a span of a recording. */
export async function exportSpan(
  lab: LabContext,
  source: RecordingSource,
  { format, fromMs, toMs = Infinity, of }: Accepted<'record.export'>
): Promise<{ name: string; mime: string; text: LongText }> {
  const { recording } = source
  if (toMs < fromMs) throw new LabFailure('invalid', `span ends before it begins: ${toMs} (from ${fromMs})`)
  const { info } = recording
  if (fromMs > info.toMs || toMs < info.fromMs) {
    const reach = `${Math.floor(info.fromMs)} to ${Math.ceil(info.toMs)} ms`
    const requested = toMs === Infinity ? `${fromMs} ms and later` : `${fromMs} to ${toMs} ms`
    throw new LabFailure('not-found', `span not in the recording: ${requested} (it covers ${reach})`)
  }
  if (format === 'snapshot') {
    const isNow = of === undefined && toMs >= info.toMs
    const hasKeys = of === undefined || (await lab.recordings.opened(of)?.keys()) != null
    const snapshot = isNow ? await snapshotNow(lab) : (await documentAt(source, toMs)).snapshot
    const document: Snapshot = { ...snapshot, version: SNAPSHOT_VERSION }
    // Read before the task starts, so that the task does not appear in the exported recording.
    const spans = hasKeys ? await source.keys.spans(fromMs, toMs) : []
    const blocks = await recording.packed(fromMs, toMs)
    const lines = [...spans.map((one) => () => keysLineOf(one)), ...blocks.map((one) => async () => [lineOf(one)])]
    const parts = await asTask(lab, 'Export with the recording', async (onProgress, stop) => {
      const written: string[] = []
      for await (const part of paced(jsonParts(await withSum(document)))) written.push(part)
      let done = 0
      for await (const line of paced(lines)) {
        if (stop.aborted) break
        written.push('\n', ...(await line()))
        onProgress(++done, lines.length)
      }
      return [...written, '\n']
    })
    return { name: 'ring.json', mime: 'application/json', text: new LongText(parts) }
  }
  const bounds = { fromMs: Math.max(fromMs, info.fromMs), toMs: Math.min(toMs, info.toMs) }
  const blocks = (await recording.packed(bounds.fromMs, bounds.toMs)).map(packedParts)
  return asTask(lab, `Export ${NAMES[format]}`, async (onProgress, stop) => {
    const parts: string[] = []
    const onPart = (part: WrittenPart): void => {
      parts.push(part.text)
      onProgress(part.done, part.total)
    }
    const { mime, ending } = await lab.reader.read('span', { format, blocks, ...bounds }, { onPart, stop })
    return { name: `ring.${ending}`, mime, text: new LongText(parts) }
  })
}

const NAMES = { shiviz: 'for ShiViz', otlp: 'as OTLP', csv: 'as CSV', html: 'as a page' } as const
