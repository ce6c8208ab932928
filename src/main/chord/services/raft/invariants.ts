/**
 * Raft's safety properties, checked across all members (Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm", 2014, figure 3): R1 Election Safety, R2 Leader Append-Only, R3 Log Matching, R4 Leader
 * Completeness and R5 State Machine Safety.
 */
import type { Id } from '../../../../shared/ring/ids'
import type { RaftEntryView, RaftView } from '../../../../shared/model/services/raft'
import type { EventFields } from '../../../../shared/model/services/words'
import type { BrokenPredicate, InvariantChecker } from '../service'

/** A committed entry, with the earliest term in which it was seen committed. That may be later than its own term. */
export interface Committed extends RaftEntryView {
  readonly inTerm: number
}

/** The checker's memory: the leader of each term, and the committed entries. Immutable. */
export interface RaftHistory {
  readonly leaders: Readonly<Record<number, Id>>
  readonly committed: readonly Committed[]
}

export const NO_HISTORY: RaftHistory = { leaders: {}, committed: [] }

type Views = ReadonlyMap<Id, RaftView>

/** Adds the leaders and committed entries in these views to the history. */
export function remember({ leaders, committed }: RaftHistory, views: Views): RaftHistory {
  let [led, done] = [leaders, committed]
  for (const [id, { role, term, commit, entries }] of views) {
    if (role === 'leader' && led[term] === undefined) led = { ...led, [term]: id }
    for (const entry of entries) {
      if (entry.index > commit) break
      // Entries are usually contiguous, which avoids the search.
      const guess = entry.index - (done[0]?.index ?? 0)
      const known = done[guess]?.index === entry.index ? guess : done.findIndex((one) => one.index === entry.index)
      if (known < 0) done = [...done, { ...entry, inTerm: term }]
      else if ((done[known] as Committed).inTerm > term)
        done = done.map((one, i) => (i === known ? { ...one, inTerm: term } : one))
    }
  }
  return led === leaders && done === committed ? { leaders, committed } : { leaders: led, committed: done }
}

/** The properties that these views violate. The history must include them; `before` holds the previous views. */
export function brokenBy({ leaders, committed }: RaftHistory, views: Views, before: Views): BrokenPredicate[] {
  const broken: BrokenPredicate[] = []
  const found = (predicate: string, ...nodes: Id[]): void => {
    broken.push({ predicate, nodes })
  }
  const all = [...views]
  for (const [i, [id, view]] of all.entries()) {
    const { role, term, commit, entries } = view
    const leader = leaders[term]
    if (role === 'leader' && leader !== undefined && leader !== id) found('R1', leader, id)
    const old = before.get(id)
    if (role === 'leader' && old?.role === 'leader' && old.term === term && !isContinued(old, view)) found('R2', id)
    for (const [other, { entries: others }] of all.slice(i + 1))
      if (!isMatching(entries, others)) found('R3', id, other)
    for (const one of committed) {
      const own = entryOf(entries, one.index)
      if (role === 'leader' && one.inTerm < term && (own === undefined ? one.index > view.last : !isSame(own, one)))
        found('R4', id)
      if (own !== undefined && one.index <= commit && !isSame(own, one)) found('R5', id)
    }
  }
  return broken
}

/** Checks events and statuses as they arrive, separately for each group. */
export class RaftInvariants implements InvariantChecker<RaftView> {
  readonly #histories = new Map<string, RaftHistory>()
  #before: Views = new Map()

  onEvent(node: Id, _what: string, { group, role, term }: EventFields): readonly BrokenPredicate[] {
    if (typeof group !== 'string' || role !== 'leader' || typeof term !== 'number') return []
    const history = this.#histories.get(group) ?? NO_HISTORY
    const leader = history.leaders[term]
    if (leader === undefined) this.#histories.set(group, { ...history, leaders: { ...history.leaders, [term]: node } })
    return leader === undefined || leader === node ? [] : [{ predicate: 'R1', nodes: [leader, node] }]
  }

  check(views: Views): readonly BrokenPredicate[] {
    const groups = new Set([...views.values()].map((one) => one.group))
    const broken = [...groups].flatMap((group) => {
      const members = new Map([...views].filter(([, one]) => one.group === group))
      const { leaders, committed } = remember(this.#histories.get(group) ?? NO_HISTORY, members)
      // Entries that no view still shows can no longer be compared.
      const first = Math.min(...[...members.values()].map(({ entries }) => entries[0]?.index ?? Infinity))
      const history = { leaders, committed: committed.filter((one) => one.index >= first) }
      this.#histories.set(group, history)
      return brokenBy(history, members, this.#before)
    })
    this.#before = new Map(views)
    return broken
  }
}

const isSame = (a: RaftEntryView, b: RaftEntryView): boolean => a.term === b.term && a.text === b.text

function entryOf(entries: readonly RaftEntryView[], index: number): RaftEntryView | undefined {
  return entries[index - (entries[0]?.index ?? 0)]
}

function isContinued(old: RaftView, { entries, last }: RaftView): boolean {
  if (last < old.last) return false
  return old.entries.every((one) => {
    const own = entryOf(entries, one.index)
    return own === undefined || isSame(own, one)
  })
}

/** Whether the logs are identical up to the last entry on which their terms agree. */
function isMatching(a: readonly RaftEntryView[], b: readonly RaftEntryView[]): boolean {
  let agree = false
  for (let i = a.length - 1; i >= 0; i--) {
    const one = a[i] as RaftEntryView
    const other = entryOf(b, one.index)
    if (other === undefined) continue
    agree ||= one.term === other.term
    if (agree && !isSame(one, other)) return false
  }
  return true
}
