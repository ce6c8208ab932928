/** Chooses the nodes that a torture run may kill without leaving the guarantees (docs/run/guarantees.md). */
import { majorityOf } from '../../../shared/ring/consistency'
import type { RangeView } from '../../../shared/model/schemas/node'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'

/** The incarnation id of a node that coordinates a view. */
export const lifeOf = ({ views }: NodeView): string | undefined => views?.[0]?.members[0]?.life

/**
 * The running nodes whose death would leave at least half of every view alive. `killed` holds the incarnation ids of
 * earlier victims. With one copy no node would qualify, so all do, and the run excuses the keys that they held.
 */
export function killable(nodes: readonly NodeView[], replicas: number, killed: ReadonlySet<string>): NodeView[] {
  if (replicas === 1) return nodes.filter(({ state }) => state === 'running')
  const isUp = (node: NodeView): boolean => node.state === 'hung' || LIVE_STATES.includes(node.state)
  const up = nodes.filter((node) => isUp(node) && !killed.has(lifeOf(node) ?? ''))
  const ring = up.filter((node) => lifeOf(node) !== undefined).sort((a, b) => (a.id < b.id ? -1 : 1))

  const canLoseOne = ({ members, state }: RangeView): boolean => {
    const dead = members.filter(({ id, life }) => killed.has(life) || !up.some((node) => node.id === id))
    // The members of the next view are unknown.
    return state !== 'changing' && dead.length + 1 < majorityOf(members.length)
  }
  const isSound = (i: number): boolean => {
    const { servedFrom, views = [] } = ring.at(i % ring.length) as NodeView
    // A gap is the range of a dead coordinator, whose view no node reports.
    return servedFrom === ring.at((i - 1) % ring.length)?.id && views.every(canLoseOne)
  }
  const views = ring.flatMap((node) => node.views ?? [])
  return ring.filter(({ id, state }, i) => {
    // It may become a member for the ranges before it at any moment.
    const isAmongSound = Array.from({ length: replicas + 1 }, (_, back) => i - back).every(isSound)
    const held = views.filter(({ members }) => members.some((member) => member.id === id))
    return state === 'running' && isAmongSound && held.every(canLoseOne)
  })
}
