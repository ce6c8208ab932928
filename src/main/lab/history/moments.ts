/** Records as commands name them, the living one and those that were opened, with their moments and the keys of then. */
import type { KeyHistoryView, KeyRow } from '../../../shared/api/responses'
import type { KeySpan } from '../../../shared/recording/key-span'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/limits'
import { LIVE_STATES, type NodeView } from '../../../shared/model'
import type { Moment } from '../../../shared/recording/types'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { LabFailure } from '../../host/failure'
import type { RecordedKeys } from '../../host/keys/recorded-keys'
import type { KeyQuery, PastTime } from '../../host/protocol'
import type { Recording } from '../../recorder/recording'
import type { LabContext } from '../lab-context'
import type { StoppedRing } from '../ring-plan'

/** A record that commands may ask. */
export interface RecordSource {
  record: Recording
  /** Lab time of its last moment, ms. */
  nowMs: number
  keys: {
    page(query: Omit<KeyQuery, 'past'>, past: PastTime): Promise<{ total: number; rows: KeyRow[] }>
    lifeOf(key: string, past: PastTime, limit: number): Promise<KeyHistoryView>
    /** Every record of then, tombstones included. */
    records(past: PastTime): Promise<SnapshotRecord[]>
    /** Who held which copy from one moment to another, each part with the copies at its start. */
    stretches(fromMs: number, toMs: number): Promise<KeySpan[]>
  }
}

/** The living record, or the one that was opened as `of`. Throws LabFailure where there is none. */
export function sourceOf(lab: LabContext, of: string | undefined): RecordSource {
  const { model } = lab
  if (of === undefined) {
    return {
      record: model.record,
      nowMs: model.atMs(),
      keys: {
        page: (query, past) => lab.host.call('keys', { ...query, past }),
        lifeOf: (key, past, limit) => lab.host.call('keyHistory', { key, past, limit }),
        records: async (past) => (await lab.host.call('records', { past })).records,
        stretches: async (fromMs, toMs) => [
          await lab.host.call('keyStretch', { fromMs, toMs: finite(toMs), held: true })
        ]
      }
    }
  }
  const opened = lab.recordings.opened(of)
  if (opened === undefined) throw new LabFailure('not-found', `record is not open: ${of}`)
  const { record, keys } = opened
  const known = async (): Promise<RecordedKeys> => {
    const found = await keys()
    if (found === null) throw new LabFailure('not-found', `record holds no keys: ${of}`)
    return found
  }
  return {
    record,
    nowMs: record.info.toMs,
    keys: {
      page: async (query, past) => (await known()).at(past.atMs).page(query, past),
      lifeOf: async (key, past, limit) => (await known()).at(past.atMs).lifeOf(key, past, limit),
      records: async (past) => (await known()).at(past.atMs).records(past),
      stretches: async (fromMs, toMs) => (await known()).spans(fromMs, toMs)
    }
  }
}

/** Infinity is no number of JSON, which some hosts are asked in. */
const finite = (ms: number): number | undefined => (ms === Infinity ? undefined : ms)

/** The lab as it was at a lab time. Throws LabFailure for one that the record does not reach, and says what there is. */
export function momentAt({ record, nowMs }: Pick<RecordSource, 'record' | 'nowMs'>, atMs: number): Moment {
  const { fromMs, toMs } = record.info
  if (atMs < Math.floor(fromMs) || atMs > Math.ceil(nowMs)) {
    const reach = `${Math.floor(fromMs)} to ${Math.ceil(toMs)} ms`
    throw new LabFailure('not-found', `moment not in the record: ${Math.round(atMs)} ms (it has ${reach})`)
  }
  return record.at(atMs)
}

/** A lab time with the nodes of then, for questions about the keys of then. Throws LabFailure as `momentAt` does. */
export function pastOf(source: RecordSource, atMs: number): { past: PastTime; nodes: ReadonlyMap<string, NodeView> } {
  const { state } = momentAt(source, atMs)
  const live = state.nodes.filter((node) => LIVE_STATES.includes(node.state)).map((node) => node.id)
  const nodes = new Map(state.nodes.map((node) => [node.id, node]))
  return { past: { atMs, wallMs: state.startedAt + atMs, live: live.sort() }, nodes }
}

/** The living ring: its state, and every record of that moment, which may take a while to come. */
export async function ringNow(lab: LabContext): Promise<StoppedRing> {
  // When it answers, all that happened until then has been told.
  const { atMs } = await lab.host.call('sync', {})
  const state = lab.model.state()
  const { records } = await lab.host.call('records', { past: { atMs, wallMs: state.startedAt + atMs, live: [] } })
  return { state, records }
}

/** Every record that a node held at a lab time. Throws LabFailure when there are more than a snapshot takes. */
export async function recordsAt(source: RecordSource, atMs: number): Promise<SnapshotRecord[]> {
  const { past } = pastOf(source, atMs)
  // There may have been no host to know of keys.
  const records = past.live.length === 0 ? [] : await source.keys.records(past)
  if (records.length > MAX_SNAPSHOT_KEYS)
    throw new LabFailure('invalid', `too many keys: ${records.length} (limit ${MAX_SNAPSHOT_KEYS})`)
  return records
}
