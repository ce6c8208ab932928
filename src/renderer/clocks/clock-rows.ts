/** The clocks of a ring as rows and on one scale. Pure. */
import type { FaultView } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import { LIVE_STATES, type NodeView } from '../../shared/model'
import { aheadMs, faultyMs, type TimeView } from '../../shared/services/time'
import { seconds } from '../text/format'

export interface ClockRow {
  readonly id: Id
  /** By how much it is ahead of what it keeps to, ms. */
  readonly offMs: number
  /** By how much it may be off as far as it knows, ms; null where it compares with nobody. */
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

/** The end of a scale on which all of them fit: 1, 2 or 5 times a power of ten, ms. */
export function rangeOf(rows: readonly ClockRow[]): number {
  const most = Math.max(1, ...rows.map(({ offMs, withinMs }) => Math.max(Math.abs(offMs), withinMs ?? 0)))
  const power = 10 ** Math.floor(Math.log10(most))
  return ([1, 2, 5, 10].find((times) => times * power >= most) ?? 10) * power
}

/** A difference with its sign: "−1.4 ms", "+90.0 s". */
export function signed(ms: number): string {
  const size = Math.abs(ms)
  const words = size < 1000 ? `${size.toFixed(size < 100 ? 1 : 0)} ms` : seconds(size)
  return `${ms < -0.05 ? '−' : ms > 0.05 ? '+' : ''}${words}`
}

/** The end of a scale: "+50 ms". */
export function endOf(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${Math.abs(ms) < 1000 ? `${Math.abs(ms)} ms` : `${Math.abs(ms) / 1000} s`}`
}

/** How all of them are doing, in a sentence. */
export function clocksSummary(rows: readonly ClockRow[]): string {
  const most = Math.max(0, ...rows.map(({ offMs }) => Math.abs(offMs)))
  return `All within ${signed(most).replace(/^\+/, '')}`
}
