/** The fields of a `NodeView` that the picture depends on. */
import { idSpace, turnOf, type Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type FingerSpan } from '../../../shared/model/types'
import type { RingMember, RingMemberState } from '../../state/model/members'

export type { Id } from '../../../shared/ring/ids'

export interface RingNode {
  id: Id
  address: string
  state: RingMemberState
  sinceMs: number
  predecessor: Id
  successors: readonly Id[]
  fingers: readonly FingerSpan[]
  servedFrom: Id | null
  /** The true position on the circle. */
  turn: number
}

export const LIVE_STATES_SET: ReadonlySet<RingMemberState> = new Set([...LIVE_STATES, 'foreign', 'faulty'])

/**
 * Converts the latest views to ring nodes. Unchanged nodes, and an unchanged list, keep their identity, because rates
 * change many times a second while the picture does not.
 */
export function ringNodes(
  views: readonly RingMember[],
  bits: number,
  before: readonly RingNode[]
): readonly RingNode[] {
  const space = idSpace(bits)
  const known = new Map(before.map((node) => [node.id, node]))
  const nodes = views.map((view) => {
    const old = known.get(view.id)
    return old !== undefined && drawsSame(old, view) ? old : pictured(view, turnOf(space, view.id))
  })
  const same = nodes.length === before.length && nodes.every((node, index) => node === before[index])
  return same ? before : nodes
}

function pictured(view: RingMember, turn: number): RingNode {
  const { id, address, state, sinceMs, predecessor, successors, fingers, servedFrom } = view
  return { id, address, state, sinceMs, predecessor, successors, fingers, servedFrom, turn }
}

function drawsSame(old: RingNode, view: RingMember): boolean {
  return (
    old.state === view.state &&
    old.sinceMs === view.sinceMs &&
    old.predecessor === view.predecessor &&
    old.servedFrom === view.servedFrom &&
    sameList(old.successors, view.successors, (a, b) => a === b) &&
    sameList(old.fingers, view.fingers, (a, b) => a.node === b.node && a.from === b.from && a.to === b.to)
  )
}

function sameList<T>(a: readonly T[], b: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return a === b || (a.length === b.length && a.every((item, index) => same(item, b[index] as T)))
}
