/** A viewer's lookup, which never leaves the viewer's window. */
import type { Id } from '../../shared/ring/ids'
import type { LookupView } from '../../shared/model/types'
import { shownLab, windowStore } from '../state/window/lab'
import { routeOf } from '../state/model/route'
import { originFor } from '../state/model/origin'

/**
 * The route to an id on the displayed ring; null if no node is running. It starts at the selected node, or else at one
 * whose route is worth watching.
 */
export function computeRoute(target: Id, key: string | null): LookupView | null {
  const state = windowStore.get()
  const lab = shownLab(state)
  const selected = state.selection?.kind === 'node' ? lab.byId.get(state.selection.id) : undefined
  const origin = selected?.state === 'running' ? selected.id : originFor(lab, target, 'lookup')
  return origin === null ? null : routeOf(lab, origin, target, key)
}
