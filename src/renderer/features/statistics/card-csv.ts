/** The cards of the Statistics tab as CSV. Values are plain numbers, so that a spreadsheet can compute with them. */
import { toCsv } from '../../ui/clipboard'
import type { Figures } from './use-cards'

/** One card, with the columns of its table. */
export function csvOfCard({ heads, rows, quantities }: Figures): string {
  if (quantities !== undefined)
    return toCsv(
      [...heads, 'unit'],
      quantities.map(([name, value, unit]) => [name, value ?? '', unit])
    )
  return toCsv(
    heads,
    rows.map(([name = '', ...values]) => [name, ...values.map(Number)])
  )
}

/** All cards, with one value in each row. */
export function csvOfAll(cards: readonly Figures[]): string {
  const rows = cards.flatMap(
    ({ title, heads: [, ...columns], rows, quantities, unit = '' }) =>
      quantities?.map(([name, value, unit]) => [title, name, value ?? '', unit]) ??
      columns.flatMap((column, i) =>
        rows.map(([name = '', ...values]) => [
          columns.length > 1 ? `${title}: ${column}` : title,
          name,
          Number(values[i]),
          unit
        ])
      )
  )
  return toCsv(['statistic', 'name', 'value', 'unit'], rows)
}
