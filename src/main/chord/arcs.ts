/** Set operations on arcs of the identifier circle: overlap, intersection, difference and coverage. */
import { type Id, inArc } from '../../shared/ring/ids'

/** The arc (start, end]; start = end is the whole circle. */
export interface Arc {
  readonly start: Id
  readonly end: Id
}

/** Whether two arcs have an id in common. */
export function overlaps(a: Arc, b: Arc): boolean {
  return inArc(a.start, b.end, a.end) || inArc(b.start, a.end, b.end)
}

/** An id relative to the start of an arc: the `at` strings sort in clockwise order. */
interface Mark {
  readonly at: string
  readonly id: Id
}

function markOf(origin: Id, id: Id, side: 'start' | 'end'): Mark {
  if (id === origin) return { at: side === 'start' ? '' : '2', id }
  return { at: (id > origin ? '0' : '1') + id, id }
}

/** The difference `arc` − `hole`: up to three arcs, in clockwise order. */
export function without(arc: Arc, hole: Arc): Arc[] {
  // Fast path: few of the views that a node knows overlap a given arc.
  if (!overlaps(arc, hole)) return [arc]
  const origin = arc.start
  const [a, b] = [markOf(origin, hole.start, 'start'), markOf(origin, hole.end, 'end')]
  const end = markOf(origin, arc.end, 'end')
  const begin = markOf(origin, origin, 'start')
  // A hole that wraps past the start of the arc splits in two.
  const around: [Mark, Mark][] = [
    [begin, b],
    [a, markOf(origin, origin, 'end')]
  ]
  const holes = a.at < b.at ? [[a, b] as [Mark, Mark]] : around
  const left: Arc[] = []
  let from = begin
  for (const [first, last] of holes) {
    const to = first.at < end.at ? first : end
    if (from.at < to.at) left.push({ start: from.id, end: to.id })
    if (last.at > from.at) from = last
  }
  if (from.at < end.at) left.push({ start: from.id, end: end.id })
  return left
}

/** The parts of `arc` that lie in none of `parts`. */
export function outside(arc: Arc, parts: readonly Arc[]): Arc[] {
  return parts.reduce<Arc[]>((left, part) => left.flatMap((one) => without(one, part)), [arc])
}

/** Whether the union of `parts` contains `arc`. */
export function covered(arc: Arc, parts: readonly Arc[]): boolean {
  return outside(arc, parts).length === 0
}

/** Start of the longest arc that ends at `id` and is covered by the disjoint `parts`; null if there is none. */
export function coveredFrom(parts: readonly Arc[], id: Id): Id | null {
  const last = parts.find((part) => inArc(part.start, id, part.end))
  if (last === undefined) return null
  let from = last.start
  // Bound the loop: the parts may cover the whole circle without any of them starting at `id`.
  for (const _ of parts) {
    const before: Arc | undefined = from === id ? last : parts.find((part) => part.end === from)
    if (before === undefined) return from
    if (before === last) return id
    from = before.start
  }
  return from
}

/** The intersection of two arcs. */
export function common(a: Arc, b: Arc): Arc[] {
  if (b.start === b.end) return [{ start: a.start, end: a.end }]
  return without(a, { start: b.end, end: b.start })
}

/** The preceding id, so that (idBefore(id), id] contains only `id`. */
export function idBefore(id: Id): Id {
  const digits = [...id]
  for (let at = digits.length - 1; at >= 0; at--) {
    const digit = Number.parseInt(digits[at] as string, 16)
    digits[at] = (digit === 0 ? 15 : digit - 1).toString(16)
    if (digit !== 0) break
  }
  return digits.join('')
}
