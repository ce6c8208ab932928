/** Clocks of nodes that follow one of them, or agree: what can be ordered, what is shown, and what is true. */
import { z } from 'zod'
import { nodeName } from '../formats/condition'
import type { FaultView } from '../api/fault'
import type { Id } from '../ids'
import { MAX_AGREEING } from '../limits'
import { seconds } from '../util/words'
import type { ServiceWords } from './words'

const id = z.string()
const ms = z.number()

export const timeOrder = z.discriminatedUnion('do', [
  /** Keeps to the clock of another node. */
  z.strictObject({ do: z.literal('follow'), nodes: z.array(nodeName).length(1, 'one node is followed') }),
  /** Keeps to the mean of the clocks of these nodes, as they run by themselves; the node itself is one of them. */
  z.strictObject({ do: z.literal('agree'), nodes: z.array(nodeName).min(1).max(MAX_AGREEING) }),
  /** Compares now, and not only when it is time to. */
  z.strictObject({ do: z.literal('compare') }),
  /** Compares no more. What was corrected until then stays. */
  z.strictObject({ do: z.literal('stop') })
])

export const timeView = z.strictObject({
  does: z.enum(['follow', 'agree', 'nothing']),
  /** With whom it compares its clock. */
  nodes: z.array(id),
  /** Its clock is off from theirs by so much at most, as far as it can know; null before it has compared. */
  withinMs: ms.nullable(),
  /** How long ago it compared, ms. */
  agoMs: ms,
  /** How far the clock was corrected. */
  steeredMs: ms
})
export type TimeView = z.output<typeof timeView>

export const timeWords: ServiceWords = {
  title: 'Clocks',
  predicates: { T1: 'ErrorWithinBound' },
  describe: (what, { nodes, byMs }, short) => {
    const named = Array.isArray(nodes) ? nodes.map(short).join(', ') : ''
    if (what === 'follow') return `follows the clock of ${named}`
    if (what === 'agree') return `keeps to the mean of its clock and those of ${named}`
    if (what === 'stop') return 'compares its clock no more'
    const size = Math.abs(Number(byMs))
    return `put its clock ${Number(byMs) < 0 ? 'back' : 'ahead'} by ${size < 1000 ? `${size.toFixed(0)} ms` : seconds(size)}`
  }
}

/** How far the clock of a node would be ahead without corrections, ms: what faults do to it. */
export function faultyMs(node: Id, faults: readonly FaultView[], atMs: number): number {
  let aheadMs = 0
  for (const { what, state, sinceMs } of faults) {
    if (what.kind !== 'clock' || state !== 'on') continue
    if (what.nodes !== node && !what.nodes.includes(node)) continue
    aheadMs = what.offsetMs + ((atMs - (sinceMs ?? atMs)) * what.driftPpm) / 1e6
  }
  return aheadMs
}

/**
 * By how much the clock of a node is ahead of what it keeps to, ms: of the clock that it follows, of the mean of those that
 * agree, else of the machine's. `faultyOf` says how far one would be ahead without corrections.
 */
export function aheadMs(node: Id, views: ReadonlyMap<Id, TimeView>, faultyOf: (node: Id) => number): number {
  const shownMs = (one: Id): number => faultyOf(one) + (views.get(one)?.steeredMs ?? 0)
  const view = views.get(node)
  const others = view?.nodes ?? []
  if (view === undefined || others.length === 0) return shownMs(node)
  if (view.does === 'follow') return shownMs(node) - shownMs(others[0] as Id)
  const all = [node, ...others]
  return shownMs(node) - all.reduce((sum, one) => sum + faultyOf(one), 0) / all.length
}
