/**
 * Computes the route of a lookup from the pointers that the nodes report. Viewers cannot send a real lookup, which would
 * appear in the recording and teach its origin new fingers. Pure.
 */
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { between, type Id, idSpace, inArc, toId } from '../../../shared/ring/ids'
import { MAX_BITS } from '../../../shared/ring/limits'
import { COMPUTED } from '../../../shared/model/hops'
import { type Hop, type LabState, LIVE_STATES, type LookupView, type NodeView } from '../../../shared/model/types'
import type { RingVariant } from '../../../shared/ring/ring-variant'

type Ring = Pick<LabState, 'settings' | 'health' | 'atMs'> & { nodes: readonly NodeView[] }
type Pointers = Pick<NodeView, 'id' | 'successors' | 'fingers'> & { predecessor: Id | null }
type Next = { id: Id; exponent?: number }

/** The id of a key: the leading bits of its SHA-256. */
export function idOfKey(key: string, bits: number): Id {
  const digest = bytesToHex(sha256(utf8ToBytes(key))).slice(0, MAX_BITS / 4)
  return toId(idSpace(bits), BigInt(`0x${digest}`) >> BigInt(MAX_BITS - bits))
}

/** The route that a request for `target` would take from `origin`, including the calls to nodes that would not answer. */
export function routeOf(
  ring: Ring,
  origin: Id,
  target: Id,
  key: string | null,
  op: LookupView['op'] = 'lookup'
): LookupView {
  const reachable = reachableFrom(ring, origin)
  const path: Hop[] = []
  const avoid = new Set<Id>()
  const ended = (owner: Id | null, predecessor: Id | null): LookupView => {
    const timeouts = path.filter(({ ok }) => !ok).length
    const cost = { path, hops: path.length - timeouts, timeouts, tookMs: 0, atMs: ring.atMs }
    const outcome = { owner, predecessor, ok: owner !== null, result: owner === null ? 'no route' : 'found' }
    return { lookup: `${COMPUTED}${origin} ${target}`, op, key, target, origin, ...cost, ...outcome }
  }
  const listed = listedOwner(reachable.get(origin), target, op, ring.settings)
  if (listed !== null) return ended(listed.owner, listed.start)
  // Every hop either gets closer to the target or rules out a node, so the loop ends.
  for (let at = reachable.get(origin); at !== undefined;) {
    const { id: from, predecessor } = at
    if (predecessor !== null && (predecessor !== from || at.successors[0] === from) && inArc(predecessor, target, from))
      return ended(from, predecessor)
    const successor = at.successors.find((id) => !avoid.has(id))
    if (successor !== undefined && inArc(from, target, successor)) return ended(successor, from)
    const next = closestPreceding(at, target, avoid, ring.settings.fingersOnly === true) ?? { id: successor }
    if (next.id === undefined) break
    const { id: to, exponent } = next as Next
    const via = exponent === undefined ? ({ via: 'successor' } as const) : ({ via: 'finger', exponent } as const)
    path.push({ from, to, ...via, tookMs: 0, ok: reachable.has(to) })
    if (reachable.has(to)) at = reachable.get(to)
    else avoid.add(to)
  }
  return ended(null, null)
}

/** A get, a put or a delete needs no lookup if its origin finds the owner in its successor list. Null if it does not. */
export function listedOwner(
  origin: Pick<Pointers, 'id' | 'successors'> | undefined,
  target: Id,
  op: LookupView['op'],
  { fingersOnly }: RingVariant
): { owner: Id; start: Id } | null {
  if (origin === undefined || op === 'lookup' || fingersOnly === true) return null
  const starts = [origin.id, ...origin.successors]
  const at = origin.successors.findIndex((id, i) => inArc(starts[i] as Id, target, id))
  return at < 0 ? null : { owner: origin.successors[at] as Id, start: starts[at] as Id }
}

/** The nodes that would answer `origin`. */
function reachableFrom({ nodes, health }: Ring, origin: Id): Map<Id, Pointers> {
  const side = health.sides?.find((one) => one.nodes.includes(origin))?.nodes
  const live = nodes.filter(({ id, state }) => LIVE_STATES.includes(state) && (side?.includes(id) ?? true))
  const foreign = (health.strangers ?? []).map((node) => ({ ...node, fingers: [] }))
  return new Map([...foreign, ...live].map((node) => [node.id, node]))
}

/** A node that is both a finger and a successor counts as a finger, as it does for the nodes themselves. */
function closestPreceding(at: Pointers, target: Id, avoid: ReadonlySet<Id>, fingersOnly: boolean): Next | null {
  const fingers = at.fingers.map(({ node, to }): Next => ({ id: node, exponent: to }))
  let best: Next | null = null
  for (const next of fingersOnly ? fingers : [...fingers, ...at.successors.map((id) => ({ id }))])
    if (!avoid.has(next.id) && between(best?.id ?? at.id, next.id, target)) best = next
  return best
}
