/** The metrics of a ring against figures that the test computes from the ids, the keys and its own actions. */
import { createHash } from 'node:crypto'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { steadyDelay } from '../../src/shared/model/fault'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, ok, send, settled } from '../../src/main/lab/test/testing'
import { type RestOfLab, restOf } from './rest-harness'
import { scrape, sum } from './scrape'

const idAt = (digits: string): string => digits.padEnd(40, '0')
const IDS = ['2', '5', '8', 'b', 'e'].map(idAt)
const KEYS = Array.from({ length: 40 }, (_, i) => `key:${i}`)
const VALUE = { encoding: 'utf8', data: 'v'.repeat(10_000) } as const
const REPLICAS = 3

/** The first `count` nodes at or after an id. */
function nodesFrom(id: string, nodes: string[], count: number): string[] {
  const sorted = [...nodes].sort()
  return [...sorted.filter((node) => node >= id), ...sorted.filter((node) => node < id)].slice(0, count)
}
const holdersOf = (key: string, nodes = IDS) =>
  nodesFrom(createHash('sha256').update(key).digest('hex').slice(0, 40), nodes, REPLICAS)
const heldBy = (node: string, nodes = IDS) => KEYS.filter((key) => holdersOf(key, nodes).includes(node)).length
const fingersOf = (node: string) =>
  Array.from({ length: 160 }, (_, bit) => {
    const start = (BigInt(`0x${node}`) + 2n ** BigInt(bit)) % 2n ** 160n
    return nodesFrom(start.toString(16).padStart(40, '0'), IDS, 1)[0]
  })

let lab: Lab
let api: RestOfLab
let hops: number
beforeEach(async () => {
  // On a busy machine, a call that times out would add hops and transfers to the exact counts.
  lab = inlineLab({ replicas: REPLICAS, rpcTimeoutMs: 5000 })
  api = await restOf(lab)
  await ok(lab, 'lab.start', { count: IDS.length, ids: IDS })
  await settled(lab, IDS.length)
  // With successor lists, a lookup in so small a ring takes no hop.
  await ok(lab, 'lab.routing', { fingersOnly: true })
  hops = 0
  for (const key of KEYS) hops += (await ok(lab, 'key.put', { key, value: VALUE })).hops
  await expectMetrics({ torus_copies: KEYS.length * REPLICAS })
})
afterEach(async () => {
  await api.rest.close()
  await lab.close()
})

/** Each name is the start of the samples to add up. */
async function expectMetrics(expected: Record<string, unknown>): Promise<void> {
  await vi.waitFor(
    async () => {
      const samples = await scrape(api.port)
      const has = (name: string) => [...samples.keys()].some((sample) => sample.startsWith(name))
      const found = Object.keys(expected).map((name) => [name, has(name) ? sum(samples, name) : undefined])
      expect(Object.fromEntries(found)).toEqual(expected)
    },
    { interval: 100 }
  )
}
const between = (least: number, most: number) => expect.toSatisfy((value) => value >= least && value <= most)
const perNode = (name: string, nodes: string[], value: (node: string) => unknown) =>
  Object.fromEntries(nodes.map((node) => [`${name}{node="${node}"`, value(node)]))

/** A round that is in progress runs to its end, and would repair a fault that it meets. */
async function pauseClock(): Promise<void> {
  await ok(lab, 'clock.set', { paused: true })
  await expectMetrics({ torus_node_rpcs_per_second: 0 })
}

