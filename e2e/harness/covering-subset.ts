/** Greedily picks cases until they cover everything that all the cases cover, such as each pair of parameter values. */
export function coveringSubset<Case>(cases: readonly Case[], coverageOf: (one: Case) => string[]): Case[] {
  const uncovered = new Set(cases.flatMap(coverageOf))
  const gainOf = (one: Case): number => coverageOf(one).filter((item) => uncovered.has(item)).length
  const picked: Case[] = []
  while (uncovered.size > 0) {
    const best = cases.reduce((a, b) => (gainOf(b) > gainOf(a) ? b : a))
    for (const item of coverageOf(best)) uncovered.delete(item)
    picked.push(best)
  }
  return picked
}
