import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { StoredRecord } from '../messages'
import { MerkleTree } from './merkle-tree'
import { digestOf } from './records'
import { differingIds } from './tree-compare'
import { recordWith } from '../test/testing'

/** A few two-digit ids close together, so that branches split and collapse, arcs cut them, and keys share ids. */
const id = fc.integer({ min: 0, max: 63 }).map((n) => n.toString(16).padStart(2, '0'))
const write = fc.record({
  id,
  name: fc.constantFrom('a', 'b'),
  counter: fc.integer({ min: 0, max: 3 }),
  gone: fc.boolean()
})
const writes = fc.array(write, { maxLength: 150 })
const arc = fc.record({ start: id, end: id })

function recordOf(keyId: Id, name: string, counter = 0): StoredRecord {
  const version = { wallMs: 1_700_000_000_000, counter, writer: keyId }
  return recordWith({ keyId, key: `${keyId} ${name}`, version })
}

/** A tree with the records that it should show. */
class Held {
  readonly tree = new MerkleTree()
  readonly records = new Map<string, StoredRecord>()

  write(record: StoredRecord): void {
    this.tree.changed(this.records.get(record.key), record)
    this.records.set(record.key, record)
  }

  drop(key: string): void {
    this.tree.changed(this.records.get(key), undefined)
    this.records.delete(key)
  }

  within(start: Id, end: Id): StoredRecord[] {
    return [...this.records.values()].filter(({ keyId }) => inArc(start, keyId, end))
  }
}

function holding(steps: readonly { id: Id; name: string; counter: number; gone: boolean }[]): Held {
  const held = new Held()
  for (const step of steps) {
    const record = recordOf(step.id, step.name, step.counter)
    if (step.gone) held.drop(record.key)
    else held.write(record)
  }
  return held
}

/** Counts the requests to a peer, and the bytes in both directions. */
function countingPeer(peer: Held, start: Id, end: Id) {
  const spent = { bytes: 0, questions: 0 }
  const fetchBranches = (prefixes: readonly string[]): Promise<Uint8Array[]> => {
    const branches = prefixes.map((prefix) => peer.tree.branch(prefix, start, end))
    spent.questions++
    for (const bytes of [...prefixes, ...branches]) spent.bytes += bytes.length + 2
    return Promise.resolve(branches)
  }
  return { fetchBranches, spent }
}

/** Ids of 40 digits, evenly spread: what hashes look like. */
function spread(n: number): Id {
  let text = ''
  for (let word = 0, seed = n * 5 + 1; word < 5; word++, seed++) {
    let bits = Math.imul(seed ^ (seed >>> 16), 0x85ebca6b)
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
    text += ((bits ^ (bits >>> 16)) >>> 0).toString(16).padStart(8, '0')
  }
  return text
}

describe('the digest of an arc', () => {
  test('is that of its records, whatever was written and dropped before', async () => {
    await fc.assert(
      fc.property(writes, arc, (steps, { start, end }) => {
        const held = holding(steps)
        expect(held.tree.digest(start, end)).toBe(digestOf(held.within(start, end)))
      }),
      { numRuns: 500 }
    )
  })

  test('returns to empty when all records are dropped', () => {
    const held = holding([])
    for (let i = 0; i < 500; i++) held.write(recordOf(spread(i), 'a'))
    for (const key of [...held.records.keys()]) held.drop(key)
    expect(held.tree.digest(spread(0), spread(0))).toBe('0:0000000000000000')
    expect(held.tree.sumOf('', spread(0), spread(0))).toEqual({ high: 0, low: 0, records: 0, ids: 0 })
  })
})

