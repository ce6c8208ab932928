/** Generates the Kademlia section of docs/learn/paper.md and its chart. */
import { expectedHops } from './figures'
import type { Plot, Point, SeriesKind } from './plot'
import { doublings, fixed, type Results } from './run'

/** The bucket sizes that the chart shows, each with its own line style. */
const DRAWN: ReadonlyMap<number, SeriesKind> = new Map([
  [1, 'formula'],
  [4, 'ours'],
  [20, 'other']
])

export function kademliaSection(results: Results): string {
  const { rows, searches } = results.kademlia
  const { sizes } = results.budget.kademlia
  const row = (...cells: (string | number)[]): string => `| ${cells.join(' | ')} |`
  const slopes = doublings(results)
  const table = [
    row('N', 'Chord', ...sizes.map((size) => `k = ${size}`)),
    row(...['N', 'Chord', ...sizes].map(() => '---')),
    ...rows.map(({ nodes, hops: means }) => row(nodes, fixed(expectedHops(nodes)), ...means.map(fixed))),
    row('a doubling adds', fixed(0.5), ...slopes.map(({ ours }) => fixed(ours))),
    row('1/μ', '', ...slopes.map(({ law }) => fixed(law)))
  ]
  return `## Hops of Kademlia beside those of Chord

Mean hops to the node nearest to a key by XOR, each hop going to the current node's nearest contact, where every bucket holds k random nodes,
or all candidates if there are fewer. *Chord* is ½·log2 N − 0.13, as above.

${table.join('\n')}

![Hops of Kademlia](paper/kademlia.svg)

A hop goes to the nearest of k random nodes that share at least one more bit with the key than the current node. It gains
μ = Σ (1 − (1 − 2⁻ʲ)ᵏ) bits on average, j from 0, so a doubling of N adds 1/μ hops: as many as in Chord for k = 1. This is a derivation of our own; Cai and Devroye (*A Probabilistic
Analysis of Kademlia Networks*, 2013) prove that hops grow as c·log N with a constant c. Bound: ${100 * results.budget.bounds.doubling} % of 1/μ.

The nodes of the lab (k = 4, three queries in parallel) made ${searches.searches} searches among ${searches.nodes} nodes, of which an eighth crashed and was replaced
${searches.churns} times. As soon as all buckets were full again, ${searches.wrong} searches missed any of the four nearest nodes, as found by sorting all ids by XOR distance.`
}

export function kademliaPlot({ kademlia: { rows }, budget }: Results): Plot {
  return {
    title: 'Mean hops to the node nearest by XOR',
    x: { label: 'nodes', ticks: rows.map(({ nodes }) => nodes), log: true },
    yLabel: 'hops',
    legend: 'top left',
    series: [
      {
        name: 'Chord: ½·log2 N − 0.13',
        kind: 'paper',
        points: rows.map(({ nodes }): Point => [nodes, expectedHops(nodes)])
      },
      ...budget.kademlia.sizes.flatMap((size, i) => {
        const kind = DRAWN.get(size)
        const points = rows.map(({ nodes, hops }): Point => [nodes, hops[i] as number])
        return kind === undefined ? [] : [{ name: `Kademlia, k = ${size}`, kind, points }]
      })
    ]
  }
}
