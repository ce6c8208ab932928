/** Merges the lists of keys, losses and records that several hosts return. */
import type { KeyHistoryView, KeyRow } from '../../../shared/api/responses'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import type { Id } from '../../../shared/ring/ids'
import { eachPaced } from '../../util/pace'
import type { KeyPage, KeyQuery, LostKey } from '../../host/protocol/operations'

type Page<Row> = { total: number; rows: Row[] }

/** The query to send to each host, so that their responses include the requested page. */
export function fromStart<Query extends { offset: number; limit: number }>(query: Query): Query {
  return { ...query, offset: 0, limit: query.offset + query.limit }
}

/**
 * The keys, up to the end of the page, on which the hosts may disagree: their rows differ, or no node of `current` lists
 * the key, which may therefore have been deleted.
 */
export function disputedKeys(query: KeyQuery, pages: readonly KeyPage[], current: ReadonlySet<Id>): string[] {
  const rows = new Map(mergeKeys(fromStart(query), pages, () => true).rows.map((row) => [row.key, row]))
  const isDisputed = ({ key, size, expiresAt }: KeyRow): boolean => {
    const row = rows.get(key)
    if (row === undefined) return false
    const isOutdated = row.holders.length > 0 && !row.holders.some((holder) => current.has(holder))
    return isOutdated || row.size !== size || row.expiresAt !== expiresAt
  }
  return [...new Set(pages.flatMap((page) => page.rows.filter(isDisputed).map(({ key }) => key)))]
}

/** A host's page with the rows that the keys' merged histories give, and without the keys that no longer exist. */
export function withNewestRows(page: KeyPage, histories: readonly KeyHistoryView[]): KeyPage {
  const byKey = new Map(histories.map((history) => [history.row?.key, history]))
  const rows = page.rows.flatMap((row) => {
    const history = byKey.get(row.key)
    return history?.value === null ? [] : (history?.row ?? row)
  })
  return { ...page, rows, total: page.total - (page.rows.length - rows.length) }
}

/** One page from the responses to `fromStart`, filtered by `counts`. A key held by several hosts is one row. */
export function mergeKeys(query: KeyQuery, pages: readonly KeyPage[], counts: (row: KeyRow) => boolean): KeyPage {
  const rows = new Map<string, KeyRow>()
  for (const row of pages.flatMap((page) => page.rows)) {
    const other = rows.get(row.key)
    rows.set(row.key, other === undefined ? row : { ...row, holders: [...new Set([...other.holders, ...row.holders])] })
  }
  const sorted = [...rows.values()].filter(counts).sort(orderOf(query))
  // Duplicates beyond the pages cannot be detected, so a replicated key is counted at its owner.
  const hasReplicas = query.node === null && [...rows.values()].some(({ holders }) => holders.length > 1)
  const sum = pages.reduce((all, { total, owned = total }) => all + (hasReplicas ? owned : total), 0)
  const total = pages.every((page) => page.rows.length === page.total) ? sorted.length : Math.max(sorted.length, sum)
  if (query.descending) sorted.reverse()
  return { total, rows: sorted.slice(query.offset, query.offset + query.limit) }
}

function orderOf({ sort, live = [] }: KeyQuery): (a: KeyRow, b: KeyRow) => number {
  const byKey = (a: KeyRow, b: KeyRow): number => compare(a.key, b.key)
  if (sort === 'key') return byKey
  if (sort === 'size') return (a, b) => a.size - b.size || byKey(a, b)
  const byId = (a: KeyRow, b: KeyRow): number => compare(a.id, b.id)
  if (sort === 'id') return byId
  // Owner order follows the ring: keys after the last node belong to the first.
  const last = live.at(-1) ?? ''
  const wraps = (row: KeyRow): number => (row.id > last ? 0 : 1)
  return (a, b) => wraps(a) - wraps(b) || byId(a, b)
}

/** Newest first. */
export function mergeLosses(query: { offset: number; limit: number }, pages: readonly Page<LostKey>[]): Page<LostKey> {
  const rows = pages.flatMap((page) => page.rows).sort((a, b) => b.atMs - a.atMs)
  const total = pages.reduce((sum, page) => sum + page.total, 0)
  return { total, rows: rows.slice(query.offset, query.offset + query.limit) }
}

/** The newest record of each key, with all its holders. */
export async function mergeRecords(lists: readonly (readonly SnapshotRecord[])[]): Promise<SnapshotRecord[]> {
  const records = new Map<string, SnapshotRecord>()
  await eachPaced(lists.flat(), (record) => {
    const other = records.get(record.key)
    const newer = other === undefined || isNewer(record.version, other.version) ? record : other
    const holders = [...new Set([...(other?.holders ?? []), ...record.holders])]
    records.set(record.key, { ...newer, holders })
  })
  return [...records.values()].sort((a, b) => compare(a.id, b.id))
}

/** Versions are `wallMs.counter.writer`. */
function isNewer(a: string, b: string): boolean {
  const [aMs = 0, aCount = 0] = a.split('.', 2).map(Number)
  const [bMs = 0, bCount = 0] = b.split('.', 2).map(Number)
  return aMs - bMs > 0 || (aMs === bMs && (aCount > bCount || (aCount === bCount && a > b)))
}

/** The history of one key, merged from the part that each host saw. */
export function mergeHistories(limit: number, parts: readonly KeyHistoryView[]): KeyHistoryView {
  const changes = parts.flatMap((part) => part.changes).sort((a, b) => a.atMs - b.atMs)
  const { fromMs, reason } = parts.reduce((last, part) => (part.fromMs > last.fromMs ? part : last))
  const known = { changes: changes.slice(-limit), fromMs, ...(reason === undefined ? {} : { reason }) }
  const held = parts.filter(({ row }) => row !== null)
  const newest = held.find((part) => !held.some((other) => isNewer(versionOf(other), versionOf(part))))
  if (newest?.row == null) return { row: null, value: null, ...known }
  const holders = [...new Set(held.flatMap(({ row }) => row?.holders ?? []))]
  const copies = held
    .flatMap((part) => replicasOf(part, versionOf(newest)))
    .sort((a, b) => Number(a.stale) - Number(b.stale))
  return { row: { ...newest.row, holders }, value: newest.value, copies, ...known }
}

/** A host lists its newest copy first. */
const versionOf = ({ copies }: KeyHistoryView): string => copies?.[0]?.version ?? ''

/** A host's copies, marked as stale if they are older than the `newest` version on any host. */
function replicasOf({ row, copies = [] }: KeyHistoryView, newest: string): NonNullable<KeyHistoryView['copies']> {
  const expiry = row?.expiresAt == null ? {} : { expiresAt: row.expiresAt }
  return copies.map((copy) => (copy.stale || copy.version === newest ? copy : { ...copy, stale: true, ...expiry }))
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
