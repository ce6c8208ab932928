/** Builds the causal tree of an event's effects, and pairs a predicate's violation with its recovery. Pure. */
import type { Recorded } from '../../../../shared/model/events'
import { eventWords } from '../../../../shared/wording/events'

export interface Branch {
  event: Recorded
  /** The direct effects, in log order. Similar events from many nodes are merged into one branch. */
  branches: Branch[]
  /** How many leaf events of the same kind this branch represents, including itself. */
  count: number
}

/** The tree of effects of event `seq`, built from the result of `causesOf`. */
export function effectTree(seq: number, log: readonly Recorded[], causes: ReadonlyMap<number, number>): Branch[] {
  const family = new Map<number, Recorded[]>([[seq, []]])
  for (const event of log) {
    const siblings = family.get(causes.get(event.seq) ?? -1)
    if (siblings === undefined || event.seq === seq) continue
    siblings.push(event)
    family.set(event.seq, [])
  }
  const grow = (parent: number): Branch[] =>
    folded((family.get(parent) ?? []).map((event) => ({ event, branches: grow(event.seq), count: 1 })))
  return grow(seq)
}

/** Merges leaves of the same kind into one branch with a count. */
function folded(branches: Branch[]): Branch[] {
  const merged: Branch[] = []
  const leaves = new Map<string, Branch>()
  for (const branch of branches) {
    const { kind } = eventWords(branch.event)
    const alike = branch.branches.length === 0 ? leaves.get(kind) : undefined
    if (alike !== undefined) alike.count++
    else {
      merged.push(branch)
      if (branch.branches.length === 0) leaves.set(kind, branch)
    }
  }
  return merged
}

/** Lab time of the last event in the tree, ms, or `fromMs` if the tree is empty. */
export function lastOf(branches: readonly Branch[], fromMs: number): number {
  return branches.reduce((last, { event, branches: more }) => Math.max(last, event.atMs, lastOf(more, fromMs)), fromMs)
}

type Broken = Extract<Recorded, { type: 'invariant-broken' }>
type Restored = Extract<Recorded, { type: 'invariant-restored' }>

/** The event that ended a violation, or the one that began it. Undefined if it is ongoing or no longer in the log. */
export function otherEnd(event: Broken | Restored, log: readonly Recorded[]): Broken | Restored | undefined {
  if (event.type === 'invariant-broken')
    return log.find(
      (one): one is Restored => one.type === 'invariant-restored' && one.name === event.name && one.seq > event.seq
    )
  const last = log.findLast(
    (one) => one.type === 'invariant-restored' && one.name === event.name && one.seq < event.seq
  )
  return log.find(
    (one): one is Broken =>
      one.type === 'invariant-broken' && one.name === event.name && one.seq > (last?.seq ?? 0) && one.seq < event.seq
  )
}
