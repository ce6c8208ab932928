/** Runs all experiments of a budget, and checks each result against its bound. */
import { plural } from '../../../shared/util/words'
import { clockChecks, type ClockResults, clockResults } from './clocks'
import { type Budget, expectedHops, type Hash, TABLE_TWO, type Check } from './figures'
import { type Agreement, compareWithNodes, type HopsRow, hopsRow } from './hops'
import { bitsPerHop, type KademliaRow, kademliaRow, type Searches, searchesUnderChurn } from './kademlia'
import { type LoadRow, loadRows } from './load'
import { type MachinesRow, machinesRows } from './machines'
import { type TableTwoRow, tableTwoRow } from './table-two'

/** Successor list lengths in the hop experiment: the paper's figure assumes one successor, and the lab has eight. */
export const HOPS_LISTS = { paper: 1, lab: 8 }

export interface Results {
  readonly seed: number
  readonly budget: Budget
  readonly tableTwo: TableTwoRow[]
  readonly hops: { paper: HopsRow; lab: HopsRow }[]
  readonly agreement: Agreement[]
  readonly load: LoadRow[]
  readonly kademlia: { readonly rows: KademliaRow[]; readonly searches: Searches }
  readonly clocks: ClockResults
  readonly machines: MachinesRow[]
}

/** Runs all experiments and reports each to `onProgress`. The same seed gives the same results. */
export async function runExperiments(
  budget: Budget,
  seed: number,
  hash: Hash,
  onProgress: (text: string) => void
): Promise<Results> {
  const base = { seed: `paper ${seed}`, hash }
  const tableTwo: TableTwoRow[] = []
  for (const fraction of budget.tableTwo.fractions) {
    onProgress(`Table II, ${fraction * 100} % of ${budget.tableTwo.nodes} nodes dead`)
    tableTwo.push(await tableTwoRow(fraction, { ...base, ...budget.tableTwo }))
  }
  const { lookups, nodesPerSize } = budget.hops
  const hops = budget.hops.sizes.map((exponent) => {
    onProgress(`hops in rings of ${2 ** exponent} nodes`)
    const row = (successors: number): HopsRow => hopsRow(2 ** exponent, { ...base, successors, lookups, nodesPerSize })
    return { paper: row(HOPS_LISTS.paper), lab: row(HOPS_LISTS.lab) }
  })
  const agreement: Agreement[] = []
  for (const exponent of budget.hops.compared) {
    onProgress(`the same lookups by ${2 ** exponent} real nodes`)
    for (const successors of [HOPS_LISTS.paper, HOPS_LISTS.lab]) {
      const options = { ...base, successors, lookups: budget.hops.comparedLookups, nodesPerSize }
      agreement.push(await compareWithNodes(2 ** exponent, options))
    }
  }
  onProgress(`shares of ${budget.machines.machines} machines`)
  const machines = await machinesRows({ ...base, ...budget.machines })
  onProgress(`load of ${budget.load.nodes} nodes, ${budget.load.keys} keys`)
  const load = loadRows({ ...base, ...budget.load })
  const rows = budget.hops.sizes.map((exponent) => {
    onProgress(`hops of Kademlia among ${2 ** exponent} nodes`)
    return kademliaRow(2 ** exponent, { ...base, lookups, nodesPerSize, sizes: budget.kademlia.sizes })
  })
  onProgress(`${budget.kademlia.searches} searches of Kademlia under churn`)
  const searches = await searchesUnderChurn({ ...base, ...budget.kademlia })
  onProgress(`clocks, ${budget.clocks.runs} runs`)
  const clocks = clockResults(base.seed, budget.clocks.runs)
  const kademlia = { rows, searches }
  return { seed, budget, tableTwo, hops, agreement, machines, load, clocks, kademlia }
}

export function checksOf(results: Results): Check[] {
  return [
    ...results.tableTwo.flatMap((row) => tableTwoChecks(row, results)),
    ...hopsChecks(results),
    ...loadChecks(results),
    ...machinesChecks(results),
    ...clockChecks(results.clocks),
    ...kademliaChecks(results)
  ]
}

