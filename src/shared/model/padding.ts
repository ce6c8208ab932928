/**
 * Recognizes the padding of a successor list. A node that drops its first successor appends the id after its last entry
 * (`dropHead` in src/main/chord/ring/steps.ts). Events and views carry only ids, and on a wide ring that id has the same
 * label as the entry before it.
 */
import { type Id, isDecimal, nodeLabel } from '../ring/ids'
import { MAX_SUCCESSORS } from '../ring/limits'
import type { LabEvent } from './events'
import type { LabState } from './types'

/** Tells whether an entry of a successor list is padding. */
export type IsPadding = (id: Id) => boolean

interface Lab {
  nodes: readonly { id: Id }[]
  settings: Pick<LabState['settings'], 'program'>
  health?: Pick<LabState['health'], 'strangers'>
}

/** The events of a file are not validated, so an id may be any text. */
const numberOf = (id: Id): bigint => (/^[0-9a-f]+$/.test(id) ? BigInt(`0x${id}`) : -1n)

/** Padding is an id that no node has, shortly after one that a node has. `nodes` includes those that are down. */
export function paddingAmong(nodes: ReadonlySet<Id>): IsPadding {
  return (id) => {
    if (nodes.has(id)) return false
    // On a small ring, every id is shortly after some node.
    if (isDecimal(id)) return true
    const before = (steps: number): Id => (numberOf(id) - BigInt(steps)).toString(16).padStart(id.length, '0')
    return Array.from({ length: MAX_SUCCESSORS }, (_, i) => before(i + 1)).some((one) => nodes.has(one))
  }
}

/** The test for a lab. Its log adds the nodes that are no longer listed. */
export function paddingIn({ nodes, settings, health }: Lab, log: readonly LabEvent[]): IsPadding {
  // A student's program does not pad, and its wrong entries must stay visible.
  if (settings.program === true) return () => false
  const known = new Set([...nodes, ...(health?.strangers ?? [])].map(({ id }) => id))
  for (const event of log) if (event.type === 'node-state') known.add(event.node)
  return paddingAmong(known)
}

/** Whether the change appended padding. The event alone shows this, even if a node has that id. */
export function hasPadded({ node, before, after, cause }: LabEvent & { type: 'successors-changed' }): boolean {
  const [last, added] = [before.at(-1), after.at(-1)]
  if ((cause !== 'dead' && cause !== 'leave') || last === undefined || added === undefined) return false
  const isNext = numberOf(added) === numberOf(last) + 1n || numberOf(added) === 0n
  return isNext && added !== node && after.slice(0, -1).join() === before.slice(1).join()
}

/** The label of an entry of a successor list. */
export const entryLabel = (id: Id, isPadding: IsPadding): string => (isPadding(id) ? 'padding' : nodeLabel(id))
