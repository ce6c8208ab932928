/** Several nodes at once: the ways to say which. Pure; ids come and go in ring order. */
import { inArc, type Id } from '../../shared/ids'

/** The chosen nodes; none when there are fewer than two. */
export type Choice = ReadonlySet<Id>

export const NO_CHOICE: Choice = new Set()

/** `ids` as a choice: of one node there is none, the selection says it already. */
export const choiceOf = (ids: Iterable<Id>): Choice => {
  const chosen = new Set(ids)
  return chosen.size < 2 ? NO_CHOICE : chosen
}

/** What is chosen after a Ctrl click on `id`: it comes in or goes out; the selected node was in already. */
export function toggled(choice: Choice, selected: Id | null, id: Id): { ids: Id[]; selected: Id | null } {
  const before = choice.size > 0 ? [...choice] : selected === null ? [] : [selected]
  if (!before.includes(id)) return { ids: [...before, id], selected: id }
  const ids = before.filter((one) => one !== id)
  return { ids, selected: selected === id ? (ids.at(-1) ?? null) : selected }
}

/** From the one to the other as they stand in the list, whichever comes first. */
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

/** After Shift and an arrow from one node to the next: that one comes in; coming back over one lets go of the node left. */
export function stretched(ids: readonly Id[], choice: Choice, from: Id, to: Id): Id[] {
  const before = choice.size > 0 ? choice : new Set([from])
  const isBack = before.has(to)
  return ids.filter((id) => (isBack ? before.has(id) && id !== from : before.has(id) || id === to))
}

/** The longest row of neighbours among the chosen, going around: as many must a successor list bear. */
export function longestRow(ids: readonly Id[], choice: ReadonlySet<Id>): number {
  if (ids.length > 0 && ids.every((id) => choice.has(id))) return ids.length
  let longest = 0
  let row = 0
  for (const id of [...ids, ...ids]) {
    row = choice.has(id) ? row + 1 : 0
    longest = Math.max(longest, row)
  }
  return longest
}