it('count keys, copies and requests', async () => {
  expect(hops).toBeGreaterThan(0)
  await expectMetrics({
    ...perNode('torus_node_keys', IDS, (node) => heldBy(node)),
    ...perNode('torus_node_rpcs_per_second', IDS, () => between(1, 10_000)),
    torus_keys: 40,
    torus_node_up: 5,
    'torus_nodes{state="running"}': 5,
    'torus_node_changes_total{change="joined"}': 5,
    'torus_lookup_hops_sum{op="put"}': hops,
    'torus_records_written_total{cause="put",kind="value"}': 40,
    torus_records_written_total: 120,
    // A value goes to two more members, and first to its owner unless the request starts there.
    torus_moved_bytes_total: between(2 * 40 * 10_000, 4 * 40 * 10_000),
    torus_ring_ideal: 1,
    torus_ring_healing_seconds: 0,
    torus_lost_keys: 0,
    torus_clock_rate: 1,
    torus_tasks_running: 0,
    torus_calls_refused_total: 0
  })
  await ok(lab, 'key.get', { key: 'key:1' })
  await ok(lab, 'key.get', { key: 'absent' })
  await ok(lab, 'key.delete', { key: 'key:1' })
  await ok(lab, 'key.generate', { count: 10 })
  await expectMetrics({
    torus_keys: 49,
    torus_copies: 147,
    torus_requests_total: 53,
    torus_request_duration_seconds_count: 43,
    'torus_request_duration_seconds_count{op="put",result="stored"}': 40,
    'torus_request_duration_seconds_count{op="get",result="found"}': 1,
    'torus_request_duration_seconds_count{op="get",result="not_found"}': 1,
    'torus_request_duration_seconds_count{op="delete",result="deleted"}': 1,
    'torus_records_written_total{cause="delete",kind="tombstone"}': 1,
    torus_lookup_timeouts_total: 0
  })
})

it('count what a join and a leave move', async () => {
  const added = idAt('98')
  const nodes = [...IDS, added]
  await ok(lab, 'node.add', { id: added })
  await expectMetrics({
    ...perNode('torus_node_keys', nodes, (node) => heldBy(node, nodes)),
    torus_transfer_keys_total: heldBy(added, nodes),
    torus_records_dropped_total: heldBy(added, nodes),
    torus_transfers_moving: 0
  })
  await ok(lab, 'node.leave', { node: added })
  await expectMetrics({
    ...perNode('torus_node_left', nodes, (node) => Number(node === added)),
    torus_transfer_keys_total: 2 * heldBy(added, nodes),
    'torus_node_changes_total{change="left"}': 1,
    torus_node_changes_total: 7,
    torus_copies: 120
  })
})

it('describe a crash while the clock is paused, and the ring after its repair', async () => {
  const [, crashed = ''] = IDS
  const rest = IDS.filter((node) => node !== crashed)
  await pauseClock()
  await ok(lab, 'node.crash', { node: crashed })
  await expectMetrics({
    torus_node_up: 4,
    'torus_nodes{state="crashed"}': 1,
    'torus_node_changes_total{change="crashed"}': 1,
    torus_ring_ideal: 0,
    torus_ring_behind_nodes: 4,
    torus_ring_wrong_fingers: rest.flatMap(fingersOf).filter((finger) => finger === crashed).length,
    torus_ring_healing_seconds: between(1, 100),
    torus_clock_rate: 0
  })
  await ok(lab, 'clock.set', { paused: false })
  await expectMetrics({ torus_copies: 120, torus_transfer_keys_total: heldBy(crashed), torus_ring_ideal: 1 })
})

it("count a hand-off that its sender's crash ends as failed", async () => {
  const [added, sender] = [idAt('98'), idAt('b')]
  await ok(lab, 'fault.set', { faults: [steadyDelay(sender, null, 100)] })
  void send(lab, 'node.add', { id: added })
  await expectMetrics({ torus_transfers_moving: between(1, 3) })
  await ok(lab, 'node.crash', { node: sender })
  await expectMetrics({ 'torus_transfer_duration_seconds_count{cause="join",outcome="failed"}': between(1, 2) })
})

it('leave out the copies of a hung node', async () => {
  const [hung = ''] = IDS
  await pauseClock()
  await ok(lab, 'node.hang', { node: hung })
  await expectMetrics({
    torus_copies: 120 - heldBy(hung),
    torus_node_up: 4,
    'torus_node_changes_total{change="hung"}': 1
  })
})

it('count lost keys, and call the repaired ring ideal', async () => {
  const crashed = IDS.slice(0, REPLICAS)
  const lost = KEYS.filter((key) => holdersOf(key).every((node) => crashed.includes(node))).length
  await ok(lab, 'fault.set', { faults: [{ kind: 'crash', nodes: crashed }] })
  await settled(lab, 2)
  expect((await scrape(api.port)).get('torus_ring_ideal')).toBe(1)
  await expectMetrics({ 'torus_lost_keys{cause="crashed"}': lost, torus_lost_keys: lost, torus_keys: 40 - lost })
})
