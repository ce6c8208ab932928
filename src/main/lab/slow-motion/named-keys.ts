/** Keeps the keys that a narration names up to date while the user follows, puts and deletes keys. Pure. */
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Recorded } from '../../../shared/model/events'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { FollowedKey } from '../../../shared/model/types'
import { including } from '../../../shared/narration/fold'
import type { World } from '../../../shared/narration/frame'
import { followedName, type KeyListing, namesOf, withKeys } from '../../../shared/narration/keys'

/** Asks for the keys in (start, end] at a lab time. Queries are numbered, so that a late answer is ignored. */
export interface KeyQuery {
  readonly number: number
  readonly start: Id
  readonly end: Id
  readonly atMs: number
  readonly followed: readonly FollowedKey[]
}

/** What a narration remembers about its keys. */
export interface Named {
  /** The range's keys before the action, less those deleted since. */
  readonly listing: KeyListing | null
  /** The keys that a put would add to the range: the followed ones that are not stored, and the deleted ones. */
  readonly absent: readonly string[]
}

export const NOTHING_NAMED: Named = { listing: null, absent: [] }

interface State {
  readonly narration: Narration
  readonly named: Named
}

/** The answer to a query. A later one only changes which keys are followed. */
export function withListing({ narration, named }: State, query: KeyQuery, answer: KeyListing, world: World): State {
  const followed = answer.followed.filter(({ key }) => !named.absent.includes(key))
  const unstored = query.followed.map(({ key }) => key).filter((key) => !followed.some((row) => row.key === key))
  const listing = { ...(named.listing ?? answer), followed }
  const next = { listing, absent: unstored.reduce(including, named.absent) }
  return named.listing === null
    ? { narration: withKeys(narration, listing, world), named: next }
    : renamed(narration, next)
}

function renamed(narration: Narration, named: Named): State {
  if (named.listing === null) return { narration, named }
  const added = narration.keys?.added
  return { narration: { ...narration, keys: { ...namesOf(narration, named.listing), ...(added && { added }) } }, named }
}

export function afterKeyEvent(state: State, event: Recorded): State {
  const { narration, named } = state
  const { keys, start, subject } = narration
  if (keys === null) return state
  if (event.type === 'lookup') {
    const { result, key, target } = event.lookup
    return result === 'deleted' && key !== null && inArc(start, target, subject) ? afterDelete(state, key) : state
  }
  if (event.type !== 'record-written' && event.type !== 'record-dropped') return state
  if (!named.absent.includes(event.key) || !inArc(start, event.keyId, subject)) return state
  const name = followedName({ key: event.key, id: event.keyId })
  const { added = [] } = keys
  const isStored = event.type === 'record-written' && !event.deleted
  const all = added.some((one) => one.name === name) ? added : [{ name, holders: [] }, ...added]
  const changed = (holders: Id[]): Id[] =>
    isStored ? including(holders, event.node) : holders.filter((node) => node !== event.node)
  const next = all
    .map((one) => (one.name === name ? { name, holders: changed(one.holders) } : one))
    .filter(({ holders }) => holders.length > 0)
  return { narration: { ...narration, keys: { ...keys, added: next } }, named }
}

function afterDelete(state: State, key: string): State {
  const { listing, absent } = state.named
  if (listing === null || absent.includes(key)) return state
  const isOther = (row: { key: string }): boolean => row.key !== key
  const { total, rows, followed } = listing
  const rest = { total: Math.max(0, total - 1), rows: rows.filter(isOther), followed: followed.filter(isOther) }
  return renamed(state.narration, { listing: rest, absent: [...absent, key] })
}
