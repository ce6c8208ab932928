/** What happened to a key between the last time that it was right and a read that was wrong. */
import type { Id } from '../../../shared/ring/ids'
import { type ClientRequest, type Evidence, lastOf } from '../judge/evidence'
import { changeBefore, endOf, servedBy, valueOf } from '../judge/requests'
import { ago, fate } from './finding'

/** The crashes of one step of a level are commands of their own, so their times differ slightly. */
const SIMULTANEOUS_MS = 10

/** A join, leave or crash gave the key another owner. */
export interface OwnerChange {
  readonly atMs: number
  readonly from: Id
  readonly to: Id
  readonly isJoin: boolean
  /** The nodes between the two that ended together with `from`. */
  readonly skipped: readonly Id[]
}

export interface KeyHistory {
  /** The last write or delete, or a later read that the owner answered accordingly. */
  readonly lastRight: ClientRequest
  /** The changes since then, in order. */
  readonly changes: readonly OwnerChange[]
  /** Whether the last write followed a delete of the key. */
  readonly isRewritten: boolean
}

/** `change` is the last write or delete of the key before `read`. */
export function historyOf(evidence: Evidence, read: ClientRequest, change: ClientRequest): KeyHistory {
  const expected = change.type === 'write' ? valueOf(change) : null
  const isRight = (one: ClientRequest): boolean =>
    one.type === 'read' &&
    one.key === read.key &&
    one.call.startedMs >= endOf(change) &&
    endOf(one) <= read.call.startedMs &&
    valueOf(one) === expected &&
    servedBy(one)?.node === one.owner
  const lastRight = lastOf(evidence.requests, isRight) ?? change
  return {
    lastRight,
    changes: ownerChanges(evidence, lastRight, endOf(read)),
    isRewritten: change.type === 'write' && changeBefore(evidence, change)?.type === 'delete'
  }
}

/** The lab times between which the key went wrong. */
export const periodOf = ({ lastRight }: KeyHistory, read: ClientRequest): [number, number] => [
  lastRight.call.startedMs,
  endOf(read)
]

function ownerChanges(evidence: Evidence, since: ClientRequest, untilMs: number): OwnerChange[] {
  const lifetimes = [...evidence.ring.nodes.values()].map(({ id, startedAtMs, sinceMs }) => {
    return { id, startMs: startedAtMs, endMs: evidence.isLive(id) ? Infinity : sinceMs }
  })
  const times = lifetimes
    .flatMap(({ startMs, endMs }) => [startMs, endMs])
    .filter((ms) => ms > endOf(since) && ms <= untilMs)
  const changes: OwnerChange[] = []
  for (const atMs of times.sort((a, b) => a - b)) {
    const live = lifetimes.filter(({ startMs, endMs }) => startMs <= atMs && atMs < endMs).map(({ id }) => id)
    const [from, to] = [changes.at(-1)?.to ?? since.owner, evidence.ownerOf(since.id, live.sort())]
    if (from === to || live.length === 0) continue
    const [isJoin, last] = [live.includes(from), changes.at(-1)]
    if (!isJoin && last?.isJoin === false && atMs - last.atMs < SIMULTANEOUS_MS)
      changes.splice(-1, 1, { ...last, to, skipped: [...last.skipped, from] })
    else changes.push({ atMs, from, to, isJoin, skipped: [] })
  }
  return changes
}

/** "It was last read correctly at a000. Then a000 crashed 3 rounds ago, and d000 became its owner." */
export function historyText(evidence: Evidence, { lastRight, changes }: KeyHistory): string {
  const read = valueOf(lastRight) === null ? 'last read as absent' : 'last read correctly'
  const verb = { write: 'written', delete: 'deleted' }[lastRight.type] ?? read
  const accounts = changes.map(({ atMs, from, to, isJoin, skipped }) =>
    isJoin
      ? `Then ${to} joined ${ago(evidence, atMs)}, and became its owner.`
      : `Then ${[from, ...skipped].join(' and ')} ${fate(evidence, from)}, and ${to} became its owner.`
  )
  return [`It was ${verb} at ${lastRight.owner}.`, ...accounts].join(' ')
}
