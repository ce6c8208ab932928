/**
 * Tracks which node stores which key of a narration's range. It begins with a listing, and follows every write, drop and
 * crash from then on, so that each claim about a key comes from the moment that is shown. Pure.
 */
import type { Recorded } from '../model/events'
import type { Narration, NarrationKeys } from '../model/schemas/narration'
import { clockwiseFrom, type Id, inArc } from '../ring/ids'
import { unique } from '../wording/lists'
import { followedName, keyName, NAMED_KEYS } from './keys'
import { isLive, membersAt, type RingState } from './ring-state'

/** `holders` include the nodes that hang. A key is deleted while some node stores its tombstone. `expiresAt` is in Unix ms. */
export interface ListedKey {
  readonly key: string
  readonly id: Id
  readonly holders: readonly Id[]
  readonly tombstones?: readonly Id[]
  readonly expiresAt?: number | null
  /** The holders of an older write, with its expiry. */
  readonly stale?: Readonly<Record<Id, number | null>>
}

/** The number of keys in (start, end], up to `MAX_LISTED_KEYS` of them, and the followed keys in any range. */
export interface KeyListing {
  readonly start: Id
  readonly end: Id
  readonly total: number
  readonly keys: readonly ListedKey[]
  readonly followed?: readonly ListedKey[]
  /** All keys of the range's node, arc by arc, if the range is only a part of them. */
  readonly whole?: readonly KeyListing[] | undefined
}

/** In a larger range, the listed keys stand for the others. */
export const MAX_LISTED_KEYS = 500

/** `crashed` are the nodes that stored it when they crashed, unless it had been deleted. */
interface TrackedKey extends ListedKey {
  readonly tombstones: readonly Id[]
  readonly crashed: readonly Id[]
  /** When each holder's copy expires. `expiresAt` is that of the newest write. */
  readonly expiries: Readonly<Record<Id, number | null>>
}

/** Where the listed keys of (start, end] and the followed keys are, and how many more keys the range has. */
export interface Placement {
  readonly start: Id
  readonly end: Id
  readonly keys: ReadonlyMap<string, TrackedKey>
  readonly unlisted: number
  readonly whole?: readonly Placement[] | undefined
  /** Set once a node has restarted with keys that no event names. Any count could then be too low. */
  readonly isIncomplete?: true
}

const NO_NODES = { holders: [], tombstones: [], crashed: [], expiries: {} }

/** The placement at the time of a listing. */
export function placementOf({ start, end, total, keys, followed = [], whole }: KeyListing): Placement {
  const trackedOf = (row: ListedKey): TrackedKey => ({
    ...NO_NODES,
    ...row,
    expiries: {
      ...Object.fromEntries([...row.holders, ...(row.tombstones ?? [])].map((node) => [node, row.expiresAt ?? null])),
      ...row.stale
    }
  })
  const tracked = new Map([...keys, ...followed].map((row) => [row.key, trackedOf(row)]))
  const further = followed.filter(
    ({ key, id, holders, tombstones = [] }) =>
      holders.length > 0 && tombstones.length === 0 && inArc(start, id, end) && !keys.some((row) => row.key === key)
  )
  const unlisted = Math.max(0, total - keys.length - further.length)
  return { start, end, keys: tracked, unlisted, whole: whole?.map((arc) => placementOf({ ...arc, followed })) }
}

const without = (ids: readonly Id[], id: Id): Id[] => ids.filter((one) => one !== id)

const dropping = (node: Id, { holders, tombstones }: TrackedKey): Partial<TrackedKey> => ({
  holders: without(holders, node),
  tombstones: without(tombstones, node)
})

const isLost = ({ holders, crashed }: TrackedKey): boolean => holders.length === 0 && crashed.length > 0

/** If the newest write vanishes with a node, an older one counts again, with its own expiry. */
function expiryWithout(node: Id, { holders, expiries, expiresAt = null }: TrackedKey): number | null {
  const left = without(holders, node).map((holder) => expiries[holder] ?? null)
  return expiries[node] !== expiresAt || left.length === 0 || left.includes(expiresAt) ? expiresAt : (left[0] ?? null)
}

