/** Takes the snapshot of the live ring or of a recorded moment, and completes it with its warning and checksum. */
import { indentChars } from '../../../shared/formats/json-parts'
import type { Snapshot, SnapshotRecord } from '../../../shared/formats/snapshot'
import type { LabState } from '../../../shared/model/types'
import { failureOf } from '../../host/protocol/failure'
import type { RingRecords } from '../../host/protocol/operations'
import { withSum } from '../../recorder/checksum'
import type { Recording } from '../../recorder/recording'
import { buildSnapshot } from '../../recorder/snapshot'
import { Pacer } from '../../util/pace'
import type { LabContext } from '../lab-context'
import { isUp } from '../ring/ring-plan'
import { type ExportFacts, exportWarning } from './export-warning'
import { type RecordingSource, fitting, recordsAt, ringNow } from './moments'

/** How many events a snapshot includes. */
const SNAPSHOT_EVENTS = 5000

/** A snapshot without its warning and checksum. */
export interface Draft {
  snapshot: Snapshot
  facts: ExportFacts
}

/** The recording that follows a document: the length of its lines, and its compressed size. */
export interface RecordingSize {
  chars: number
  bytes: number
}

const countUnreadFolders = ({ unreadFolders }: LabContext, { nodes }: LabState): number =>
  nodes.filter((node) => !isUp(node) && unreadFolders.has(node.id)).length

/** The live ring, once it is filled. */
export async function draftNow(lab: LabContext): Promise<Draft> {
  const isRefilling = !(await lab.ring.filled())
  const { state, records: all, unread, lost } = await ringNow(lab)
  const records = fitting(all)
  // A snapshot has the records of hung nodes.
  const missing = new Set(lost.flatMap(({ key, cause }) => (cause === 'hung' ? [] : key)))
  const olderKeys = missing.size === 0 ? 0 : records.filter(({ key, deleted }) => !deleted && missing.has(key)).length
  const unreadFolders = countUnreadFolders(lab, state)
  const isAttached = lab.ring.attachment !== undefined
  return {
    snapshot: snapshotOf(lab.model.record, state, records, lab.timers.wall()),
    facts: { state, isRefilling, lostKeys: missing.size - olderKeys, olderKeys, unreadFolders, isAttached, unread }
  }
}

/** The ring at a recorded moment. It can still be shown if its keys are no longer known, or are too many. */
export async function draftAt(lab: LabContext, source: RecordingSource, atMs: number): Promise<Draft> {
  const { recording } = source
  // Each step unpacks blocks, which is slow.
  const pace = new Pacer()
  const { state } = recording.at(atMs)
  await pace.rest()
  const isThisRun = recording === lab.model.record
  const facts: ExportFacts = { state, isRefilling: isThisRun && lab.ring.wasFillingAt(atMs), unreadFolders: 0 }
  const { records, unread } = await recordsAt(source, state.atMs).catch((cause: unknown): RingRecords => {
    facts.keysError = failureOf(cause).message
    return { records: [] }
  })
  facts.unread = unread
  if (isThisRun) facts.unreadFolders = countUnreadFolders(lab, state)
  await pace.rest()
  return { snapshot: snapshotOf(recording, state, records, state.startedAt + state.atMs), facts }
}

function snapshotOf(recording: Recording, state: LabState, records: SnapshotRecord[], wallMs: number): Snapshot {
  const events = recording.excerpt(state.seq + 1, SNAPSHOT_EVENTS)
  return buildSnapshot(state, records, events, new Date(wallMs).toISOString(), `torus-lab ${state.version}`)
}

/** Adds the warning and the checksum. A document is saved on one line before a recording, and indented otherwise. */
export async function completed({ snapshot, facts }: Draft, recording?: RecordingSize): Promise<Snapshot> {
  const warningFor = (fileBytes: number) => exportWarning(facts, { fileBytes, recordingBytes: recording?.bytes ?? 0 })
  // Serializing is slow, so the checksum's pass also measures the document.
  let bytes = 0
  const document = await withSum({ ...snapshot, ...warningFor(0) }, (part) => (bytes += Buffer.byteLength(part)))
  const rest = `,"sum":"${document.sum}"\n`.length + (recording?.chars ?? indentChars(document))
  const final = warningFor(bytes + rest)
  return final.warning === document.warning ? document : withSum({ ...snapshot, ...final })
}
