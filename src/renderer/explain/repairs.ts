/** What an event set off, as a tree; and what broke and healed a predicate. Pure. */
import type { Recorded } from '../../shared/events'
import { eventWords } from '../text/events'

export interface Branch {
  event: Recorded
  /** What followed from it directly, in the order of the log; like doings of many nodes are folded into one branch. */
  branches: Branch[]
  /** Events of the same kind with nothing behind them that this branch stands for, itself included. */
  count: number
}

/** The tree of what followed from the event numbered `seq`, by the causes that `causesOf` tells. */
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

/** Leaves of one kind become one branch with their number. */
function folded(branches: Branch[]): Branch[] {
  const kept: Branch[] = []
  const leaves = new Map<string, Branch>()
  for (const branch of branches) {
    const { kind } = eventWords(branch.event)
    const alike = branch.branches.length === 0 ? leaves.get(kind) : undefined
    if (alike !== undefined) alike.count++
    else {
      kept.push(branch)
      if (branch.branches.length === 0) leaves.set(kind, branch)
    }
  }
  return kept
}

/** Lab time of the last thing that the tree tells, ms; `fromMs` where it is empty. */
export function lastOf(branches: readonly Branch[], fromMs: number): number {
  return branches.reduce((last, { event, branches: more }) => Math.max(last, event.atMs, lastOf(more, fromMs)), fromMs)
}

type Broken = Extract<Recorded, { type: 'invariant-broken' }>
type Restored = Extract<Recorded, { type: 'invariant-restored' }>

/** The other end of a predicate's fall: what healed it, or what broke it first; undefined while it is open or out of the log. */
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
