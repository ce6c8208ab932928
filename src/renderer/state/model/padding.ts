import { type IsPadding, paddingIn } from '../../../shared/model/padding'
import type { Id } from '../../../shared/ring/ids'
import type { LabView } from './lab-view'

const cache = new WeakMap<LabView, IsPadding>()

/** Whether an entry of a successor list is padding. It reads a view's log once, and only for an id that is not listed. */
export function isPaddingIn(lab: LabView, id: Id): boolean {
  if (lab.byId.has(id)) return false
  const isPadding = cache.get(lab) ?? paddingIn(lab, lab.events)
  cache.set(lab, isPadding)
  return isPadding(id)
}
