/** Resolves the recording that a command names, live or opened, and reads its state and keys at a past moment. */
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import type { KeyHistoryView, KeyRow } from '../../../shared/api/responses'
import type { KeySpan } from '../../../shared/recording/key-span'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/ring/limits'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import type { Moment } from '../../../shared/recording/types'
import { LabFailure } from '../../host/protocol/failure'
import type { RecordedKeys } from '../../host/keys/recorded-keys'
import type { KeyQuery, PastTime, RingRecords } from '../../host/protocol/operations'
import type { Recording } from '../../recorder/recording'
import type { HostCalls } from '../host-client'
import { isUp, type StoppedRing } from '../ring/ring-plan'
import type { LabModel } from '../state/model'
import type { Recordings } from './recordings'

/** The parts of a lab that know its past. */
interface LabHistory {
  readonly model: LabModel
  readonly host: HostCalls
  readonly recordings: Recordings
}

/** A recording that commands can query. */
export interface RecordingSource {
  recording: Recording
  /** Lab time of its last moment. */
  nowMs: number
  keys: {
    page(query: Omit<KeyQuery, 'past'>, past: PastTime): Promise<{ total: number; rows: KeyRow[] }>
    historyOf(key: string, past: PastTime, limit: number): Promise<KeyHistoryView>
    /** Every record at that time, including tombstones. */
    records(past: PastTime): Promise<RingRecords>
    /** Which node held which replica between two moments. Each span includes the replicas at its start. */
    spans(fromMs: number, toMs: number): Promise<KeySpan[]>
  }
}

/** The live recording, or the one opened as `of`. Throws LabFailure if there is none. */
export function sourceOf(lab: LabHistory, of: string | undefined): RecordingSource {
  const { model } = lab
  if (of === undefined) {
    return {
      recording: model.record,
      nowMs: model.atMs(),
      keys: {
        page: (query, past) => lab.host.call('keys', { ...query, past }),
        historyOf: (key, past, limit) => lab.host.call('keyHistory', { key, past, limit }),
        records: (past) => lab.host.call('records', { past }),
        spans: async (fromMs, toMs) => [await lab.host.call('keyStretch', { fromMs, toMs: finite(toMs), held: true })]
      }
    }
  }
  const opened = lab.recordings.opened(of)
  if (opened === undefined) throw new LabFailure('not-found', `recording is not open: ${of}`)
  const { recording, keys } = opened
  const known = async (): Promise<RecordedKeys> => {
    const found = await keys()
    if (found === null) throw new LabFailure('not-found', `recording holds no keys: ${of}`)
    return found
  }
  return {
    recording,
    nowMs: recording.info.toMs,
    keys: {
      page: async (query, past) => (await known()).at(past.atMs).page(query, past),
      historyOf: async (key, past, limit) => (await known()).at(past.atMs).historyOf(key, past, limit),
      records: async (past) => ({ records: await (await known()).at(past.atMs).records(past) }),
      spans: async (fromMs, toMs) => (await known()).spans(fromMs, toMs)
    }
  }
}

/** Some hosts are called in JSON, which has no Infinity. */
const finite = (ms: number): number | undefined => (ms === Infinity ? undefined : ms)

/** The lab's state at a lab time. Outside the recording, throws a LabFailure that names the available range. */
export function momentAt({ recording, nowMs }: Pick<RecordingSource, 'recording' | 'nowMs'>, atMs: number): Moment {
  const { fromMs, toMs } = recording.info
  if (atMs < Math.floor(fromMs) || atMs > Math.ceil(nowMs)) {
    const reach = `${Math.floor(fromMs)} to ${Math.ceil(toMs)} ms`
    throw new LabFailure('not-found', `moment not in the recording: ${atMs} ms (it covers ${reach})`)
  }
  return recording.at(atMs)
}

/** A past time and the nodes at that time, for queries about past keys. Throws LabFailure like `momentAt`. */
export function pastOf(
  source: RecordingSource,
  atMs: number
): { past: PastTime; nodes: ReadonlyMap<string, NodeView> } {
  const { state } = momentAt(source, atMs)
  const live = state.nodes.filter((node) => LIVE_STATES.includes(node.state)).map((node) => node.id)
  const nodes = new Map(state.nodes.map((node) => [node.id, node]))
  return { past: { atMs, wallMs: state.startedAt + atMs, live: live.sort() }, nodes }
}

/** A key at a lab time, with its last `limit` changes in the ring of that time. Throws LabFailure like `momentAt`. */
export async function keyHistoryAt(
  source: RecordingSource,
  key: string,
  atMs: number,
  limit: number
): Promise<KeyHistoryView> {
  const history = await source.keys.historyOf(key, pastOf(source, atMs).past, limit)
  const startMs = source.recording.at(atMs).state.ring.atMs
  // The earlier ring may drop its copies at the very time at which this one begins.
  const areEarlier = history.changes.map((one) => one.atMs < startMs || (one.atMs === startMs && one.did === 'dropped'))
  const first = areEarlier.lastIndexOf(true) + 1
  if (first === 0) return history
  const { reason: _reason, changes, ...current } = history
  return { ...current, changes: changes.slice(first), fromMs: startMs }
}

/** The live ring's state and all its records at the same moment. Fetching the records may be slow. */
export async function ringNow(lab: LabHistory): Promise<StoppedRing & RingRecords> {
  // Once `sync` returns, the host has reported every earlier event.
  const { atMs } = await lab.host.call('sync', {})
  const state = lab.model.state()
  const { keyDigest } = lab.host
  const [{ rows: lost }, read] = await Promise.all([
    lab.model.losses.keys === 0 ? { rows: [] } : lab.host.call('losses', { offset: 0, limit: Number.MAX_SAFE_INTEGER }),
    lab.host.call('records', { past: { atMs, wallMs: state.startedAt + atMs, live: [] } })
  ])
  return { state, ...read, keyDigest, lost }
}

/** Every record that a node held at a lab time. Throws LabFailure if there are too many for a snapshot. */
export async function recordsAt(source: RecordingSource, atMs: number): Promise<RingRecords> {
  const { past, nodes } = pastOf(source, atMs)
  // If no node was up, there may have been no host to track keys.
  const read = [...nodes.values()].some(isUp) ? await source.keys.records(past) : { records: [] }
  return { ...read, records: fitting(read.records) }
}

/** The records without their tombstones, if they are too many for a snapshot. Throws LabFailure if they still are. */
export function fitting(records: SnapshotRecord[]): SnapshotRecord[] {
  const fewer = records.length > MAX_SNAPSHOT_KEYS ? records.filter(({ deleted }) => !deleted) : records
  if (fewer.length > MAX_SNAPSHOT_KEYS)
    throw new LabFailure('invalid', `too many keys for a snapshot: ${fewer.length} (limit ${MAX_SNAPSHOT_KEYS})`)
  return fewer
}
