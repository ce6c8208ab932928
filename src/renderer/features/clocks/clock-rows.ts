/** Computes the offset and error bound of each node's clock, and a common scale for them. Pure. */
import type { FaultView } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { aheadMs, faultyMs, type TimeView } from '../../../shared/model/services/time'
import { seconds } from '../../state/text/format'

export interface ClockRow {
  readonly id: Id
  /** How far it is ahead of its reference clock, ms. */
  readonly offMs: number
  /** The node's own error bound, ms. Null if it does not synchronize. */
  readonly withinMs: number | null
}

/** A row for each live node, in ring order. */
export function clockRows(nodes: readonly NodeView[], faults: readonly FaultView[], atMs: number): ClockRow[] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const views = new Map<Id, TimeView>()
  for (const { id, services } of live) if (services?.time !== undefined) views.set(id, services.time)
  const faultyOf = (id: Id): number => faultyMs(id, faults, atMs)
  return live.map(({ id }) => ({
    id,
    offMs: aheadMs(id, views, faultyOf),
    withinMs: views.get(id)?.withinMs ?? null
  }))
}

/** The limit of a scale that fits all rows: 1, 2 or 5 times a power of ten, ms. */
export function rangeOf(rows: readonly ClockRow[]): number {
  const most = Math.max(1, ...rows.map(({ offMs, withinMs }) => Math.max(Math.abs(offMs), withinMs ?? 0)))
  const power = 10 ** Math.floor(Math.log10(most))
  return ([1, 2, 5, 10].find((times) => times * power >= most) ?? 10) * power
}

/** Formats an offset with its sign: "−1.4 ms", "+90.0 s". */
export function signed(ms: number): string {
  const size = Math.abs(ms)
  const words = size < 1000 ? `${size.toFixed(size < 100 ? 1 : 0)} ms` : seconds(size)
  return `${ms < -0.05 ? '−' : ms > 0.05 ? '+' : ''}${words}`
}

/** The label for one end of the scale: "+50 ms". */
export function endOf(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${Math.abs(ms) < 1000 ? `${Math.abs(ms)} ms` : `${Math.abs(ms) / 1000} s`}`
}

/** Summarizes the largest offset. */
export function clocksSummary(rows: readonly ClockRow[]): string {
  const most = Math.max(0, ...rows.map(({ offMs }) => Math.abs(offMs)))
  return `All within ${signed(most).replace(/^\+/, '')}`
}
