/**
 * The guard that limits failures to what the theorem allows (docs/internals/protocol.md §2): every node keeps a live successor,
 * and a principal fails only while there are more than r + 1. Zave's steps are atomic, but ours have replies in flight,
 * so the guard also checks the ring as it will be once they are applied. It uses global knowledge that no node has.
 */
import { join, stabilizeFromSuccessor } from '../../chord/ring/steps'
import { majorityOf } from '../../../shared/ring/consistency'
import { between, type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { type Belief, principals } from '../../invariants/predicates'
import type { Adoption } from '../../sim/network'
import type { Slot } from './slot'
import type { World } from './world'

/** Whether these nodes may all fail now, counting nodes that are leaving as gone. */
export function mayFail(world: World, how: 'crash' | 'leave', ...victims: readonly Id[]): boolean {
  if (victims.some((id) => world.witnesses.includes(id))) return false
  if ((world.profile.clean && !world.armed) || !keepsMajorities(world, how, victims)) return false
  if (!world.guarded) return world.watch.size > victims.length + 1
  const now = new Map(world.watch.view)
  const leaving = world.slots.filter((slot) => slot.leaving).map((slot) => slot.id)
  const small = world.watch.regime() !== 'full'
  const rings = layers(world, now)
  const known = addressed(world)
  const answering = new Set(how === 'leave' ? [...leaving, ...victims] : leaving)
  return [new Set(victims), new Set([...victims, ...leaving])].every((gone) =>
    survives({ rings, now, known, answering }, gone, world.profile.successors, small)
  )
}

/**
 * In a run that stays within the guarantee, whether every current view keeps a majority without these nodes, a member
 * that knows it, and a link to the other nodes. A sole holder may still leave, because it stays until it has handed over.
 * No other node need know its view, so a node that has found it silent counts as a link too.
 */
export function keepsMajorities(world: World, how: 'crash' | 'leave', victims: readonly Id[]): boolean {
  if (world.profile.withinGuarantee !== true) return true
  const leaving = world.slots.filter((slot) => slot.leaving).map((slot) => slot.id)
  const gone = [...victims, ...leaving]
  return world.views.current.every(({ end, epoch, members }) => {
    const survivors = members.flatMap(({ id, life }) =>
      world.slots.filter((slot) => slot.id === id && slot.node?.life === life && !gone.includes(id))
    )
    const isKnown = survivors.some(({ node }) => (node?.epochAt(end) ?? 0) >= epoch)
    const others = world.slots.filter(
      (slot) => slot.node !== null && !gone.includes(slot.id) && !survivors.includes(slot)
    )
    const isLinked = others.length === 0 || others.some((slot) => leadsTo(slot, survivors, end, epoch))
    if (members.length > 1) return isKnown && isLinked && members.length - survivors.length < majorityOf(members.length)
    const isHolder = (id: Id): boolean => id === members[0]?.id
    if (survivors.length === 0) return how === 'leave' || !victims.some(isHolder)
    const isSuspect = others.some(({ node }) => node?.silentPeers.some(({ id }) => isHolder(id)))
    // A leaving node passes on the views of silent nodes, but not its suspects.
    const leavers = world.slots.filter((slot) => (victims.includes(slot.id) ? how === 'leave' : slot.leaving))
    return isLinked || isSuspect || leavers.some(({ node }) => (node?.epochAt(end) ?? 0) >= epoch)
  })
}

/** Whether a node knows the view that ends at `end`, or points to one of its holders. */
function leadsTo({ node }: Slot, holders: readonly Slot[], end: Id, epoch: number): boolean {
  if (node === null) return false
  const { predecessor, successors } = node.beliefs()
  return node.epochAt(end) >= epoch || holders.some(({ id }) => id === predecessor || successors.includes(id))
}

/**
 * The current ring and its possible next states. Several replies may be in flight to one node, and any of them may be
 * the last that it applies before the next failure. Every state that a node may reach appears in one of the rings.
 */
export function layers(world: World, now: ReadonlyMap<Id, Belief>): ReadonlyMap<Id, Belief>[] {
  world.network.pruneAnnouncements()
  const beliefs = new Map([...now].map(([id, belief]) => [id, [belief]]))
  for (const adoption of world.network.adoptions) {
    const known = beliefs.get(adoption.adopter) ?? []
    const [first, last] = [known[0], known[known.length - 1]]
    const next = [adopt(adoption, last, world.profile.successors)]
    if (first !== last) next.push(adopt(adoption, first, world.profile.successors))
    const added = next.filter((one) => one !== null)
    if (added.length > 0) beliefs.set(adoption.adopter, [...known, ...added])
  }
  const depth = Math.max(1, ...[...beliefs.values()].map((one) => one.length))
  return Array.from(
    { length: depth },
    (_, at) => new Map([...beliefs].map(([id, one]) => [id, one[Math.min(at, one.length - 1)] as Belief]))
  )
}

/**
 * The peers that each node can contact once all replies in flight are applied. The theorem's nodes can contact any id
 * in their list, but ours need an address. Padding has none, even if it happens to be the id of a live node.
 */
function addressed(world: World): Map<Id, Set<Id>> {
  const known = new Map<Id, Set<Id>>()
  const add = (id: Id, refs: readonly NodeRef[]): void => {
    const ids = refs.filter((ref) => ref.address !== '').map((ref) => ref.id)
    known.set(id, new Set([...(known.get(id) ?? []), ...ids]))
  }
  for (const { id, node } of world.up()) {
    if (node?.isOnRing !== true) continue
    // A node that is alone in its list probes every peer that it knows of.
    add(id, node.successors()[0]?.id === id ? world.slots.map((slot) => node.ref(slot.id)) : node.successors())
  }
  for (const { adopter: caller, answer } of world.network.adoptions) add(caller, [answer.node, ...answer.successors])
  return known
}

interface Outlook {
  readonly rings: readonly ReadonlyMap<Id, Belief>[]
  /** The current members. A node that is about to join has pointers in `rings`, but cannot yet serve as a successor. */
  readonly now: ReadonlyMap<Id, Belief>
  readonly known: ReadonlyMap<Id, ReadonlySet<Id>>
  /** Leaving nodes: until they are gone, a joining node may copy their lists, and skip what these skip. */
  readonly answering: ReadonlySet<Id>
}

function survives(
  { rings, now, known, answering }: Outlook,
  gone: ReadonlySet<Id>,
  r: number,
  small: boolean
): boolean {
  const isLive = (id: Id): boolean => now.has(id) && !gone.has(id)
  let unskipped = new Set([...now.keys()].filter(isLive))
  // Below r + 1 nodes every node knows all others, so each only needs one known peer to survive.
  if (unskipped.size < Math.min(r + 1, 2)) return false
  for (const ring of rings) {
    const left = new Map([...ring].filter(([id]) => !gone.has(id)))
    for (const [id, { succ }] of left) {
      const reaches = (one: Id): boolean => one !== id && isLive(one) && known.get(id)?.has(one) === true
      const isMet = ([other, belief]: [Id, Belief]): boolean =>
        reaches(other) || (other !== id && belief.succ.includes(id))
      const head = succ[0] as Id
      if (!(head === id ? [...left].some(isMet) : succ.some(reaches))) return false
      // Before its first successor has left, the node may replace its list with that successor's.
      const copied = answering.has(head) ? ring.get(head)?.succ.slice(0, r - 1) : undefined
      if (gone.has(head) && !small && copied?.some(isLive) === false) return false
    }
    const here = principals(new Map([...ring].filter(([id]) => left.has(id) || answering.has(id))))
    unskipped = new Set([...unskipped].filter((id) => here.has(id)))
  }
  return small || unskipped.size >= r + 1
}

/** A node's pointers after it applies a reply; null if the reply changes nothing. */
function adopt({ adopter: caller, answer }: Adoption, belief: Belief | undefined, r: number): Belief | null {
  const head = answer.node.id
  const reported = { pred: answer.predecessor.id, succ: answer.successors.map((ref) => ref.id) }
  if (head === caller) return null
  if (belief === undefined) return join(caller, head, reported, r)
  // Nodes also send this request to fix their fingers; those replies change no list.
  const first = belief.succ[0] as Id
  if (head !== first && !between(caller, head, first)) return null
  const state = { self: caller, succ: [head, ...belief.succ.slice(1)], pred: belief.pred }
  return stabilizeFromSuccessor(SPACE_160, state, reported, r).state
}
