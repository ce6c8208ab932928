/** The copies of keys over a stretch of time, as plain data: what a record on disk and a snapshot keep of them. */
import type { Id } from '../../../shared/ids'
import type { KeySpan, SpanRecord } from '../../../shared/recording/key-span'
import { eachPaced } from '../../util/pace'
import { formatVersion } from '../../chord/records/records'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/limits'
import type { StoredRecord } from '../../chord/messages'
import { LabFailure } from '../failure'
import type { HeldKey, KeyHistory } from './key-history'
import { textOf } from './values'
import type { SpanQuery } from '../protocol'

/** What became of the copies in (fromMs, toMs]. `now` are those of the present. */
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
  // Both as they are now: what follows leaves turns to others.
  const changed = history.between(startMs, endMs)
  // Whether a key had expired is judged when somebody asks for a moment.
  const { entries } = isWhole ? await history.at(startMs, 0, now) : { entries: [] }
  if (entries.length > MAX_SNAPSHOT_KEYS)
    throw new LabFailure('invalid', `too many keys for a record: ${entries.length} (limit ${MAX_SNAPSHOT_KEYS})`)
  const copies: [number, number][] = []
  await eachPaced(entries, ({ holders, copies: all }) =>
    holders.forEach((node, i) => copies.push([numbered.node(node), numbered.record(all[i] as StoredRecord)]))
  )
  const changes: KeySpan['changes'] = []
  await eachPaced(changed, ({ atMs, node, before, after }) => {
    const record = numbered.record((after ?? before) as StoredRecord)
    changes.push({ atMs, node: numbered.node(node), record, has: after !== null })
  })
  const { nodes, records } = numbered
  return { ...bounds, nodes, records, held: isWhole ? copies : null, changes }
}

/** Nodes and records as small numbers: a write that many nodes have is there once. */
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

/** Stretches of several hosts as one, up to where all of them know what happened. */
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
    // What comes later is told with the next stretch.
    await eachPaced(changes, ({ atMs, node, record, has }) => {
      if (atMs <= toMs) merged.changes.push({ atMs, node: node + nodeShift, record: record + recordShift, has })
    })
  }
  merged.changes.sort((a, b) => a.atMs - b.atMs)
  merged.toMs = Math.max(merged.fromMs, toMs)
  return merged
}
