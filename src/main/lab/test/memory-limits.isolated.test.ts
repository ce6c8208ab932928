/**
 * Fills each structure that has a memory limit several times over, with the smallest and the largest items, and
 * compares the memory after a collection with the limit.
 */
import { randomBytes } from 'node:crypto'
import { expect, test, vi } from 'vitest'
import type { Batch } from '../../../shared/model/schemas/stream'
import { SPACE_160 } from '../../../shared/ring/ids'
import * as limits from '../../../shared/ring/limits'
import type { LabState } from '../../../shared/model/types'
import type { StoredRecord } from '../../chord/messages'
import { recordWith } from '../../chord/test/testing'
import { KeyIndex } from '../../host/keys/key-index'
import { StoreBudget } from '../../host/keys/store-budget'
import { StoreListener } from '../../host/keys/store-listener'
import { Recording } from '../../recorder/recording'
import { decode, encode } from '../../rpc/wire/codec'
import { hashId } from '../../rpc/wire/hash'
import { record as recordMessage } from '../../rpc/wire/messages'
import { MemoryStore } from '../../store/memory-store'
import { MIB, usedBytes } from '../../util/test/memory'
import { ok, send, settled, virtualLab } from './testing'

// Through this variable, `npm run nightly` also fills the real limits (`full`), and runs a lab for hours (`churn`).
vi.mock('../../../shared/ring/limits', async (original) => {
  const scaled = {
    MAX_KEY_CHANGE_BYTES: 6 * 2 ** 20,
    MAX_RECORDING_BYTES: 3 * 2 ** 20,
    MAX_STORED_BYTES: 12 * 2 ** 20,
    MAX_STORED_RECORDS: 12_000,
    MAX_STORED_KEYS: 7500
  }
  return { ...(await original<object>()), ...(process.env['TORUS_LAB_MEMORY'] === 'full' ? {} : scaled) }
})

const { MAX_KEY_BYTES, MAX_VALUE_BYTES } = limits
/** The memory of a replica beyond what the budget counts, as the limits page states it. */
const REPLICA_BYTES = 1024
/** Compiled code and the test runner's own objects. */
const NOISE_BYTES = MIB / 2
const NODES = ['4', '8', 'c'].map((digit) => digit.repeat(40))

/** Checks that what `fill` returns holds at most `limit`, and does not waste much of it. */
async function expectWithin(limit: number, fill: () => object | Promise<object>): Promise<void> {
  const retained = [await fill()]
  const full = await usedBytes()
  retained.length = 0
  const held = full - (await usedBytes())
  expect(held).toBeLessThan(limit + NOISE_BYTES)
  expect(held).toBeGreaterThan(limit * 0.6)
}

/** Write `n` of a key, as each of `replicas` nodes decodes it from a message. */
function replicasOf(key: string, valueBytes: number, n: number, replicas: number): StoredRecord[] {
  const version = { wallMs: 1.8e12 + n, counter: 0, writer: NODES[0]! }
  const fields = { key, keyId: hashId(SPACE_160, key), version, operation: `${n}`.padStart(20, 'o') }
  const bytes = Buffer.from(
    encode(SPACE_160, recordMessage, recordWith({ ...fields, value: new Uint8Array(valueBytes) }))
  )
  return Array.from({ length: replicas }, () => decode(SPACE_160, recordMessage, bytes))
}

/** Keys of at least `bytes` bytes. One character outside Latin-1 doubles the size of a string. */
const keyOf = (n: number, bytes: number): string => (bytes === 0 ? `${n}` : `€${n}`.padEnd(bytes - 2, 'k'))

const ITEMS = [
  { keyBytes: 0, valueBytes: 1, replicas: 1 },
  { keyBytes: 0, valueBytes: 100, replicas: 3 },
  { keyBytes: MAX_KEY_BYTES, valueBytes: 5000, replicas: 1 },
  { keyBytes: 0, valueBytes: MAX_VALUE_BYTES, replicas: 3 }
]

