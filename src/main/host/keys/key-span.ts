/** The replicas of all keys over a span of time, as plain data for recordings and snapshots. */
import type { Id } from '../../../shared/ring/ids'
import type { KeySpan, SpanRecord } from '../../../shared/recording/key-span'
import { eachPaced } from '../../util/pace'
import { formatVersion } from '../../chord/records/records'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/ring/limits'
import type { StoredRecord } from '../../chord/messages'
import { LabFailure } from '../protocol/failure'
import type { HeldKey, KeyHistory } from './key-history'
import { textOf } from './values'
import type { Write } from './write'
import type { SpanQuery } from '../protocol/operations'

/** The replica changes in (fromMs, toMs]. `now` returns the current replicas. */
export async function keySpanOf(
  history: KeyHistory,
  { fromMs, toMs, held }: SpanQuery,
  now: () => Iterable<HeldKey>,
  nowMs: number
): Promise<KeySpan> {
  const endMs = Math.min(toMs ?? nowMs, nowMs)
  const startMs = Math.min(Math.max(fromMs ?? nowMs, history.fromMs), nowMs)
  const numbered = new Numbered()
  const isWhole = held || fromMs === undefined || history.fromMs > fromMs
  const reason = startMs === history.fromMs && history.reason !== null ? { reason: history.reason } : {}
  const bounds = { fromMs: startMs, toMs: Math.max(startMs, endMs), ...reason }
  // Capture the changes and the replicas in the same tick: the work below yields to the event loop.
  const changed = history.between(startMs, endMs)
  // Expiry is evaluated later, when a specific time is queried.
  const { entries: every } = isWhole ? await history.at(startMs, 0, now) : { entries: [] }
  // As in a snapshot, tombstones alone must not make the keys too many.
  const hasValue = ({ replicas }: HeldKey): boolean => replicas.some(({ deleted }) => !deleted)
  const entries = every.length > MAX_SNAPSHOT_KEYS ? every.filter(hasValue) : every
  if (entries.length > MAX_SNAPSHOT_KEYS)
    throw new LabFailure('invalid', `too many keys for a recording: ${entries.length} (limit ${MAX_SNAPSHOT_KEYS})`)
  const replicas: [number, number][] = []
  await eachPaced(entries, ({ holders, replicas: all }) =>
    holders.forEach((node, i) => replicas.push([numbered.node(node), numbered.record(all[i] as StoredRecord)]))
  )
  const changes: KeySpan['changes'] = []
  await eachPaced(changed, ({ atMs, node, before, after }) => {
    const record = numbered.record(((after ?? before) as Write).record)
    changes.push({ atMs, node: numbered.node(node), record, has: after !== null })
  })
  const { nodes, records } = numbered
  return { ...bounds, nodes, records, held: isWhole ? replicas : null, changes }
}

/** Interns nodes and records as small numbers, so that a replicated write is stored once. */
class Numbered {
  readonly nodes: Id[] = []
  readonly records: SpanRecord[] = []
  readonly #nodeNumbers = new Map<Id, number>()
  readonly #recordNumbers = new Map<string, number>()

  node(id: Id): number {
    const known = this.#nodeNumbers.get(id)
    if (known !== undefined) return known
    this.#nodeNumbers.set(id, this.nodes.length)
    return this.nodes.push(id) - 1
  }

  record(record: StoredRecord): number {
    const { key, keyId: id, value, expiresAtMs, deleted } = record
    const version = formatVersion(record.version)
    const name = `${version} ${key}`
    const known = this.#recordNumbers.get(name)
    if (known !== undefined) return known
    this.#recordNumbers.set(name, this.records.length)
    const { encoding, data } = textOf(value)
    const expiresAt = expiresAtMs === 0 ? null : expiresAtMs
    return this.records.push({ key, id, encoding, value: data, version, expiresAt, deleted }) - 1
  }
}

/** Merges the spans of several hosts, up to the time that all of them cover. */
export async function mergeSpans(parts: readonly KeySpan[]): Promise<KeySpan> {
  const toMs = Math.min(...parts.map((part) => part.toMs))
  const merged: KeySpan = { fromMs: 0, toMs, nodes: [], records: [], held: null, changes: [] }
  for (const { fromMs, reason, nodes, records, held, changes } of parts) {
    const [nodeShift, recordShift] = [merged.nodes.length, merged.records.length]
    if (reason !== undefined && fromMs > merged.fromMs) merged.reason = reason
    merged.fromMs = Math.max(merged.fromMs, fromMs)
    merged.nodes.push(...nodes)
    await eachPaced(records, (record) => merged.records.push(record))
    if (held !== null) merged.held ??= []
    await eachPaced(held ?? [], ([node, record]) => merged.held?.push([node + nodeShift, record + recordShift]))
    // Later changes go into the next span.
    await eachPaced(changes, ({ atMs, node, record, has }) => {
      if (atMs <= toMs) merged.changes.push({ atMs, node: node + nodeShift, record: record + recordShift, has })
    })
  }
  merged.changes.sort((a, b) => a.atMs - b.atMs)
  merged.toMs = Math.max(merged.fromMs, toMs)
  return merged
}