function tableTwoChecks(row: TableTwoRow, { budget }: Results): Check[] {
  const paper = TABLE_TWO.find((one) => one.fraction === row.fraction) ?? { path: 0, timeouts: 0 }
  const { forgetful, remembering, fraction, pathScatter, lookups } = row
  const name = `p = ${fraction}`
  const failed = forgetful.failed + remembering.failed
  const pathSlack = budget.bounds.path * paper.path + pathScatter
  const checks: Check[] = [
    { name: `${name}, failed lookups`, ok: failed === 0, text: `${failed} of ${2 * lookups}` },
    {
      name: `${name}, path`,
      ok: Math.abs(forgetful.path - paper.path) <= pathSlack,
      text: `${fixed(forgetful.path)} ± ${fixed(pathScatter)}, paper ${fixed(paper.path)} (${off(forgetful.path, paper.path)})`
    }
  ]
  if (fraction === 0) return checks
  const counts = [forgetful.timeouts, forgetful.timeoutsToOwner]
  const nearest = Math.min(...counts.map((count) => Math.abs(count - paper.timeouts)))
  checks.push(
    {
      name: `${name}, timeouts`,
      ok: nearest <= budget.bounds.timeouts * paper.timeouts,
      text: `${counts.map(fixed).join(' to the predecessor, ')} to the owner, paper ${fixed(paper.timeouts)}`
    },
    {
      name: `${name}, timeouts with memory`,
      ok: remembering.timeouts < forgetful.timeouts && remembering.timeoutsToOwner < forgetful.timeoutsToOwner,
      text: `${fixed(remembering.timeouts)} and ${fixed(remembering.timeoutsToOwner)}`
    }
  )
  return checks
}

function hopsChecks({ hops, agreement, budget }: Results): Check[] {
  const sizes = hops.map(({ paper: row }): Check => {
    const expected = expectedHops(row.nodes)
    const ok = Math.abs(row.toPredecessor - expected) <= budget.bounds.hops * expected
    const text = `${fixed(row.toPredecessor)}, expected ${fixed(expected)} (${off(row.toPredecessor, expected)})`
    return { name: `N = ${row.nodes}, hops to the predecessor`, ok, text }
  })
  const lookups = agreement.reduce((sum, one) => sum + one.lookups, 0)
  const different = agreement.reduce((sum, one) => sum + one.different, 0)
  const text = `${different} of ${lookups} take a different route`
  return [...sizes, { name: 'tables alone and real nodes', ok: different === 0, text }]
}

function loadChecks({ load, budget }: Results): Check[] {
  return load.flatMap(({ identifiers, keys, gamma }): Check[] => {
    const name = `${identifiers} identifier${identifiers === 1 ? '' : 's'} per node`
    const bound = budget.bounds.load
    return [
      {
        name: `${name}, 99th percentile`,
        ok: Math.abs(keys.high - gamma.high) <= bound * gamma.high,
        text: `${fixed(keys.high)}, Gamma ${fixed(gamma.high)} (${off(keys.high, gamma.high)})`
      },
      {
        name: `${name}, 1st percentile`,
        ok: Math.abs(keys.low - gamma.low) <= bound,
        text: `${fixed(keys.low)}, Gamma ${fixed(gamma.low)} (${fixed(keys.low - gamma.low)} of the mean)`
      }
    ]
  })
}

/** The Kolmogorov–Smirnov critical value at the 1 % level for this many values. */
export const chanceDistance = (values: number): number => 1.63 / Math.sqrt(values)

function machinesChecks({ machines, budget }: Results): Check[] {
  return machines.flatMap(({ virtualNodes, variance, expected, distance, machines: values }): Check[] => {
    const name = `${plural(virtualNodes, 'virtual node')} per machine`
    const bound = chanceDistance(values)
    return [
      {
        name: `${name}, variance`,
        ok: Math.abs(variance - expected) <= budget.machines.variance * expected,
        text: `${variance.toFixed(3)}, expected ${expected.toFixed(3)} (${off(variance, expected)})`
      },
      {
        name: `${name}, distance to Gamma`,
        ok: distance <= bound,
        text: `${distance.toFixed(3)}, critical value ${bound.toFixed(3)}`
      }
    ]
  })
}

/**
 * Hops added per doubling of the network, for each bucket size: measured, and predicted from the bits gained per hop.
 */
export function doublings({ kademlia: { rows }, budget }: Results): { size: number; ours: number; law: number }[] {
  const [first, last] = [rows[0] as KademliaRow, rows[rows.length - 1] as KademliaRow]
  return budget.kademlia.sizes.map((size, i) => {
    const more = (last.hops[i] as number) - (first.hops[i] as number)
    return { size, ours: more / Math.log2(last.nodes / first.nodes), law: 1 / bitsPerHop(size) }
  })
}

function kademliaChecks(results: Results): Check[] {
  const { searches, wrong } = results.kademlia.searches
  const slopes = doublings(results).map(({ size, ours, law }): Check => {
    const ok = Math.abs(ours - law) <= results.budget.bounds.doubling * law
    const text = `${fixed(ours)}, expected ${fixed(law)} (${off(ours, law)})`
    return { name: `Kademlia, k = ${size}, hops per doubling`, ok, text }
  })
  return [...slopes, { name: 'Kademlia, wrong results', ok: wrong === 0, text: `${wrong} of ${searches}` }]
}

/** Two decimals: more than the paper gives, and less than the sampling noise. */
export function fixed(value: number): string {
  return value.toFixed(2)
}

/** The signed deviation of `ours`, in percent. */
export function off(ours: number, paper: number): string {
  const percent = (100 * (ours - paper)) / paper
  return `${percent < 0 ? '−' : '+'}${Math.abs(percent).toFixed(1)} %`
}
