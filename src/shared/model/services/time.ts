/** The time service, which synchronizes node clocks: its commands, its view, and the true clock errors. */
import { z } from 'zod'
import { nodeName } from '../condition'
import type { FaultView } from '../fault'
import type { Id } from '../../ring/ids'
import { MAX_AGREEING } from '../../ring/limits'
import { seconds } from '../../util/words'
import type { ServiceWords } from './words'

const id = z.string()
const ms = z.number()

export const timeOrder = z.discriminatedUnion('do', [
  /** Follows another node's clock. */
  z.strictObject({ do: z.literal('follow'), nodes: z.array(nodeName).length(1, 'follow takes exactly one node') }),
  /** Follows the mean of the uncorrected clocks of these nodes and the node itself. */
  z.strictObject({ do: z.literal('agree'), nodes: z.array(nodeName).min(1).max(MAX_AGREEING) }),
  /** Compares clocks now instead of waiting for the next period. */
  z.strictObject({ do: z.literal('compare') }),
  /** Stops comparing. Corrections made so far remain. */
  z.strictObject({ do: z.literal('stop') })
])

export const timeView = z.strictObject({
  does: z.enum(['follow', 'agree', 'nothing']),
  /** The nodes that it compares its clock with. */
  nodes: z.array(id),
  /** Its own bound on the offset from their clocks; null until it has a sample of each. */
  withinMs: ms.nullable(),
  /** Time since the last comparison. */
  agoMs: ms,
  /** The total correction. */
  steeredMs: ms
})
export type TimeView = z.output<typeof timeView>

export const timeWords: ServiceWords = {
  title: 'Clocks',
  noun: 'clocks',
  predicates: { T1: 'ErrorWithinBound' },
  describe: (what, { nodes, byMs }, short) => {
    const named = Array.isArray(nodes) ? nodes.map(short).join(', ') : ''
    if (what === 'follow') return `follows the clock of ${named}`
    if (what === 'agree') return `averages its clock with ${named}`
    if (what === 'stop') return 'stops syncing its clock'
    const size = Math.abs(Number(byMs))
    return `set its clock ${Number(byMs) < 0 ? 'back' : 'ahead'} by ${size < 1000 ? `${size.toFixed(0)} ms` : seconds(size)}`
  }
}

/** How far clock faults put a node's uncorrected clock ahead, in ms. */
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
 * How far a node's clock is ahead of its reference, in ms: the clock that it follows, the mean of the agreeing clocks,
 * or else the host's clock. `faultyOf` returns a node's uncorrected offset.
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
