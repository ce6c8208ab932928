/** Asks what the user means by a label such as K54 in the key field, since hashing that text gives another id. */
import { type Id, idLabel, keyLabel, nodeLabel } from '../../shared/ring/ids'
import { keyText } from '../../shared/ring/key-text'
import { windowStore } from '../state/window/lab'
import { idOfKey } from '../state/model/route'
import { keysAt, labelIn, nameFor } from '../state/queries/typed-label'
import type { RequestForm } from '../state/window/window-state'
import { createStore } from '../ui/store'

/** One reading of a label. For `key`, `text` is what to type for that key. */
export type Meaning = { title: string; note: string } & (
  | { kind: 'key'; text: string }
  | { kind: 'lookup' | 'node'; id: Id }
)

export interface LabelChoice {
  typed: string
  /** The most likely meaning is first. */
  meanings: readonly Meaning[]
}

/** The open question, or null. */
export const labelChoice = createStore<LabelChoice | null>(null)

const MAX_KEYS = 4
const VERBS = { get: 'Get', put: 'Put', delete: 'Delete' } as const

/** What the form's key may mean; null if it is an ordinary name, or the name of a stored key. */
export async function choiceFor({ op, key: typed }: RequestForm): Promise<LabelChoice | null> {
  const { settings, byId } = windowStore.get().live
  const label = labelIn(typed, settings.bits)
  if (label === null) return null
  const { kind, id } = label
  const hashed = idOfKey(typed, settings.bits)
  const [keys, namesakes] = await Promise.all([keysAt(id), keysAt(hashed)])
  // A plain number is a common name for a key, so it counts as a label only beside a key with that id.
  if (namesakes.includes(typed) || (kind === 'number' && keys.length === 0)) return null
  const ofKey = (name: string, note: string, text = keyText(name)): Meaning => ({
    kind: 'key',
    title: `${VERBS[op]} “${name}”`,
    note,
    text
  })
  const meanings: Meaning[] = []
  if (kind === 'node' && byId.has(id))
    meanings.push({ kind: 'node', id, title: `Show ${nodeLabel(id)}`, note: 'the node' })
  if (kind !== 'node') {
    meanings.push(...keys.slice(0, MAX_KEYS).map((name) => ofKey(name, `the key at ${keyLabel(id)}`)))
    if (op === 'put') meanings.push(ofKey(nameFor(id, settings.bits, keys), `a new key at ${keyLabel(id)}`))
  }
  meanings.push(
    { kind: 'lookup', id, title: `Look up id ${idLabel(id)}`, note: 'finds its owner' },
    // In quotes, the text is a name and no label.
    ofKey(typed, `as a name, which hashes to ${keyLabel(hashed)}`, JSON.stringify(typed))
  )
  return { typed, meanings }
}
