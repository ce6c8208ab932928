/**
 * Which failures the theorem allows (docs/protocol.md §2): everyone keeps a live successor, and a principal fails only while more
 * than r + 1 are there. Zave's steps are atomic; ours have answers on their way, so the guard asks the same of the ring
 * as it will be when they have been applied. It sees everything; no node does.
 */
import { join, stabilizeFromSuccessor } from '../../chord/ring/steps'
import { between, type Id, SPACE_160 } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { type Belief, principals } from '../../invariants/predicates'
import type { Adoption } from '../../sim/network'
import type { World } from './world'

/** Whether these nodes may fail now, all at once, those that are about to leave counted as gone. */
export function mayFail(world: World, how: 'crash' | 'leave', ...victims: readonly Id[]): boolean {
  if (world.profile.clean && !world.armed) return false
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
 * The ring as it is and as it may become: several answers may be on their way to one node, and any of them may be the
 * last that it applies before the next failure. Each belief that a node may come to hold stands in one of the rings.
 */
export function layers(world: World, now: ReadonlyMap<Id, Belief>): ReadonlyMap<Id, Belief>[] {
  world.network.forgetOldTellings()
  const beliefs = new Map([...now].map(([id, belief]) => [id, [belief]]))
  for (const adoption of world.network.adoptions) {
    const known = beliefs.get(adoption.asker) ?? []
    const [first, last] = [known[0], known[known.length - 1]]
    const next = [adopt(adoption, last, world.profile.successors)]
    if (first !== last) next.push(adopt(adoption, first, world.profile.successors))
    const added = next.filter((one) => one !== null)
    if (added.length > 0) beliefs.set(adoption.asker, [...known, ...added])
  }
  const depth = Math.max(1, ...[...beliefs.values()].map((one) => one.length))
  return Array.from(
    { length: depth },
    (_, at) => new Map([...beliefs].map(([id, one]) => [id, one[Math.min(at, one.length - 1)] as Belief]))
  )
}

/**
 * Whom each node can ask, with every answer that is on its way applied. The theorem's nodes ask whatever id stands in their
 * list; ours need an address, which padding has not, even where it is the id of a live node by chance.
 */
function addressed(world: World): Map<Id, Set<Id>> {
  const known = new Map<Id, Set<Id>>()
  const add = (id: Id, refs: readonly NodeRef[]): void => {
    const ids = refs.filter((ref) => ref.address !== '').map((ref) => ref.id)
    known.set(id, new Set([...(known.get(id) ?? []), ...ids]))
  }
  for (const { id, node } of world.up()) {
    if (node?.isOnRing !== true) continue
    // A node that is alone on its list looks for everybody whom it has heard of.
    add(id, node.successors()[0]?.id === id ? world.slots.map((slot) => node.ref(slot.id)) : node.successors())
  }
  for (const { asker, answer } of world.network.adoptions) add(asker, [answer.node, ...answer.successors])
  return known
}

interface Outlook {
  readonly rings: readonly ReadonlyMap<Id, Belief>[]
  /** The members: who is about to join believes something in `rings`, and is there for nobody yet. */
  readonly now: ReadonlyMap<Id, Belief>
  readonly known: ReadonlyMap<Id, ReadonlySet<Id>>
  /** Leavers: until they are gone, a joiner may copy their lists, with all that these skip. */
  readonly answering: ReadonlySet<Id>
}

function survives(
  { rings, now, known, answering }: Outlook,
  gone: ReadonlySet<Id>,
  r: number,
  small: boolean
): boolean {
  const lives = (id: Id): boolean => now.has(id) && !gone.has(id)
  let unskipped = new Set([...now.keys()].filter(lives))
  // Below r + 1 nodes everybody knows everybody: somebody must be left, and known.
  if (unskipped.size < Math.min(r + 1, 2)) return false
  for (const ring of rings) {
    const left = new Map([...ring].filter(([id]) => !gone.has(id)))
    for (const [id, { succ }] of left) {
      const reaches = (one: Id): boolean => one !== id && lives(one) && known.get(id)?.has(one) === true
      const isMet = ([other, belief]: [Id, Belief]): boolean =>
        reaches(other) || (other !== id && belief.succ.includes(id))
      const head = succ[0] as Id
      if (!(head === id ? [...left].some(isMet) : succ.some(reaches))) return false
      // Before its head has left, the node may copy that one's list in place of its own.
      const copied = answering.has(head) ? ring.get(head)?.succ.slice(0, r - 1) : undefined
      if (gone.has(head) && !small && copied?.some(lives) === false) return false
    }
    const here = principals(new Map([...ring].filter(([id]) => left.has(id) || answering.has(id))))
    unskipped = new Set([...unskipped].filter((id) => here.has(id)))
  }
  return small || unskipped.size >= r + 1
}

/** What a node believes once it has applied an answer; null when the answer changes nothing for it. */
function adopt({ asker, answer }: Adoption, belief: Belief | undefined, r: number): Belief | null {
  const head = answer.node.id
  const told = { pred: answer.predecessor.id, succ: answer.successors.map((ref) => ref.id) }
  if (head === asker) return null
  if (belief === undefined) return join(asker, head, told, r)
  // Others ask as well, to look after their fingers; what they hear changes no list.
  const first = belief.succ[0] as Id
  if (head !== first && !between(asker, head, first)) return null
  const state = { self: asker, succ: [head, ...belief.succ.slice(1)], pred: belief.pred }
  return stabilizeFromSuccessor(SPACE_160, state, told, r).state
}
