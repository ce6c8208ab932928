/** The restart cases of docs/run/ring-identity.md, and a pairwise subset of them. */
import { coveringSubset } from '../../src/main/util/test/covering-subset'
import { FOLDERS, type Restart } from './table'

/** One ring, and what happens to its nodes. */
export interface RestartCase extends Restart {
  /** The fourth parameter, beside the size, the signal and the folder. */
  readonly procedure: string
  /** Whether all nodes stop before one restarts. Otherwise they restart one at a time. */
  readonly stopsAll: boolean
  /** The nodes that restart, in order. Node 0 started the ring. */
  readonly order: readonly number[]
}

/**
 * Every order of three nodes. Of five, the first node takes each position: the others have the same command, and their
 * ids differ from run to run.
 */
function ordersOf(nodes: number[]): number[][] {
  const rotations = nodes.map((i) => [...nodes.slice(i), ...nodes.slice(0, i)])
  return nodes.length === 3 ? [...rotations, ...rotations.map((order) => [...order].reverse())] : rotations
}

function proceduresOf(size: number): Omit<RestartCase, keyof Restart>[] {
  const nodes = [...Array(size).keys()]
  const positionIn = (order: number[]) => (order[0] === 0 ? 'before' : order.at(-1) === 0 ? 'after' : 'between')
  return [
    { procedure: 'the first node restarts', stopsAll: false, order: [0] },
    { procedure: 'another node restarts', stopsAll: false, order: [1] },
    { procedure: 'the nodes restart in turn', stopsAll: false, order: nodes },
    ...ordersOf(nodes).map((order) => ({
      procedure: `all nodes stop, and the first restarts ${positionIn(order)} the others`,
      stopsAll: true,
      order
    }))
  ]
}

/** Every combination of the parameters. */
export const ALL_CASES: readonly RestartCase[] = [3, 5].flatMap((size) =>
  (['SIGTERM', 'SIGKILL'] as const).flatMap((signal) =>
    FOLDERS.flatMap((folder) => proceduresOf(size).map((procedure) => ({ size, signal, folder, ...procedure })))
  )
)

/** What a case covers: each pair of its parameters' values, and its order. */
function coverageOf({ size, signal, folder, procedure, order }: RestartCase): string[] {
  const values = [size, signal, folder, procedure]
  const pairs = values.flatMap((value, i) => values.slice(i + 1).map((other) => `${value}/${other}`))
  return [...pairs, `${procedure}/${order.join(' ')}`]
}

/** Greedily picks cases until they cover every pair of parameter values, and every order. */
export function pairwiseCases(): RestartCase[] {
  return coveringSubset(ALL_CASES, coverageOf)
}
