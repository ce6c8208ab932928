/** Reads the position for a new node from an id, a key's name, or the label of a key's id. */
import { addToId, type Id, idSpace, keyLabel, MAX_DECIMAL_BITS, parseLabel } from '../../../shared/ring/ids'
import { keyOf } from '../../../shared/ring/key-text'
import { idOfKey } from '../model/route'
import { keyPage } from './sources'

/** Whether the text can only be a key's name. A number that is out of range is a mistyped id. */
export const isKeyName = (text: string, bits: number): boolean =>
  !(bits > MAX_DECIMAL_BITS ? /^(0x)?[\da-f ]*$/i : /^[NK]?[\d.-]*$/i).test(text.trim())

/** A node at a key's id owns that key. A key's label is only the start of its id, so it stands for the whole id. */
export async function positionOf(text: string, bits: number): Promise<Id> {
  const name = keyOf(text.trim())
  const ofName = idOfKey(name, bits)
  if (isKeyName(text, bits)) return ofName
  const id = parseLabel(idSpace(bits), text)
  const label = keyLabel(id)
  const isLabel = bits > MAX_DECIMAL_BITS && label === text.trim().toLowerCase()
  const [named, labelled] = await Promise.all([
    keysIn(ofName, ofName, bits),
    isLabel ? keysIn(id, label.padEnd(id.length, 'f'), bits) : []
  ])
  // Names such as "cafe" are hexadecimal too.
  return named.some(({ key }) => key === name) ? ofName : (labelled[0]?.id ?? id)
}

/** The stored keys from `first` to `last`, the last one first. */
async function keysIn(first: Id, last: Id, bits: number): Promise<readonly { key: string; id: Id }[]> {
  const within = { after: addToId(idSpace(bits), first, -1n), upTo: last }
  const answer = await keyPage({ within, sort: 'id', descending: true })
  return answer.ok ? answer.value.rows : []
}
