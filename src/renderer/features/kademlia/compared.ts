/** Pairs the latest Kademlia search with the Chord lookup of the same key from the same node. Pure. */
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { LookupView, NodeView } from '../../../shared/model/types'
import type { SearchView } from '../../../shared/model/services/kademlia'

export interface Compared {
  readonly lookup: LookupView
  readonly search: SearchView
  /** How many other nodes the origin knows, in Chord and in Kademlia. */
  readonly known: { readonly chord: number; readonly kademlia: number }
}

/** Null if there was no Kademlia search before the displayed moment, or if its lookup has been discarded. */
export function comparedIn(lab: {
  readonly events: readonly Recorded[]
  readonly lookups: readonly LookupView[]
  readonly byId: ReadonlyMap<Id, NodeView>
}): Compared | null {
  const last = lab.events.findLast((event) => event.type === 'service' && event.what === 'found')
  const node = last?.type === 'service' ? lab.byId.get(last.node) : undefined
  const view = node?.services?.kademlia
  const search = view?.search ?? null
  if (node === undefined || view === undefined || search === null) return null
  const lookup = lab.lookups.findLast(({ origin, target }) => origin === node.id && target === search.id)
  if (lookup === undefined) return null
  const { id, predecessor, successors, fingers } = node
  const pointers = new Set([predecessor, ...successors, ...fingers.map((span) => span.node)])
  pointers.delete(id)
  return { lookup, search, known: { chord: pointers.size, kademlia: view.contacts } }
}
