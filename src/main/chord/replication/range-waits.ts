/** Finds the ranges that are not served because of silent nodes, so that the operator can be told. */
import { majorityOf } from '../../../shared/ring/consistency'
import type { NodeRef, RangeWait } from '../../../shared/model/types'
import { type Arc, common } from '../arcs'
import type { Peers } from '../peers'
import { anyAcceptorOf } from './acceptor-steps'
import type { MemberLiveness } from './member-liveness'
import type { Replica } from './replica'
import type { Suspects } from './suspects'
import type { View } from './view'
import type { ViewSearch } from './view-search'

export interface RangeWaitsDeps {
  readonly replica: Replica
  readonly peers: Peers
  readonly liveness: MemberLiveness
  readonly search: ViewSearch
  readonly suspects: Suspects
}

/** `own` is this node's range by the ring pointers, and `unknown` the parts of it for which no view was found. */
export function waitsOf(deps: RangeWaitsDeps, own: Arc, unknown: readonly Arc[]): RangeWait[] {
  const { peers, search, suspects, replica } = deps
  const waits = peers.hasSilent || search.hasFoundSilent ? waitsOfViews(deps, own) : []
  if (unknown.length === 0) return waits
  const named = [...suspects.silent, ...suspects.reported].filter(({ id }) => id !== replica.incarnation.id)
  const nodes = [...new Map(named.map((one) => [one.id, one])).values()]
  if (nodes.length > 0) for (const { start, end } of unknown) waits.push({ start, end, reason: 'newer-view', nodes })
  return waits
}

/** The waits of the views that this node belongs to, and of those in its range. */
function waitsOfViews(deps: RangeWaitsDeps, own: Arc): RangeWait[] {
  const { state } = deps.replica
  return state.known.flatMap((one) => {
    const arcs = anyAcceptorOf(state, one.view) === undefined ? common(one, own) : [one]
    const wait = arcs.length === 0 ? null : waitOf(deps, one.view)
    return wait === null ? [] : arcs.map(({ start, end }) => ({ start, end, ...wait }))
  })
}

function waitOf({ peers, liveness, search }: RangeWaitsDeps, view: View): Omit<RangeWait, keyof Arc> | null {
  const majority = majorityOf(view.members.length)
  const living = view.members.filter((one) => !liveness.isDead(one))
  const silent = living.filter(({ id }) => peers.isSilent(id)).map(({ id, address }): NodeRef => ({ id, address }))
  if (living.length - silent.length >= majority) return null
  if (silent.length > 0) return { reason: 'holders', nodes: silent }
  const suspects = search.silentFor(view)
  return suspects.length === 0 ? null : { reason: 'newer-view', nodes: [...suspects] }
}
