/** Sets the stage for a step of a lesson or a guided scenario. */
import type { ServiceName } from '../../shared/model/services/registry'
import type { Subject } from '../../shared/walkthrough/types'
import { windowStore } from '../state/window/lab'
import { clearCaptions } from '../state/stage/summaries'
import { stage } from '../state/stage/stage-handle'
import { closeWalkthrough, replayLatest } from './player'
import { select } from './window'

/** Removes what earlier steps left on screen: selection, route, view, walkthrough, caption and zoom. */
export function clearScene(): void {
  select(null)
  closeWalkthrough()
  windowStore.update((state) => ({ ...state, pinned: null, outcome: { state: 'idle' }, hasSubmitFailed: false }))
  clearCaptions()
  stage()?.fit()
}

/** Shows a service's panel and its layer on the ring. */
export function openView(service: ServiceName): void {
  windowStore.update((state) => ({ ...state, pinned: { kind: 'service', service } }))
}

/** Plays the walkthrough of the latest event of a kind, together with the events that came with it. */
export function openWalkthrough(kind: Subject['kind']): Promise<void> {
  // The walkthrough needs the room that the inspector takes.
  select(null)
  return replayLatest(kind)
}
