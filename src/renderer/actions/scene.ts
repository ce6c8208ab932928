/** Sets the stage for a step of a lesson or a guided scenario. */
import type { ServiceName } from '../../shared/services'
import { windowStore } from '../state/lab'
import { clearCaptions } from '../state/narrative'
import { stage } from '../state/stage-handle'
import { select } from './window'

/** Removes what earlier steps left on screen: the selection, its route, the open view, the caption and the zoom. */
export function clearScene(): void {
  select(null)
  windowStore.update((state) => ({ ...state, pinned: null, outcome: { state: 'idle' } }))
  clearCaptions()
  stage()?.fit()
}

/** Shows a service's panel and its layer on the ring. */
export function openView(service: ServiceName): void {
  windowStore.update((state) => ({ ...state, pinned: { kind: 'service', service } }))
}
