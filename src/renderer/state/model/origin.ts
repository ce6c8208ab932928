/** Chooses the node at which a request starts when the user leaves that open. Pure. */
import { hopCount } from '../../../shared/model/hops'
import { clockwiseFrom, type Id } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import { viewOf } from './key-view'
import type { LabView } from './lab-view'
import { routeOf } from './route'

/** Each candidate costs a computed route. */
const MAX_CANDIDATES = 32

/**
 * The running node whose route to `target` is most worth watching; null if there is none. Most nodes of a small ring
 * have the owner in their successor list, so a random one would rarely use a finger.
 */
export function originFor(lab: LabView, target: Id, op: LookupView['op']): Id | null {
  const running = lab.nodes.filter(({ state, outside }) => state === 'running' && outside !== true)
  const stride = Math.ceil(running.length / MAX_CANDIDATES)
  const holders = new Set(viewOf(lab.nodes, target)?.members.map(({ id }) => id))
  // Clockwise from the key, so that the farthest node wins a tie.
  const candidates = running.map(({ id }) => id).sort(clockwiseFrom(target))
  const ranked = candidates
    .filter((_, index) => index % stride === 0)
    .map((id) => ({ id, merits: meritsOf(routeOf(lab, id, target, null, op), holders.has(id)) }))
    .sort((a, b) => b.merits.map((merit, i) => merit - (a.merits[i] ?? 0)).find((gap) => gap !== 0) ?? 0)
  return ranked[0]?.id ?? null
}

/** Most important first. An origin that holds the key would blur the difference between asking and storing. */
function meritsOf(route: LookupView, isHolder: boolean): number[] {
  const fingers = route.path.filter(({ via, ok }) => ok && via === 'finger').length
  const isOwner = route.owner === route.origin
  return [Number(route.ok), Number(fingers > 0), Number(!isOwner), Number(!isHolder), fingers, hopCount(route)]
}
