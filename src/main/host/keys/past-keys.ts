/** Queries on the keys at a past time, for the live ring and for opened recordings. */
import type { KeyHistoryView, KeyRow, ValueView } from '../../../shared/api/responses'
import type { KeySpan } from '../../../shared/recording/key-span'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { eachPaced, sortPaced } from '../../util/pace'
import { compareVersions, formatVersion } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import { LabFailure } from '../protocol/failure'
import type { HeldKey, KeyHistory, ThenKeys } from './key-history'
import { type KeyEntry, rowOf } from './key-lists'
import { keySpanOf } from './key-span'
import type { KeyQuery, PastTime, SpanQuery } from '../protocol/operations'
import { textOf } from './values'

export class PastKeys {
  readonly #history: KeyHistory
  readonly #now: (only?: string) => Iterable<HeldKey>

  /** `now` returns a stable snapshot of the replicas after the last change in `history`, of one key if asked. */
  constructor(history: KeyHistory, now: (only?: string) => Iterable<HeldKey>) {
    this.#history = history
    this.#now = now
  }

  /** The keys at that time. Rejects with LabFailure if the history no longer reaches back that far. */
  async #at({ atMs, wallMs }: PastTime, arc?: KeyQuery['within']): Promise<ThenKeys> {
    this.#checkKnown(atMs)
    return this.#history.at(atMs, wallMs, this.#now, arc)
  }

  #checkKnown(atMs: number): void {
    const { fromMs, reason } = this.#history
    if (atMs < fromMs) throw notKnown(atMs, `from ${Math.ceil(fromMs)} ms on`, reason)
  }

  async page(query: KeyQuery, past: PastTime): Promise<{ total: number; rows: KeyRow[] }> {
    return (await this.#at(past, query.within)).lists.page(query, past.live)
  }

  /** All records at that time, including tombstones, sorted by id. */
  async records(past: PastTime): Promise<SnapshotRecord[]> {
    return recordsOf((await this.#at(past)).entries)
  }

  /** The replica changes in a span of time. `nowMs` is the current time. */
  span(query: SpanQuery, nowMs: number): Promise<KeySpan> {
    return keySpanOf(this.#history, query, this.#now, nowMs)
  }

  /** One key, and the last `limit` changes to its replicas up to that time. */
  async historyOf(key: string, past: PastTime, limit: number): Promise<KeyHistoryView> {
    const history = this.#history
    this.#checkKnown(past.atMs)
    const entry = await history.keyAt(key, past.atMs, past.wallMs, this.#now(key))
    const changes = history.historyOf(key, past.atMs, limit)
    const { fromMs, reason } = history
    const known = { changes, fromMs, ...(reason === null ? {} : { reason }) }
    if (entry === undefined) return { row: null, value: null, ...known }
    const { record, live } = entry
    const row = rowOf(entry, past.live)
    return { row, value: live ? viewOfValue(record) : null, copies: replicasOf(entry), ...known }
  }
}

/** The error for a time at which the keys are unknown. `known` describes the times that are covered. */
export function notKnown(atMs: number, known: string, reason: string | null): LabFailure {
  const why = reason === null ? '' : `; ${reason}`
  return new LabFailure('not-found', `keys are unknown at this time: ${Math.round(atMs)} ms (known ${known}${why})`)
}

function replicasOf({ holders, replicas, record }: KeyEntry): KeyHistoryView['copies'] {
  const all = holders.map((node, i) => {
    const { version, deleted, expiresAtMs } = replicas[i] as StoredRecord
    const stale = compareVersions(version, record.version) < 0
    return {
      node,
      version: formatVersion(version),
      deleted,
      stale,
      ...(stale && expiresAtMs !== 0 && { expiresAt: expiresAtMs })
    }
  })
  return all.sort((a, b) => Number(a.stale) - Number(b.stale))
}

function viewOfValue({ value, expiresAtMs }: StoredRecord): ValueView {
  return { ...textOf(value), size: value.length, expiresAt: expiresAtMs === 0 ? null : expiresAtMs }
}

async function recordsOf(entries: readonly KeyEntry[]): Promise<SnapshotRecord[]> {
  const records: SnapshotRecord[] = []
  await eachPaced(entries, ({ key, keyId, record, holders }) => {
    const { encoding, data } = textOf(record.value)
    const { deleted, expiresAtMs } = record
    const expiresAt = expiresAtMs === 0 ? null : expiresAtMs
    const version = formatVersion(record.version)
    records.push({ key, id: keyId, encoding, value: data, version, expiresAt, deleted, holders })
  })
  return sortPaced(records, (a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0))
}
