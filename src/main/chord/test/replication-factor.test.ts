import { describe, expect, test } from 'vitest'
import { isLinearizable, type Operation } from '../../invariants/linearizability'
import { MemoryRing } from './memory-ring'
import { bytes, fill, inOrder, missing, text, until } from './ring-keys'
import { SimRandom } from '../../sim/random'
import type { ChordNode } from '../node'

/** How many nodes hold a key. */
const holders = (ring: MemoryRing, key: string): number =>
  [...ring.stores.values()].filter((store) => store.get(ring.hash(key), key) !== undefined).length

const change = (ring: MemoryRing, replicas: number): void => {
  for (const node of inOrder(ring)) node.setReplicas(replicas)
  ring.replicas = replicas
}

async function ringOf(replicas: number): Promise<{ ring: MemoryRing; keys: string[] }> {
  const ring = new MemoryRing({ replicas })
  await ring.start(6)
  return { ring, keys: await fill(ring, 40) }
}

test('a running ring goes from one copy of each record to several and back, and loses nothing', async () => {
  const { ring, keys } = await ringOf(1)
  for (const replicas of [3, 1, 2, 1]) {
    change(ring, replicas)
    await until(ring, () => keys.every((key) => holders(ring, key) === replicas))
    expect(await missing(ring, keys)).toEqual([])
    await ring.settle()
  }
  change(ring, 3)
  await until(ring, () => keys.every((key) => holders(ring, key) === 3))
  ring.crash(inOrder(ring)[0] as ChordNode)
  await ring.settle()
  expect(await missing(ring, keys)).toEqual([])
})

test('the other nodes adopt a new replication factor, and so does one that joins', async () => {
  const { ring, keys } = await ringOf(1)
  inOrder(ring)[0]?.setReplicas(3)
  void ring.make('joiner').join([(inOrder(ring)[1] as ChordNode).self])
  await until(ring, () => keys.every((key) => holders(ring, key) === 3))
  expect(await missing(ring, keys)).toEqual([])
})

/** The clients' history of some keys, while nodes hang, join and leave, and the replication factor keeps changing. */
async function historiesOf(seed: number): Promise<Operation[][]> {
  const random = new SimRandom(`${seed}/copies`)
  const ring = new MemoryRing({ replicas: random.pick([1, 3]), latencyMs: random.magnitude(0.1, 20) })
  await ring.start(5)
  const keys = Array.from({ length: 4 }, (_, i) => ({ key: `key-${i}`, history: [] as Operation[] }))
  const pause = (ms: number): Promise<void> => new Promise((resolve) => ring.clock.deadline(ms, () => resolve()))
  let [isOver, writes] = [false, 0]
  const client = async (): Promise<void> => {
    while (!isOver) {
      const node = random.pick(inOrder(ring).filter((one) => one.state === 'running'))
      const { key, history } = random.pick(keys)
      const startMs = ring.clock.now()
      const value = random.chance(0.5) ? `${++writes}` : null
      const request = value === null ? node.get(key) : node.put(key, bytes(value), 0)
      // A node that is gone serves no client.
      const outcome = await Promise.race([request.catch(() => null), pause(20_000).then(() => null)])
      const endMs = outcome === null ? Infinity : ring.clock.now()
      if (value !== null) history.push({ kind: 'write', value, startMs, endMs })
      else if (outcome !== null)
        history.push({ kind: 'read', value: text(outcome.record?.value) ?? null, startMs, endMs })
      await pause(random.magnitude(1, 60))
    }
  }
  const clients = Promise.all(Array.from({ length: 6 }, client))
  for (let turn = 0; turn < 12; turn++) {
    const node = random.pick(inOrder(ring))
    const fault = random.pick(['hang', 'join', 'leave', 'none'] as const)
    if (fault === 'hang') {
      ring.network.hang(node.self.address)
      ring.clock.deadline(random.magnitude(10, 3000), () => ring.network.resume(node.self.address))
    } else if (fault === 'join') void ring.make(`joiner-${turn}`).join([node.self])
    else if (fault === 'leave' && ring.nodes.size > 4 && node.state === 'running')
      void node.leave(5000).then(
        ({ stays }) => stays || ring.crash(node),
        () => {}
      )
    change(ring, random.pick([1, 2, 3]))
    await ring.clock.run(random.magnitude(100, 8000))
  }
  isOver = true
  await ring.finish(clients)
  return keys.map(({ history }) => history)
}

describe('while the number of copies changes', () => {
  test.each(Array.from({ length: 10 }, (_, i) => i))('client histories are linearizable: seed %i', async (seed) => {
    const histories = await historiesOf(seed)
    expect(histories.every((history) => isLinearizable(history))).toBe(true)
  })
})

test('nodes that are given different factors at the same time agree on one', async () => {
  const { ring } = await ringOf(1)
  const nodes = inOrder(ring)
  nodes[0]?.setReplicas(2)
  nodes[3]?.setReplicas(3)
  await ring.clock.run(30_000)
  expect(nodes.map(({ replicas }) => replicas)).toEqual(nodes.map(() => 3))
})