/** The placement after an event. Applying an event that the listing already reflects does no harm. */
export function placementAfter(before: Placement, event: Recorded, world: RingState): Placement {
  const { followed, hasGaps } = world
  const placement = before.whole
    ? { ...before, whole: before.whole.map((arc) => placementAfter(arc, event, world)) }
    : before
  const changing = (keys: Iterable<TrackedKey>, change: (key: TrackedKey) => Partial<TrackedKey>): Placement => {
    const next = new Map(placement.keys)
    for (const key of keys) next.set(key.key, { ...key, ...change(key) })
    return { ...placement, keys: next }
  }
  switch (event.type) {
    case 'record-written': {
      const { key, keyId: id, node, cause, deleted, expiresAtMs = null } = event
      const isWanted =
        (placement.unlisted === 0 && inArc(placement.start, id, placement.end)) ||
        followed.some((one) => one.key === key)
      const isNew = isWanted && !deleted && (cause === 'put' || cause === 'restore')
      const known = placement.keys.get(key) ?? (isNew ? { key, id, ...NO_NODES, expiresAt: expiresAtMs } : null)
      if (known === null) return placement
      // The copy of a tombstone can arrive after the key has been put again.
      const isDeletion = deleted && (cause === 'delete' || cause === 'restore' || known.tombstones.length > 0)
      return changing([known], (old) => ({
        ...dropping(node, old),
        ...(cause === 'put' && { tombstones: [], crashed: [], expiresAt: expiresAtMs }),
        ...(cause === 'restore' && !deleted && { tombstones: [] }),
        ...(cause === 'restore' && old.holders.length === 0 && { expiresAt: expiresAtMs }),
        ...(isDeletion && { tombstones: unique([...old.tombstones, node]), crashed: [] }),
        ...(!deleted && { holders: unique([...old.holders, node]), expiries: { ...old.expiries, [node]: expiresAtMs } })
      }))
    }
    case 'record-dropped': {
      const known = placement.keys.get(event.key)
      if (known === undefined) return placement
      // A spare copy of an older write expires by itself.
      const isOlder = (known.expiries[event.node] ?? known.expiresAt) !== known.expiresAt
      return changing([known], (old) => ({
        ...dropping(event.node, old),
        ...(event.cause !== 'handed-off' && !isOlder && { expiresAt: 0 })
      }))
    }
    case 'node-state': {
      const { node, after } = event
      if (event.hasUnreportedKeys) return { ...placement, isIncomplete: true }
      if (after === 'starting') {
        const keys = [...placement.keys.values()]
        // Without the keys that only this node had, a count of the range's lost keys would be too low.
        const isPartial = keys.some((key) => isLost(key) && without(key.crashed, node).length === 0)
        return changing(keys, (old) => ({ crashed: isPartial && isLost(old) ? [] : without(old.crashed, node) }))
      }
      if (after === 'hung' || isLive({ state: after })) return placement
      return changing(placement.keys.values(), (old) => ({
        ...dropping(node, old),
        expiresAt: expiryWithout(node, old),
        ...(after === 'crashed' &&
          old.holders.includes(node) &&
          old.tombstones.length === 0 && { crashed: [...old.crashed, node] })
      }))
    }
    case 'transfer':
    case 'view-changed': {
      // A busy stream omits writes, but never these events.
      if (hasGaps !== true || (event.type === 'transfer' && event.phase !== 'committed')) return placement
      const nodes = event.type === 'transfer' ? [event.from, event.to] : event.members
      const shared = [...placement.keys.values()].filter(
        ({ id, holders }) => inArc(event.start, id, event.end) && holders.some((node) => nodes.includes(node))
      )
      return changing(shared, ({ holders }) => ({ holders: unique([...holders, ...nodes]) }))
    }
    default:
      return placement
  }
}

/**
 * The keys that a narration speaks of, and the nodes that have them all or had them when they crashed. If the range has
 * lost keys, it speaks of those, unless a followed key is among the others.
 */
export function keysIn(
  narration: Narration,
  placement: Placement,
  world: RingState
): { keys: NarrationKeys; holders: Id[] } {
  const { start, subject, members } = narration
  const isFollowed = ({ key }: TrackedKey): boolean => world.followed.some((one) => one.key === key)
  const isStored = ({ holders }: TrackedKey): boolean => holders.length > 0
  const exists = ({ tombstones, expiresAt }: TrackedKey): boolean =>
    tombstones.length === 0 && (expiresAt ?? Infinity) > world.startedAt + world.atMs
  const existing = [...placement.keys.values()].filter(exists)
  const all = placement.whole ?? [placement]
  const inside = existing.filter(({ id }) => inArc(start, id, subject))
  const [stored, lost] = [inside.filter(isStored), inside.filter(isLost)]
  const isOfLoss = lost.length > 0 && (lost.some(isFollowed) || !stored.some(isFollowed))
  const group = isOfLoss ? lost : stored
  const nodesOf = (key: TrackedKey): Id[] => [...key.holders, ...key.crashed.slice(-world.replicas)]
  const followed = group.filter(isFollowed)
  const named = unique([...followed, ...group.slice(0, NAMED_KEYS)]).slice(0, Math.max(NAMED_KEYS, followed.length))
  const [first] = group
  const holders = first && nodesOf(first).filter((node) => group.every((key) => nodesOf(key).includes(node)))
  const answers = (node: Id): boolean => isLive(world.ring.get(node))
  const isScattered = holders?.some(answers) === false && group.some((key) => key.holders.some(answers))
  const staying = existing.flatMap((key) => {
    const [owner] = narration.kind === 'join' && isFollowed(key) && isStored(key) ? membersAt(key.id, world) : []
    return owner === undefined || !answers(owner) || all.some((arc) => inArc(arc.start, key.id, arc.end))
      ? []
      : [{ name: followedName(key), owner }]
  })
  const total = group.length + placement.unlisted
  const countIn = (arc: Placement): number =>
    [...arc.keys.values()].filter((key) => exists(key) && isStored(key) && inArc(arc.start, key.id, arc.end)).length
  const whole = all.reduce((sum, arc) => sum + countIn(arc) + arc.unlisted, 0)
  const [arc, ...otherArcs] = isOfLoss ? [] : (placement.whole ?? [])
  const isPart = arc !== undefined && otherArcs.length === 0 && inArc(arc.start, subject, arc.end)
  const keys: NarrationKeys = {
    total,
    ...(!isOfLoss && whole > total && { whole }),
    ...(isPart && { wholeRange: { start: arc.start, end: arc.end } }),
    sample: named.map((key) => (isFollowed(key) ? followedName(key) : keyName(key))),
    holders: named.map(nodesOf),
    fate: isOfLoss ? 'lost' : isScattered ? 'scattered' : 'stored',
    ...(followed.length > 0 && { followed: followed.length }),
    ...(staying.length > 0 && { staying })
  }
  return { keys, holders: holders?.sort(clockwiseFrom(subject)) ?? members }
}
