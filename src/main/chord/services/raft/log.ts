/** The Raft log: a snapshot (`base`) of the compacted prefix, followed by entries. Immutable. */
import type { NodeRef } from '../../../../shared/model/types'
import { applied, type Registry, type RegistryEntry } from './state-machine'

/** A member, identified by its `cell`, so a wiped disk makes a new member. A learner gets the log but has no vote. */
export interface RaftMember extends NodeRef {
  readonly cell: string
  readonly isLearner: boolean
}

export type Content =
  /** `begin` is a new leader's no-op entry. Committing it commits all earlier entries. */
  { readonly kind: 'begin' } | { readonly kind: 'members'; readonly members: readonly RaftMember[] } | RegistryEntry

export interface Entry {
  readonly term: number
  readonly content: Content
  /** The id of the client request, for deduplication; empty if there was no request or it had no id. */
  readonly operation: string
}

/** A snapshot retains the request ids of this many entries. */
const REMEMBERED = 512

/** A snapshot of all entries up to `index`. */
export interface Base {
  readonly index: number
  readonly term: number
  readonly members: readonly RaftMember[]
  readonly registry: Registry
  /** The request ids of the snapshot's last entries, one each, because a message may be duplicated or delayed. */
  readonly operations: readonly string[]
}

export interface Log {
  readonly base: Base
  /** The entries after the snapshot. */
  readonly entries: readonly Entry[]
}

export const EMPTY_LOG: Log = { base: { index: 0, term: 0, members: [], registry: [], operations: [] }, entries: [] }

export function lastIndex({ base, entries }: Log): number {
  return base.index + entries.length
}

export function entryAt({ base, entries }: Log, index: number): Entry | undefined {
  return entries[index - base.index - 1]
}

/** Null if the entry is missing or has been compacted. */
export function termAt(log: Log, index: number): number | null {
  return index === log.base.index ? log.base.term : (entryAt(log, index)?.term ?? null)
}

export function lastTerm(log: Log): number {
  return log.entries.at(-1)?.term ?? log.base.term
}

/** The index of the last membership change; 0 if it is in the snapshot. */
export function changedAt({ base, entries }: Log): number {
  for (let i = entries.length - 1; i >= 0; i--) if (entries[i]?.content.kind === 'members') return base.index + i + 1
  return 0
}

/** The latest configuration in the log, committed or not. */
export function membersOf(log: Log): readonly RaftMember[] {
  const content = entryAt(log, changedAt(log))?.content
  return content?.kind === 'members' ? content.members : log.base.members
}

/**
 * The index of a request's entry; 0 if there is none, and null if its id may have been compacted away. The caller knows
 * that the entries up to `since` belong to other requests.
 */
export function fulfilledAt({ base, entries }: Log, operation: string, since: number): number | null {
  if (operation === '') return 0
  const at = entries.findIndex((one) => one.operation === operation)
  if (at >= 0) return base.index + at + 1
  const forgotten = base.index - base.operations.length
  const before = base.operations.indexOf(operation)
  if (before >= 0) return forgotten + before + 1
  return since < forgotten ? null : 0
}

/** The approximate size of a value in a message, in bytes. */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string') return 2 + value.length
  if (typeof value !== 'object' || value === null) return 4
  return Object.values(value).reduce((sum: number, one) => sum + sizeOf(one), 2)
}

/** The longest prefix of `values` within `maxBytes`, but at least one value. */
export function fitting<T>(values: readonly T[], maxBytes: number): readonly T[] {
  let bytes = 0
  const end = values.findIndex((one, i) => (bytes += sizeOf(one)) > maxBytes && i > 0)
  return end < 0 ? values : values.slice(0, end)
}

export function append(log: Log, entry: Entry): Log {
  return { ...log, entries: [...log.entries, entry] }
}

/**
 * Merges `entries` into the log after index `previous`, which it must have. Only a conflicting entry truncates the log,
 * because a delayed request may carry fewer entries than the log already has.
 */
export function merge(log: Log, previous: number, entries: readonly Entry[]): Log {
  const firstNew = entries.findIndex(({ term }, i) => {
    const index = previous + i + 1
    return index > log.base.index && termAt(log, index) !== term
  })
  if (firstNew < 0) return log
  return {
    ...log,
    entries: [...log.entries.slice(0, previous + firstNew - log.base.index), ...entries.slice(firstNew)]
  }
}

/** The snapshot at a committed index. */
export function baseAt(log: Log, index: number): Base {
  const { base } = log
  const entries = log.entries.slice(0, index - base.index)
  return {
    index,
    term: termAt(log, index) ?? base.term,
    members: membersOf({ base, entries }),
    registry: entries.reduce(
      (registry, { content }, i) => applied(registry, content, base.index + i + 1),
      base.registry
    ),
    operations: [...base.operations, ...entries.map(({ operation }) => operation)].slice(-REMEMBERED)
  }
}

/** Restores a saved log, including one from an older release whose entries had no request ids. */
export function restoreLog({ base, entries }: Log): Log {
  const unnamed = { operation: '' }
  return { base: { ...EMPTY_LOG.base, ...base }, entries: entries.map((one) => ({ ...unnamed, ...one })) }
}

/** Installs a snapshot. Later entries are retained only if the log matches the snapshot's last entry. */
export function rebased(log: Log, base: Base): Log {
  const isSame = termAt(log, base.index) === base.term
  return { base, entries: isSame ? log.entries.slice(base.index - log.base.index) : [] }
}
