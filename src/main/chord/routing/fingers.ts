/**
 * Pure functions on a compressed finger table (Stoica et al., §4.2): consecutive exponents with the same target form
 * one span, so 160 fingers take a handful of entries. A wrong finger costs hops, but never yields a wrong owner.
 */
import { between, clockwiseFrom, distance, type Id, type IdSpace } from '../../../shared/ring/ids'
import type { FingerSpan } from '../../../shared/model/types'

/** The largest exponent e with self + 2^e at or before `id`; −1 for self. */
export function topExponent(space: IdSpace, self: Id, id: Id): number {
  const steps = distance(space, self, id)
  if (steps === 0n) return -1
  const digits = steps.toString(16)
  return digits.length * 4 - 1 - (Math.clz32(Number.parseInt(digits.charAt(0), 16)) - 28)
}

/**
 * The finger table of `self` if `known` were all the other nodes: finger e is the first of them at or after self + 2^e,
 * or self if there is none.
 */
export function foldFingers(space: IdSpace, self: Id, known: Iterable<Id>): FingerSpan[] {
  const nodes = [...new Set(known)].filter((id) => id !== self).sort(clockwiseFrom(self))
  const spans: FingerSpan[] = []
  let from = 0
  for (const node of nodes) {
    const to = topExponent(space, self, node)
    if (to < from) continue
    spans.push({ from, to, node })
    from = to + 1
  }
  if (from < space.bits) spans.push({ from, to: space.bits - 1, node: self })
  return spans
}

/** Whether `id` would replace a finger: it lies at or after that finger's start and before its current target. */
export function improves(space: IdSpace, self: Id, spans: readonly FingerSpan[], id: Id): boolean {
  const exponent = topExponent(space, self, id)
  const span = spans.find((one) => one.to >= exponent)
  return exponent >= 0 && span !== undefined && between(self, id, span.node)
}

export function sameFingers(a: readonly FingerSpan[], b: readonly FingerSpan[]): boolean {
  return a.length === b.length && a.every((span, i) => span.node === b[i]?.node && span.to === b[i]?.to)
}

/** A possible next hop, with the highest exponent that points to it; −1 if it is only in the successor list. */
export interface Route {
  readonly id: Id
  readonly exponent: number
}

/** All possible next hops, in clockwise order from `self`. */
export function routesOf(self: Id, spans: readonly FingerSpan[], successors: readonly Id[]): Route[] {
  const exponents = new Map<Id, number>()
  for (const id of successors) exponents.set(id, -1)
  for (const span of spans) exponents.set(span.node, span.to)
  exponents.delete(self)
  const clockwise = clockwiseFrom(self)
  return [...exponents].map(([id, exponent]) => ({ id, exponent })).sort((a, b) => clockwise(a.id, b.id))
}

/**
 * closest_preceding_node (§4.3): up to `limit` peers strictly between `self` and `target`, closest to the target first,
 * excluding those to `avoid`.
 */
export function closestPreceding(
  self: Id,
  routes: readonly Route[],
  target: Id,
  avoid: (id: Id) => boolean,
  limit: number
): Route[] {
  let low = 0
  let high = routes.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (between(self, (routes[middle] as Route).id, target)) low = middle + 1
    else high = middle
  }
  const closest: Route[] = []
  for (let i = low - 1; i >= 0 && closest.length < limit; i--) {
    const route = routes[i] as Route
    if (!avoid(route.id)) closest.push(route)
  }
  return closest
}