test.each(ITEMS)(
  'the key history stays within its memory limit, with %j',
  async ({ keyBytes, valueBytes, replicas }) => {
    await expectWithin(limits.MAX_KEY_CHANGE_BYTES, async () => {
      let atMs = 0.5
      const index = new KeyIndex({ space: SPACE_160, wall: () => 0, atMs: () => atMs++ })
      // Until the history has turned over three times.
      for (let n = 0; index.history.fromMs < (atMs * 3) / 4 || n < 20; n++) {
        const key = keyOf(n, keyBytes)
        replicasOf(key, valueBytes, n, replicas).forEach((replica, i) => index.written(NODES[i]!, replica))
        // A query must not pin what it saw.
        if (n === 0) await index.history.at(Infinity, 0, () => index.held())
        for (const node of NODES) index.dropped(node, key)
        index.losses.clear()
      }
      return index
    })
  }
)

test.each(ITEMS)(
  'the stores of a process stay within their memory limit, with %j',
  async ({ keyBytes, valueBytes, replicas }) => {
    const replicaBytes = 256 + 2 * keyBytes + valueBytes + 6
    const most = Math.min(
      limits.MAX_STORED_RECORDS,
      limits.MAX_STORED_KEYS * replicas,
      limits.MAX_STORED_BYTES / replicaBytes
    )
    await expectWithin(most * (replicaBytes + REPLICA_BYTES), () => {
      const budget = new StoreBudget()
      const index = new KeyIndex({ space: SPACE_160, wall: () => 0, atMs: () => 0, forgets: true })
      const stores = NODES.map((node) => new StoreListener(new MemoryStore(), node, index, budget).store)
      expect(() => {
        for (let n = 0; ; n++) {
          stores[0]!.check(replicas * valueBytes)
          replicasOf(keyOf(n, keyBytes), valueBytes, n, replicas).forEach((replica, i) => stores[i]!.set(replica))
        }
      }).toThrow('full')
      // A running ring has built its sorted lists and Merkle trees.
      for (const store of stores) store.tree.digest(NODES[0]!, NODES[0]!)
      for (const store of stores) Array.from(store.range(NODES[0]!, NODES[0]!))
      return stores
    })
  }
)

test.each([0, 100_000])('the recording stays within its memory limit, with batches of %i bytes', async (bytes) => {
  // An idle lab would need months to fill the real limit with its smallest blocks.
  const limit = bytes === 0 ? MIB : limits.MAX_RECORDING_BYTES
  await expectWithin(limit, async () => {
    const state = { seq: 0, atMs: 0, nodes: [], transfers: [], tasks: [] } as unknown as LabState
    const recording = new Recording(state, { budgetBytes: limit })
    for (let n = 1; recording.info.fromMs <= (recording.info.toMs * 2) / 3 || n < 4; n++) {
      const nodes = [{ id: 'a', reason: randomBytes(bytes / 2).toString('hex') }]
      const empty = { removedNodes: [], transfers: [], tasks: [], events: [], droppedPulses: 0, rpcs: 0 }
      recording.append({
        kind: 'batch',
        firstSeq: 1,
        lastSeq: 0,
        atMs: n * 10_000,
        nodes,
        ...empty
      } as unknown as Batch)
      await recording.settled()
    }
    return recording
  })
})

/** The timeline is the last structure to fill, after one hour. */
const CHURN_MINUTES = 120

test.runIf(process.env['TORUS_LAB_MEMORY'] === 'churn')(
  'the memory of a lab under churn levels off',
  async () => {
    const lab = virtualLab({ replicas: 3 })
    await ok(lab, 'lab.start', { count: 6, sampleKeys: 200 })
    const samples: number[] = []
    for (let turn = 1; turn <= CHURN_MINUTES * 6; turn++) {
      const [node = ''] = lab.model.nodes.keys()
      await ok(lab, 'node.add', {})
      await settled(lab, 7)
      await ok(lab, turn % 2 === 0 ? 'node.crash' : 'node.leave', { node })
      await ok(lab, 'node.forget', { node, confirm: true })
      await send(lab, 'key.put', { key: `user:${turn % 200}`, value: { encoding: 'utf8', data: `${turn}` } })
      await lab.time.pass(10_000)
      if (turn % 60 === 0) samples.push((await usedBytes()) / MIB)
    }
    await lab.close()
    console.log(`MiB after every ten minutes: ${samples.map((one) => one.toFixed(1)).join(' ')}`)
    // The window's events are trimmed in steps, so compare the peaks of the last two half hours.
    expect(Math.max(...samples.slice(-3)) - Math.max(...samples.slice(-6, -3))).toBeLessThan(1)
  },
  3_600_000
)
