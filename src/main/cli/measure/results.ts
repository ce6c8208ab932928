/** The table, the means and the plots of a measured scenario. Pure. */
import { csvLine } from '../../../shared/formats/csv'
import type { Figures } from '../../../shared/model/figures'
import { type Series, svgOf } from '../../verify/paper/plot'
import { table } from '../terminal'
import { type Cell, cellOf, settingWords, type Varied } from './combinations'
import type { MeasuredRun } from './run'

export interface Row extends MeasuredRun {
  readonly cells: readonly Cell[]
  readonly seed: number
}

const FIGURES = [
  { field: 'keysLost', column: 'keys_lost', title: 'Keys lost', unit: 'keys' },
  { field: 'keysMoved', column: 'keys_moved', title: 'Keys moved', unit: 'keys' },
  { field: 'pointersMs', column: 'pointers_ms', title: 'Time until the pointers are ideal', unit: 'ms' },
  { field: 'copiesMs', column: 'copies_ms', title: 'Time until the copies are complete', unit: 'ms' },
  { field: 'calls', column: 'calls', title: 'Calls until the ring is repaired', unit: 'calls' }
] as const

/** An axis whose largest value is more than this many times its smallest is logarithmic. */
const LOG_RATIO = 20

const known = (rows: readonly Row[], field: keyof Figures): number[] =>
  rows.flatMap(({ figures }) => figures[field] ?? [])

/** NaN for no values. */
const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length

/** Groups the rows by the values of their first `fields` varied fields. */
function groupsOf(rows: readonly Row[], fields: number): { cells: Cell[]; rows: Row[] }[] {
  const groups = new Map<string, { cells: Cell[]; rows: Row[] }>()
  for (const row of rows) {
    const cells = row.cells.slice(0, fields)
    const group = groups.get(JSON.stringify(cells)) ?? { cells, rows: [] }
    group.rows.push(row)
    groups.set(JSON.stringify(cells), group)
  }
  return [...groups.values()]
}

/** One row for each run. Times are rounded to whole milliseconds. */
export function csvOf(varied: readonly Varied[], rows: readonly Row[]): string {
  // The seed has a column anyway.
  const shown = <T>(cells: readonly T[]): T[] => cells.filter((_, i) => varied[i]?.name !== 'seed')
  const head = [...shown(varied).map(({ name }) => name), 'seed', 'passed', ...FIGURES.map(({ column }) => column)]
  const lines = rows.map(({ cells, seed, failures, figures }) => [
    ...shown(cells),
    seed,
    failures.length === 0,
    ...FIGURES.map(({ field }) => (figures[field] === null ? null : Math.round(figures[field])))
  ])
  return [head, ...lines].map(csvLine).join('')
}

/** The lines of a table with one row for each combination. */
export function meansOf(varied: readonly Varied[], all: readonly Row[]): string[] {
  const lines = groupsOf(all, varied.length).map(({ cells, rows }) => [
    ...cells,
    `${rows.filter(({ failures }) => failures.length === 0).length} of ${rows.length}`,
    ...FIGURES.map(({ field, column }) => {
      const values = known(rows, field)
      const text = (values.length === 0 ? '-' : mean(values).toFixed(1)).padStart(Math.max(column.length, 7))
      return values.length === 0 || values.length === rows.length
        ? text
        : `${text} (${values.length} of ${rows.length})`
    })
  ])
  return table([...varied.map(({ name }) => name), 'passed', ...FIGURES.map(({ column }) => column.padStart(7))], lines)
}

/** The SVG of each figure by file name, or null if no run has that figure. Without `--vary`, the x axis is the seed. */
export function plotsOf(varied: readonly Varied[], all: readonly Row[]): [file: string, svg: string | null][] {
  const last = varied.at(-1)
  const xOf = (row: Row): Cell => row.cells.at(-1) ?? row.seed
  const xs = last?.values.map(cellOf) ?? all.map(xOf)
  const isNumeric = xs.every((x) => typeof x === 'number')
  const ticks = isNumeric ? xs.sort((a, b) => a - b) : xs.map((_, i) => i)
  const [least = 0, most = 0] = [ticks[0], ticks.at(-1)]
  const log = last !== undefined && least > 0 && most > LOG_RATIO * least
  const axis = { label: last?.name ?? 'seed', ticks, log, ...(!isNumeric && { names: xs.map(String) }) }
  const lines = groupsOf(all, Math.max(0, varied.length - 1)).map(({ cells, rows }) => ({
    name: settingWords(varied, cells) || 'all runs',
    points: xs.map((x) => rows.filter((row) => xOf(row) === x))
  }))
  return FIGURES.map(({ field, column, title, unit }) => {
    if (known(all, field).length === 0) return [`${column}.svg`, null]
    const series = lines.map(({ name, points }): Series => {
      const values = points.map((rows) => known(rows, field))
      return {
        name,
        kind: 'varied',
        points: values.map((ys, i) => [ticks[i] as number, mean(ys)]),
        spread: values.map((ys) => [Math.min(...ys), Math.max(...ys)])
      }
    })
    const yLabel = last === undefined ? unit : `${unit} (mean and range over seeds)`
    return [`${column}.svg`, svgOf({ title, x: axis, yLabel, legend: 'below', series })]
  })
}
