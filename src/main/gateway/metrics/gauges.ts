/** Metrics that are read from the current state at scrape time. */
import type { Metric } from 'prom-client'
import { isIdealLevel } from '../../../shared/model/settled'
import { isRingBehind, LIVE_STATES, type LabState, type NodeState, type NodeView } from '../../../shared/model/types'
import { counter, gauge, type MetricSample } from './tally'

const STATES: readonly NodeState[] = ['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed']
const LEVELS = ['holds', 'healing', 'broken'] as const

const NODE = ['node', 'address']

/** Gauges for the nodes of a lab, or for a single node. */
export function nodeGauges(nodes: () => readonly NodeView[]): Metric[] {
  const perNode = (value: (node: NodeView) => number) => (): MetricSample[] =>
    nodes().map((node) => ({ labels: { node: node.id, address: node.address }, value: value(node) }))
  return [
    gauge('torus_nodes', 'Nodes by state.', ['state'], () => {
      const counts = new Map<NodeState, number>(STATES.map((state) => [state, 0]))
      for (const { state } of nodes()) counts.set(state, (counts.get(state) ?? 0) + 1)
      return [...counts].map(([state, value]) => ({ labels: { state }, value }))
    }),
    gauge(
      'torus_node_up',
      'Whether the node answers.',
      NODE,
      perNode(({ state }) => isUp(state))
    ),
    gauge(
      'torus_node_left',
      'Whether the node has left the ring gracefully.',
      NODE,
      perNode(({ state }) => (state === 'left' ? 1 : 0))
    ),
    gauge('torus_node_keys', 'Live keys that the node holds, as their owner or as a replica.', NODE, perNode(heldBy)),
    gauge(
      'torus_node_rpcs_per_second',
      'Calls that the node made and served in the last second; in an idle or large ring, the mean of ten seconds.',
      NODE,
      perNode(({ rpcPerSecond }) => rpcPerSecond)
    ),
    gauge('torus_copies', 'Copies of live keys on nodes that answer.', [], () => {
      const live = nodes().filter(({ state }) => isUp(state) === 1)
      return [{ labels: {}, value: live.reduce((sum, node) => sum + heldBy(node), 0) }]
    })
  ]
}

const heldBy = ({ keys, copies = 0 }: NodeView): number => keys + copies
const isUp = (state: NodeState): number => (LIVE_STATES.includes(state) ? 1 : 0)

type Gauge = [name: string, help: string, labelNames: string[], samples: (state: LabState) => MetricSample[]]

const one = (value: number): MetricSample[] => [{ labels: {}, value }]

/** Gauges that need a view of the whole ring. */
const LAB_GAUGES: Gauge[] = [
  ['torus_keys', 'Distinct live keys in the ring.', [], ({ keys }) => one(keys)],
  ['torus_ring_ideal', 'Whether the ring is ideal.', [], ({ health }) => one(isIdealLevel(health.level) ? 1 : 0)],
  [
    'torus_ring_healing_seconds',
    'Time since the ring was last ideal; 0 while it is.',
    [],
    ({ health, atMs }) => one(health.sinceMs === null ? 0 : Math.max(0, atMs - health.sinceMs) / 1000)
  ],
  [
    'torus_ring_behind_nodes',
    'Nodes whose predecessor or successor list differs from the ideal ring.',
    [],
    ({ health }) => one(health.behind.filter(isRingBehind).length)
  ],
  [
    'torus_ring_wrong_fingers',
    'Fingers that differ from the ideal ring.',
    [],
    ({ health }) => one(health.behind.reduce((sum, { fingersWrong }) => sum + fingersWrong, 0))
  ],
  [
    'torus_ring_predicate',
    "Zave's predicates: 1 for the current level of each.",
    ['predicate', 'title', 'level'],
    ({ health }) =>
      health.predicates.flatMap(({ name, title, level }) =>
        LEVELS.map((one) => ({ labels: { predicate: name, title, level: one }, value: one === level ? 1 : 0 }))
      )
  ],
  [
    'torus_lost_keys',
    'Keys whose newest write is on no reachable node, by cause.',
    ['cause'],
    ({ health }) => {
      const by = Object.entries(health.lostBy ?? {})
      return by.length === 0
        ? [{ labels: { cause: 'any' }, value: health.lostKeys }]
        : by.map(([cause, value]) => ({ labels: { cause }, value }))
    }
  ],
  [
    'torus_transfers_moving',
    'Hand-offs in progress.',
    [],
    ({ transfers }) => one(transfers.filter(({ state }) => state === 'moving').length)
  ],
  [
    'torus_tasks_running',
    'Tasks in progress: imports and key generation.',
    [],
    ({ tasks }) => one(tasks.filter(({ state }) => state === 'running').length)
  ],
  [
    'torus_clock_rate',
    'Rate of the protocol clock; 0 while it is paused.',
    [],
    ({ clock }) => one(clock.paused ? 0 : (clock.slow?.speed ?? clock.rate))
  ],
  [
    'torus_nodes_loop_lag_seconds',
    "Event-loop lag of the nodes' thread in the last second.",
    ['of'],
    ({ load: { lag } }) =>
      lag === null
        ? []
        : [
            { labels: { of: 'p50' }, value: lag.p50Ms / 1000 },
            { labels: { of: 'p99' }, value: lag.p99Ms / 1000 },
            { labels: { of: 'max' }, value: lag.maxMs / 1000 }
          ]
  ]
]

/** Gauges and counters of a whole lab. */
export function labGauges(state: () => LabState): Metric[] {
  const gauges = LAB_GAUGES.map(([name, help, labelNames, samples]) =>
    gauge(name, help, labelNames, () => samples(state()))
  )
  return [
    ...gauges,
    counter('torus_moved_bytes_total', 'Bytes that nodes sent to each other.', [], () => one(state().load.bytes)),
    counter('torus_requests_total', 'Key requests made through the lab, including those of tasks.', [], () =>
      one(state().load.requests)
    ),
    gauge('torus_info', 'Program version and ring parameters.', ['version', 'bits', 'successors'], () => {
      const { version, settings } = state()
      const labels = { version, bits: String(settings.bits), successors: String(settings.successors) }
      return [{ labels, value: 1 }]
    })
  ]
}