describe('two trees', () => {
  test('find exactly the ids of an arc whose records differ', async () => {
    await fc.assert(
      fc.property(writes, writes, arc, async (a, b, { start, end }) => {
        const [mine, theirs] = [holding(a), holding(b)]
        const { fetchBranches } = countingPeer(theirs, start, end)
        const found = await differingIds(mine.tree, { start, end }, fetchBranches)
        const ofId = (held: Held, one: Id): string =>
          digestOf(held.within(start, end).filter(({ keyId }) => keyId === one))
        const all = new Set([...mine.within(start, end), ...theirs.within(start, end)].map(({ keyId }) => keyId))
        expect(found.sort()).toEqual([...all].filter((one) => ofId(mine, one) !== ofId(theirs, one)).sort())
      }),
      { numRuns: 500 }
    )
  })

  test('that agree cost one request', async () => {
    const [mine, theirs] = [new Held(), new Held()]
    for (let i = 0; i < 1000; i++) for (const held of [mine, theirs]) held.write(recordOf(spread(i), 'a'))
    const { fetchBranches, spent } = countingPeer(theirs, spread(0), spread(0))
    expect(await differingIds(mine.tree, { start: spread(0), end: spread(0) }, fetchBranches)).toEqual([])
    expect(spent.questions).toBe(1)
  })

  test('cost a few dozen bytes times log K for each difference among K records', async () => {
    for (const records of [500, 5000]) {
      const [mine, theirs] = [new Held(), new Held()]
      for (let i = 0; i < records; i++) for (const held of [mine, theirs]) held.write(recordOf(spread(i), 'a'))
      for (const differences of [1, 10, 100]) {
        const changed = Array.from({ length: differences }, (_, i) => spread(i * Math.floor(records / differences)))
        for (const one of changed) theirs.write(recordOf(one, 'a', differences))
        const { fetchBranches, spent } = countingPeer(theirs, spread(0), spread(0))
        const found = await differingIds(mine.tree, { start: spread(0), end: spread(0) }, fetchBranches)
        expect(found.sort()).toEqual(changed.sort())
        expect(spent.bytes / (differences * Math.log2(records))).toBeLessThan(48)
        for (const one of changed) mine.write(recordOf(one, 'a', differences))
      }
    }
  })

  test('reject a malformed branch, and stop when a peer invents differences', async () => {
    const mine = holding([{ id: '10', name: 'a', counter: 0, gone: false }])
    const whole = { start: '10', end: '10' }
    for (const bytes of [[], [2], [0, 0], [0, 0, 1, 9], [1, 4], [0, 0, 0, 7]])
      await expect(differingIds(mine.tree, whole, async () => [Uint8Array.from(bytes)])).rejects.toMatchObject({
        code: 'invalid'
      })
    await expect(differingIds(mine.tree, whole, async () => [])).rejects.toMatchObject({ code: 'invalid' })

    const long = { start: spread(1), end: spread(1) }
    const made = Uint8Array.from([0, 255, 255, ...Array(128).keys()])
    let queried = 0
    const fetchBranches = async (prefixes: readonly string[]): Promise<Uint8Array[]> => {
      queried += prefixes.length
      return prefixes.map((prefix) => (prefix.length < 38 ? made : Uint8Array.of(1)))
    }
    await expect(differingIds(new MerkleTree(), long, fetchBranches, 10_000)).rejects.toMatchObject({ code: 'invalid' })
    expect(queried).toBeLessThanOrEqual(10_000)
  })

  test('find all ids that differ, however many they are', async () => {
    const [mine, theirs] = [new MerkleTree(), new MerkleTree()]
    // Ids that differ only in their last digit need as many requests as a hundred thousand hashes.
    const ids = Array.from({ length: 2500 }, (_, i) =>
      [...'01234'].map((digit) => spread(i).slice(0, -1) + digit)
    ).flat()
    for (const one of ids) {
      mine.changed(undefined, recordOf(one, 'a', 1))
      theirs.changed(undefined, recordOf(one, 'a', 2))
    }
    const whole = { start: spread(0), end: spread(0) }
    const fetchBranches = async (prefixes: readonly string[]): Promise<Uint8Array[]> =>
      prefixes.map((prefix) => theirs.branch(prefix, whole.start, whole.end))
    expect((await differingIds(mine, whole, fetchBranches)).length).toBe(ids.length)
  })
})
