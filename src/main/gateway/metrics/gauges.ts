/** What is read off the present state when Prometheus asks. */
import type { Metric } from 'prom-client'
import { isRingBehind, LIVE_STATES, type LabState, type NodeState, type NodeView } from '../../../shared/model'
import { family, type MetricSample } from './tally'

const STATES: readonly NodeState[] = ['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed']
const LEVELS = ['holds', 'healing', 'broken'] as const

/** Gauges of nodes: of all of a lab, or of the one. */
export function nodeGauges(nodes: () => readonly NodeView[]): Metric[] {
  const perNode = (value: (node: NodeView) => number) => (): MetricSample[] =>
    nodes().map((node) => ({ labels: { node: node.id, address: node.address }, value: value(node) }))
  return [
    family('torus_nodes', 'Nodes by state.', 'gauge', () => {
      const counts = new Map<NodeState, number>(STATES.map((state) => [state, 0]))
      for (const { state } of nodes()) counts.set(state, (counts.get(state) ?? 0) + 1)
      return [...counts].map(([state, value]) => ({ labels: { state }, value }))
    }),
    family(
      'torus_node_up',
      'Whether the node answers.',
      'gauge',
      perNode(({ state }) => isUp(state))
    ),
    family(
      'torus_node_keys',
      'Live keys that the node holds.',
      'gauge',
      perNode(({ keys }) => keys)
    ),
    family(
      'torus_node_rpcs_per_second',
      'Calls that the node made and served in its last second.',
      'gauge',
      perNode(({ rpcPerSecond }) => rpcPerSecond)
    ),
    family('torus_copies', 'Copies of live keys at nodes that answer.', 'gauge', () => {
      const live = nodes().filter(({ state }) => isUp(state) === 1)
      return [{ labels: {}, value: live.reduce((sum, { keys }) => sum + keys, 0) }]
    })
  ]
}

const isUp = (state: NodeState): number => (LIVE_STATES.includes(state) ? 1 : 0)

type Gauge = [name: string, help: string, samples: (state: LabState) => MetricSample[]]

const one = (value: number): MetricSample[] => [{ labels: {}, value }]

/** What only somebody who sees the whole ring can tell. */
const OF_LABS: Gauge[] = [
  ['torus_keys', 'Distinct live keys in the ring.', ({ keys }) => one(keys)],
  ['torus_ring_ideal', 'Whether the ring is as it should be.', ({ health }) => one(health.level === 'ideal' ? 1 : 0)],
  [
    'torus_ring_healing_seconds',
    'How long the ring has not been as it should be; 0 while it is.',
    ({ health, atMs }) => one(health.sinceMs === null ? 0 : Math.max(0, atMs - health.sinceMs) / 1000)
  ],
  [
    'torus_ring_behind_nodes',
    'Nodes whose predecessor or successor list is not what the truth says.',
    ({ health }) => one(health.behind.filter(isRingBehind).length)
  ],
  [
    'torus_ring_wrong_fingers',
    'Fingers that are not what the truth says.',
    ({ health }) => one(health.behind.reduce((sum, { fingersWrong }) => sum + fingersWrong, 0))
  ],
  [
    'torus_ring_predicate',
    "Zave's predicates: 1 at the level that each is at.",
    ({ health }) =>
      health.predicates.flatMap(({ name, title, level }) =>
        LEVELS.map((one) => ({ labels: { predicate: name, title, level: one }, value: one === level ? 1 : 0 }))
      )
  ],
  [
    'torus_lost_keys',
    'Keys whose newest write no node within reach holds, by what happened to the last one.',
    ({ health }) => {
      const by = Object.entries(health.lostBy ?? {})
      return by.length === 0
        ? [{ labels: { cause: 'any' }, value: health.lostKeys }]
        : by.map(([cause, value]) => ({ labels: { cause }, value }))
    }
  ],
  [
    'torus_transfers_moving',
    'Hand-offs under way.',
    ({ transfers }) => one(transfers.filter(({ state }) => state === 'moving').length)
  ],
  [
    'torus_tasks_running',
    'Tasks under way: imports, generated keys.',
    ({ tasks }) => one(tasks.filter(({ state }) => state === 'running').length)
  ],
  [
    'torus_clock_rate',
    'Rate of the protocol clock; 0 while it is paused.',
    ({ clock }) => one(clock.paused ? 0 : clock.rate)
  ],
  [
    'torus_nodes_loop_lag_seconds',
    "Lateness of the event loop of the nodes' thread in its last second.",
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
  const gauges = OF_LABS.map(([name, help, samples]) => family(name, help, 'gauge', () => samples(state())))
  return [
    ...gauges,
    family('torus_moved_bytes_total', 'Bytes that nodes wrote to one another.', 'counter', () =>
      one(state().load.bytes)
    ),
    family('torus_requests_total', 'Requests from outside of the ring.', 'counter', () => one(state().load.requests)),
    family('torus_info', 'The program and its ring.', 'gauge', () => {
      const { version, settings } = state()
      const labels = { version, bits: String(settings.bits), successors: String(settings.successors) }
      return [{ labels, value: 1 }]
    })
  ]
}
