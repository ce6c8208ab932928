/** Geometry of the fault matrix: rows are senders, columns are receivers. Separate from the canvas for testing. */
import type { LinkView, Fault } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import { LOSS_SPAN_CALLS } from '../../../shared/ring/limits'
import { millis, plural } from '../../../shared/util/words'
import { cellLetter, faultsBetween, faultsOfNode } from '../../state/text/faults'

export interface Grid {
  ids: readonly Id[]
  /** Side of a cell, px. */
  cell: number
  /** Space for the labels on the left and at the top, px. */
  head: number
}

const HEAD = 40
const MAX_CELL = 24
const MIN_CELL = 9
/** Smaller cells show only a colour, without a letter. */
export const LETTERED_CELL = 13

/** The grid that fits into `space` px, or else the smallest legible grid, which then scrolls. */
export function gridOf(ids: readonly Id[], space: number): Grid {
  const fitting = Math.floor((space - HEAD) / Math.max(1, ids.length))
  return { ids, cell: Math.min(MAX_CELL, Math.max(MIN_CELL, fitting)), head: HEAD }
}

export const sideOf = ({ ids, cell, head }: Grid): number => head + ids.length * cell

/** Hit test: a cell, a whole row or column (its label), everything (the corner), or nothing. */
export function spotAt({ ids, cell, head }: Grid, x: number, y: number): { from: Id | null; to: Id | null } | null {
  const column = Math.floor((x - head) / cell)
  const row = Math.floor((y - head) / cell)
  if (column >= ids.length || row >= ids.length || x < 0 || y < 0) return null
  return { from: ids[row] ?? null, to: ids[column] ?? null }
}

export interface Cell {
  row: number
  column: number
  letter: string
  /** An active fault takes priority over a measurement. `lost` means that most calls went unanswered. */
  tone: 'bad' | 'warn' | 'measured' | 'lost' | 'self' | 'none'
  /** Measured round trip, from 0 (fast) to 1 (slow), on a log scale from 0.1 ms to 1 s. */
  heat: number
}

const LEAST_MS = 0.1
const DECADES = 4

/** Every cell that has something to show. */
export function cellsOf(grid: Grid, faults: readonly Fault[], measured: ReadonlyMap<string, LinkView>): Cell[] {
  const cells: Cell[] = []
  for (const [row, from] of grid.ids.entries())
    for (const [column, to] of grid.ids.entries()) {
      const on = from === to ? faultsOfNode(faults, from) : faultsBetween(faults, from, to)
      const seen = measured.get(`${from} ${to}`)
      if (from === to)
        cells.push({ row, column, letter: on.length > 0 ? '!' : '', tone: on.length > 0 ? 'bad' : 'self', heat: 0 })
      else if (on.length > 0)
        cells.push({
          row,
          column,
          letter: cellLetter(on),
          tone: on.some(({ kind }) => kind === 'cut') ? 'bad' : 'warn',
          heat: 0
        })
      else if (seen !== undefined)
        cells.push({ row, column, letter: '', tone: seen.loss > 0.5 ? 'lost' : 'measured', heat: heatOf(seen) })
    }
  return cells
}

/** A link's measurements in words: "0.4 ms, 8 of the last 20 calls lost (40 %)". */
export function measuredWords({ roundTripMs, loss, calls }: LinkView): string {
  const span = Math.min(calls, LOSS_SPAN_CALLS)
  const lost = `${Math.round(loss * span)} of ${span < calls ? 'the last ' : ''}${plural(span, 'call')} lost`
  return `${roundTripMs === null ? 'no answer' : millis(roundTripMs)}, ${lost} (${Math.round(loss * 100)} %)`
}

function heatOf({ roundTripMs }: LinkView): number {
  if (roundTripMs === null) return 1
  return Math.min(1, Math.max(0, Math.log10(Math.max(roundTripMs, LEAST_MS) / LEAST_MS) / DECADES))
}
