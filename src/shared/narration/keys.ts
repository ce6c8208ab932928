/** The keys that a narration names, and the words for them. Pure. */
import type { Narration } from '../model/schemas/narration'
import { type Id, isDecimal, keyLabel } from '../ring/ids'
import { keyText } from '../ring/key-text'
import { count, plural } from '../util/words'
import { listed, verb } from '../wording/lists'

/** The number of keys that a narration names, unless more are followed. */
export const NAMED_KEYS = 3
/** A longer name would take the room of the caption. */
const MAX_NAME_LETTERS = 24

/** The name of a key on its chip and in captions. On a small ring that is its id, as in the Chord paper. */
export const keyName = ({ key, id }: { key: string; id: Id }): string => (isDecimal(id) ? keyLabel(id) : keyText(key))

/** The user knows a followed key by its name, so that is shown on a small ring too. */
export const followedName = ({ key, id }: { key: string; id: Id }): string =>
  isDecimal(id) ? `${keyText(key)} (${keyLabel(id)})` : keyText(key)

export const keyCount = ({ keys }: Narration): number => keys?.total ?? 0

/** The range that the close-up names and the ring marks. A part of a node's range can end at a node that is long gone. */
export const markedRange = ({ keys, start, subject }: Narration): readonly [start: Id, end: Id] =>
  keys?.wholeRange === undefined ? [start, subject] : [keys.wholeRange.start, keys.wholeRange.end]

export const shortName = (name: string): string =>
  [...name].length > MAX_NAME_LETTERS ? `${[...name].slice(0, MAX_NAME_LETTERS - 1).join('')}…` : name

/**
 * "the 13 keys", or "apple and 12 other keys". A part of a node's keys is "the keys shown (13 of 21)". With `isFirst`,
 * the words begin a sentence.
 */
export function theKeys(narration: Narration, isFirst = false): string {
  const { sample = [], followed = 0, whole } = narration.keys ?? {}
  const total = keyCount(narration)
  const names = sample.slice(0, Math.min(followed, NAMED_KEYS)).map(shortName)
  const others = total > names.length ? [plural(total - names.length, 'other key')] : []
  const part = whole === undefined ? '' : ` (${count(total)} of ${total === 0 ? plural(whole, 'key') : count(whole)})`
  if (names.length > 0) return listed([...names, ...others]) + part
  const noun = total === 0 ? 'range' : total === 1 ? 'key' : part === '' ? plural(total, 'key') : 'keys'
  return `${isFirst ? 'The' : 'the'} ${noun}${part && ` shown${part}`}`
}

/** The words for all keys of the node: "the 21 keys (13 shown)" if the close-up follows only a part of them. */
export function allKeys(narration: Narration): string {
  if (narration.keys?.whole === undefined) return theKeys(narration)
  const { whole, ...keys } = narration.keys
  return `${theKeys({ ...narration, keys: { ...keys, total: whole } })} (${count(keys.total)} shown)`
}

/** "the 13 keys are lost". The count of a wider loss is in the same sentence, because a small window omits the next. */
export function keysAreLost(narration: Narration, isFirst = false): string {
  const { keys, lostKeys = 0 } = narration
  const total = keyCount(narration)
  if (lostKeys <= total) return `${theKeys(narration, isFirst)} ${verb(total, 'are', 'is')} lost`
  return `${plural(lostKeys, 'key')} are lost, including ${theKeys(narration)}${keys?.followed ? '' : ' shown'}`
}
