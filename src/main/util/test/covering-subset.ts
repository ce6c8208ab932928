/** Chooses the cases of a table that is too large to play in every run. */
import { sha256 } from '../bytes'

/** Greedily picks cases until they cover everything that all the cases cover, such as each pair of parameter values. */
export function coveringSubset<Case>(cases: readonly Case[], coverageOf: (one: Case) => string[]): Case[] {
  const candidates = cases.map((one) => ({ one, uncovered: new Set(coverageOf(one)) }))
  const picked: Case[] = []
  while (candidates.some(({ uncovered }) => uncovered.size > 0)) {
    const { one } = candidates.reduce((a, b) => (b.uncovered.size > a.uncovered.size ? b : a))
    for (const item of coverageOf(one)) for (const { uncovered } of candidates) uncovered.delete(item)
    picked.push(one)
  }
  return picked
}

/** What a case covers in a pairwise subset: each pair of its fields' values. */
export function pairsOf(fields: object): string[] {
  return Object.entries(fields).flatMap((a, i, all) => all.slice(i + 1).map((b) => [...a, ...b].join()))
}

/** A covering subset, or every case if `TORUS_LAB_CASES` is `all`, as it is in `npm run nightly`. */
export function casesToPlay<Case>(cases: readonly Case[], coverageOf: (one: Case) => string[]): readonly Case[] {
  if (process.env['TORUS_LAB_CASES'] === 'all') return cases
  // Of equally good cases the first wins, so the table's own order would favour its first values.
  const mixed = cases
    .map((one) => ({ one, rank: sha256(coverageOf(one).join()) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
  return coveringSubset(
    mixed.map(({ one }) => one),
    coverageOf
  )
}
