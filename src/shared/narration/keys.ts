/** The keys that a narration names, and the words for them. Pure. */
import type { Narration, NarrationKeys } from '../model/schemas/narration'
import { clockwiseFrom, type Id, inArc, isDecimal, keyLabel } from '../ring/ids'
import { keyText } from '../ring/key-text'
import { plural } from '../util/words'
import { listed } from '../wording/lists'
import { including } from './fold'
import { framed, type World } from './frame'

export interface ListedKey {
  readonly key: string
  readonly id: Id
  readonly holders: readonly Id[]
}

/** The number of keys in a range, the first few, and the followed keys that are stored, in any range. */
export interface KeyListing {
  readonly total: number
  readonly rows: readonly ListedKey[]
  readonly followed: readonly ListedKey[]
}

/** The number of keys that a narration names, unless more are followed. */
export const NAMED_KEYS = 3
/** A longer name would take the room of the caption. */
const MAX_NAME_LETTERS = 24

/** The name of a key on its chip and in captions. On a small ring that is its id, as in the Chord paper. */
export const keyName = ({ key, id }: { key: string; id: Id }): string => (isDecimal(id) ? keyLabel(id) : keyText(key))

/** The user knows a followed key by its name, so that is shown on a small ring too. */
export const followedName = ({ key, id }: { key: string; id: Id }): string =>
  isDecimal(id) ? `${keyText(key)} (${keyLabel(id)})` : keyText(key)

/** The names for the narration's range: the followed keys first. */
export function namesOf({ kind, start, subject }: Narration, { total, rows, followed }: KeyListing): NarrationKeys {
  const inside = followed.filter(({ id }) => inArc(start, id, subject))
  const others = rows.filter(({ key }) => !inside.some((one) => one.key === key))
  const sample = [...inside.map(followedName), ...others.map(keyName)].slice(0, Math.max(NAMED_KEYS, inside.length))
  const staying = followed.flatMap((row) => {
    const [owner] = [...row.holders].sort(clockwiseFrom(row.id))
    return kind !== 'join' || inside.includes(row) || owner === undefined ? [] : [{ name: followedName(row), owner }]
  })
  return {
    total,
    sample,
    ...(inside.length > 0 && { followed: inside.length }),
    ...(staying.length > 0 && { staying })
  }
}

/** Adds the keys of the range, as listed just before the action. */
export function withKeys(narration: Narration, listing: KeyListing, world: World): Narration {
  const keys = namesOf(narration, listing)
  const rows = [...listing.rows, ...listing.followed.filter(({ id }) => inArc(narration.start, id, narration.subject))]
  const stored = (rows[0]?.holders ?? [])
    .filter((node) => rows.every(({ holders }) => holders.includes(node)))
    .sort(clockwiseFrom(narration.start))
  const holders = stored.reduce(including, narration.holders)
  if (narration.firstMembers.length > 0) {
    const spares = stored.filter((node) => !narration.holders.includes(node))
    return framed({ ...narration, keys, holders, ...(spares.length > 0 && { spares }) }, world)
  }
  // The owner had stopped before the narration began, and no other node reports its replica set.
  const members = narration.members.length > 0 ? narration.members : stored
  return framed({ ...narration, keys, firstMembers: stored, members, holders }, world)
}

/** How many keys the range has, with those that were put during the narration. */
export const keyCount = ({ keys }: Narration): number => (keys?.total ?? 0) + (keys?.added?.length ?? 0)

export const shortName = (name: string): string =>
  [...name].length > MAX_NAME_LETTERS ? `${[...name].slice(0, MAX_NAME_LETTERS - 1).join('')}…` : name

/** The keys that the range had before the action. */
export const earlierKeys = (narration: Narration): Narration =>
  narration.keys === null ? narration : { ...narration, keys: { ...narration.keys, added: [] } }

/** "the 13 keys", or "apple and 12 other keys". With `isFirst`, the words begin a sentence. */
export function theKeys(narration: Narration, isFirst = false): string {
  const { sample = [], followed = 0, added = [] } = narration.keys ?? {}
  const total = keyCount(narration)
  const names = [...added.map(({ name }) => name), ...sample.slice(0, followed)].slice(0, NAMED_KEYS).map(shortName)
  const others = total > names.length ? [plural(total - names.length, 'other key')] : []
  if (names.length > 0) return listed([...names, ...others])
  return `${isFirst ? 'The' : 'the'} ${total === 0 ? 'range' : total === 1 ? 'key' : plural(total, 'key')}`
}
