/** With one copy, a joining node holds keys before it owns them. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { nodeGauges } from '../../src/main/gateway/metrics/gauges'
import { nodeOf, ok, send, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import type { VirtualLab } from '../../src/main/lab/virtual-lab'

const JOINER = '8000'
const KEYS = 60

let lab: VirtualLab
let received: number

beforeEach(async () => {
  lab = virtualLab({ replicas: 1, bits: 16 })
  await ok(lab, 'lab.start', { count: 3, ids: ['1000', '9000', 'd000'], sampleKeys: KEYS })
  await settled(lab, 3)
  await ok(lab, 'clock.slow', { messageMs: 500 })
  void send(lab, 'node.add', { id: JOINER })
  // Stops when the old owner has given up the range, and the new one has not taken it yet.
  await waitFor(lab, async () => {
    received = (await ok(lab, 'key.list', {})).rows.filter(({ holders }) => holders.includes(JOINER)).length
    expect(received).toBeGreaterThan(0)
    expect(nodeOf(lab, '9000').servedFrom).toBe(JOINER)
    expect(nodeOf(lab, JOINER).servedFrom).toBeNull()
  })
})
afterEach(() => lab.close())

test('the metrics count the keys of a joining node', async () => {
  const gauges = await Promise.all(nodeGauges(() => lab.model.state().nodes).map((gauge) => gauge.get()))
  const samplesOf = (metric: string) => gauges.find(({ name }) => name === metric)?.values
  expect(samplesOf('torus_copies')).toMatchObject([{ value: KEYS }])
  expect(samplesOf('torus_node_keys')?.find(({ labels }) => labels['node'] === JOINER)?.value).toBe(received)
})

test('a snapshot counts the keys of a joining node', async () => {
  const { state } = await ok(lab, 'snapshot.read', { text: JSON.stringify(await ok(lab, 'snapshot.export', {})) })
  expect(state.nodes.find(({ id }) => id === JOINER)).toMatchObject({ keys: 0, copies: received })
})

test('a node reports no copies once it has joined', async () => {
  await ok(lab, 'clock.set', { rate: 1 })
  await waitFor(lab, () => expect(nodeOf(lab, JOINER).keys).toBe(received))
  expect(nodeOf(lab, JOINER).copies).toBeUndefined()
})

test('a node reports no copies once it has crashed', async () => {
  expect((await ok(lab, 'node.crash', { node: JOINER })).node.copies).toBeUndefined()
})
