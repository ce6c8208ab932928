/** The log of a group: entries in one order, and what those that it no longer has came to. Never changed in place. */
import type { NodeRef } from '../../../../shared/model'
import { applied, type Registry, type RegistryEntry } from './state-machine'

/** A node as a member. `cell` names what it keeps: with an emptied disk a node is somebody else. A learner has the log and no vote. */
export interface RaftMember extends NodeRef {
  readonly cell: string
  readonly isLearner: boolean
}

export type Content =
  /** The first entry of a leader: with it all that came before is committed. */
  { readonly kind: 'begin' } | { readonly kind: 'members'; readonly members: readonly RaftMember[] } | RegistryEntry

export interface Entry {
  readonly term: number
  readonly content: Content
  /** Names the order that it fulfils; empty where nobody asked for it, or did not name what they asked for. */
  readonly operation: string
}

/** The base remembers the orders of so many entries. */
const REMEMBERED = 512

/** All entries up to `index`, in short. */
export interface Base {
  readonly index: number
  readonly term: number
  readonly members: readonly RaftMember[]
  readonly registry: Registry
  /** The orders that the last entries up to here fulfil, one an entry: a message may come twice, and late. */
  readonly operations: readonly string[]
}

export interface Log {
  readonly base: Base
  /** Those behind the base. */
  readonly entries: readonly Entry[]
}

export const EMPTY_LOG: Log = { base: { index: 0, term: 0, members: [], registry: [], operations: [] }, entries: [] }

export function lastIndex({ base, entries }: Log): number {
  return base.index + entries.length
}

export function entryAt({ base, entries }: Log, index: number): Entry | undefined {
  return entries[index - base.index - 1]
}

/** Null for an entry that the log does not have, or no longer. */
export function termAt(log: Log, index: number): number | null {
  return index === log.base.index ? log.base.term : (entryAt(log, index)?.term ?? null)
}

export function lastTerm(log: Log): number {
  return log.entries.at(-1)?.term ?? log.base.term
}

/** Where the members were last changed; 0 when that is within the base. */
export function changedAt({ base, entries }: Log): number {
  for (let i = entries.length - 1; i >= 0; i--) if (entries[i]?.content.kind === 'members') return base.index + i + 1
  return 0
}

/** The members by the last entry that names them, committed or not. */
export function membersOf(log: Log): readonly RaftMember[] {
  const content = entryAt(log, changedAt(log))?.content
  return content?.kind === 'members' ? content.members : log.base.members
}

/**
 * The entry that fulfils an order; 0 for none. Null where it may be one that the log has forgotten: whoever asks knew that the
 * entries up to `since` are of other orders.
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

export function append(log: Log, entry: Entry): Log {
  return { ...log, entries: [...log.entries, entry] }
}

/**
 * The log with `entries` behind `previous`, which it has. Only an entry that differs ends what follows it: a request that comes
 * late brings less than is there already.
 */
export function merge(log: Log, previous: number, entries: readonly Entry[]): Log {
  const news = entries.findIndex(({ term }, i) => {
    const index = previous + i + 1
    return index > log.base.index && termAt(log, index) !== term
  })
  if (news < 0) return log
  return { ...log, entries: [...log.entries.slice(0, previous + news - log.base.index), ...entries.slice(news)] }
}

/** The base that all entries up to a committed one come to. */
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

/** A log as it was kept, if need be by a program whose entries did not name their orders. */
export function restoreLog({ base, entries }: Log): Log {
  const unnamed = { operation: '' }
  return { base: { ...EMPTY_LOG.base, ...base }, entries: entries.map((one) => ({ ...unnamed, ...one })) }
}

/** The log with this base: what it has behind the same entry stays, and nothing of another history. */
export function rebased(log: Log, base: Base): Log {
  const isSame = termAt(log, base.index) === base.term
  return { base, entries: isSame ? log.entries.slice(base.index - log.base.index) : [] }
}
