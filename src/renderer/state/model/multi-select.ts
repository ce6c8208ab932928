/** Operations for selecting several nodes. Pure; ids are passed and returned in ring order. */
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { inArc, type Id } from '../../../shared/ring/ids'

/** A multiple selection; empty when fewer than two nodes are selected. */
export type Choice = ReadonlySet<Id>

export const NO_CHOICE: Choice = new Set()

/** `ids` as a multiple selection. A single node gives an empty one, because the ordinary selection covers it. */
export const choiceOf = (ids: Iterable<Id>): Choice => {
  const chosen = new Set(ids)
  return chosen.size < 2 ? NO_CHOICE : chosen
}

/** The selection after a Ctrl+click toggles `id`. The selected node counts as already included. */
export function toggled(choice: Choice, selected: Id | null, id: Id): { ids: Id[]; selected: Id | null } {
  const before = choice.size > 0 ? [...choice] : selected === null ? [] : [selected]
  if (!before.includes(id)) return { ids: [...before, id], selected: id }
  const ids = before.filter((one) => one !== id)
  return { ids, selected: selected === id ? (ids.at(-1) ?? null) : selected }
}

/** The ids between `a` and `b` in list order, whichever comes first. */
export function between(ids: readonly Id[], a: Id, b: Id): Id[] {
  const [i, j] = [ids.indexOf(a), ids.indexOf(b)]
  return i === -1 || j === -1 ? [b] : ids.slice(Math.min(i, j), Math.max(i, j) + 1)
}

/** From `a` clockwise to `b` on the ring, both included. */
export function clockwiseThrough(ids: readonly Id[], a: Id, b: Id): Id[] {
  const [i, j] = [ids.indexOf(a), ids.indexOf(b)]
  if (i === -1 || j === -1) return [b]
  return i <= j ? ids.slice(i, j + 1) : [...ids.slice(i), ...ids.slice(0, j + 1)]
}

/** Every `step`th node of the ring, beginning with `first` or the first one. */
export function everyNth(ids: readonly Id[], step: number, first: Id | null = null): Id[] {
  const start = Math.max(0, first === null ? 0 : ids.indexOf(first))
  return ids.filter((_, index) => ((index - start + ids.length) % ids.length) % step === 0)
}

/** The nodes of the arc (after, upTo]; an arc that ends where it starts is the whole ring. */
export const ofArc = (ids: readonly Id[], after: Id, upTo: Id): Id[] => ids.filter((id) => inArc(after, id, upTo))

/** The selection after Shift+arrow: adds `to`, or removes `from` when moving back to a selected node. */
export function extended(ids: readonly Id[], choice: Choice, from: Id, to: Id): Id[] {
  const before = choice.size > 0 ? choice : new Set([from])
  const isBack = before.has(to)
  return ids.filter((id) => (isBack ? before.has(id) && id !== from : before.has(id) || id === to))
}

/**
 * The longest circular run of adjacent selected nodes, which a successor list must be able to skip. A node that is down
 * or hung has left the lists already, so it neither counts nor separates its neighbours.
 */
export function longestRow(nodes: readonly Pick<NodeView, 'id' | 'state'>[], choice: ReadonlySet<Id>): number {
  const ids = nodes.flatMap(({ id, state }) => (LIVE_STATES.includes(state) ? id : []))
  if (ids.length > 0 && ids.every((id) => choice.has(id))) return ids.length
  let longest = 0
  let row = 0
  for (const id of [...ids, ...ids]) {
    row = choice.has(id) ? row + 1 : 0
    longest = Math.max(longest, row)
  }
  return longest
}
