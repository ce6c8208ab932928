/** The plots of a measured scenario. Pure. */
import { plural } from '../../../shared/util/words'
import { type Series, svgOf } from '../../verify/paper/plot'
import { type Cell, cellOf, settingWords, type Varied } from './combinations'
import { COLUMNS, groupsOf, known, mean, type Row } from './results'

/** An axis whose largest value is more than this many times its smallest is logarithmic. */
const LOG_RATIO = 20

/**
 * The SVG of each figure by file name, or null if no run has that figure. The x axis is the last field that has several
 * values, or else the seed. `seeds` is the number of runs that each combination should have.
 */
export function plotsOf(
  { name: scenario, seeds }: { name: string; seeds: number },
  varied: readonly Varied[],
  all: readonly Row[]
): [file: string, svg: string | null][] {
  const several = varied.filter(({ values }) => values.length > 1)
  const [last, others] = [several.at(-1), several.slice(0, -1)]
  const xOf = (row: Row): Cell => (last === undefined ? row.seed : (row.cells[varied.indexOf(last)] as Cell))
  const xs = last?.values.map(cellOf) ?? all.map(xOf)
  const isNumeric = xs.every((x) => typeof x === 'number')
  const ticks = isNumeric ? xs.sort((a, b) => a - b) : xs.map((_, i) => i)
  const [least = 0, most = 0] = [ticks[0], ticks.at(-1)]
  const log = last !== undefined && least > 0 && most > LOG_RATIO * least
  const axis = { label: last?.name ?? 'seed', ticks, log, ...(!isNumeric && { names: xs.map(String) }) }
  const otherIndexes = others.map((one) => varied.indexOf(one))
  const lines = groupsOf(all, otherIndexes).map(({ cells, rows }) => ({
    name: settingWords(others, cells) || 'all runs',
    points: xs.map((x) => rows.filter((row) => xOf(row) === x))
  }))
  const fixed = varied.flatMap(({ name, values }) => (values.length > 1 ? [] : `${name}=${cellOf(values[0])}`))
  const source = [scenario, ...fixed, plural(new Set(all.map(({ seed }) => seed)).size, 'seed')].join(', ')
  const runs = last === undefined ? 1 : seeds
  return COLUMNS.map(({ field, column, title, unit, note }) => {
    if (known(all, field).length === 0) return [`${column}.svg`, null]
    const series = lines.map(({ name, points }): Series => {
      const values = points.map((rows) => known(rows, field))
      return {
        name,
        kind: 'varied',
        points: values.map((ys, i) => [ticks[i] as number, mean(ys)]),
        spread: values.map((ys) => [Math.min(...ys), Math.max(...ys)]),
        labels: values.map((ys) => (ys.length < runs ? `${ys.length} of ${runs}` : null))
      }
    })
    const lacksRuns = series.some(({ labels }) => labels?.some((label) => label !== null))
    const notes = [
      source,
      note ?? [],
      lacksRuns ? 'Where some runs lack this figure, a label counts those that have it.' : []
    ]
    const yLabel = runs === 1 ? unit : `${unit} (mean and range over seeds)`
    return [`${column}.svg`, svgOf({ title, notes: notes.flat(), x: axis, yLabel, legend: 'below', series })]
  })
}
