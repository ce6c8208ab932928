import { describe, expect, test } from 'vitest'
import { type Id, idSpace, isId, toId, SPACE_160 } from '../../../../shared/ring/ids'
import { KademliaRing } from '../../../verify/paper/kademlia-ring'
import { SimRandom } from '../../../sim/random'
import { BUCKET_SIZE, Table, TABLE_STEPS } from './buckets'
import { idSharing, nearestTo, sharedBits, xor } from './xor'
import { hashId } from '../../../rpc/wire/hash'

const idOf = (text: string): Id => hashId(SPACE_160, text)
const idsOf = (count: number, name = 'node'): Id[] => Array.from({ length: count }, (_, i) => idOf(`${name} ${i}`))

/** The four ids with the smallest XOR distance, computed independently. */
function nearest(ids: readonly Id[], target: Id): Id[] {
  const far = (id: Id): bigint => BigInt(`0x${id}`) ^ BigInt(`0x${target}`)
  return [...ids].sort((a, b) => (far(a) < far(b) ? -1 : 1)).slice(0, 4)
}

async function ringOf(ids: readonly Id[]): Promise<KademliaRing> {
  const ring = new KademliaRing()
  ring.add(...ids)
  await ring.settle()
  return ring
}

describe('distances', () => {
  const [a, b, target] = [idOf('a'), idOf('b'), idOf('target')]

  test('match numeric XOR', () => {
    const number = (id: Id): bigint => BigInt(`0x${id}`)
    expect(number(xor(a, b))).toBe(number(a) ^ number(b))
    expect(Math.sign(nearestTo(target)(a, b))).toBe(
      (number(a) ^ number(target)) < (number(b) ^ number(target)) ? -1 : 1
    )
    expect(nearestTo(target)(a, a)).toBe(0)
  })

  test('an id can be generated for every shared prefix length', () => {
    const random = new SimRandom('bits')
    for (let bits = 0; bits < 160; bits++) expect(sharedBits(a, idSharing(a, bits, random))).toBe(bits)
    expect(sharedBits(a, a)).toBe(160)
  })
})

test('bucket refreshes use only ids in the id space, whatever its size', () => {
  for (const bits of [1, 6, 8, 13, 160]) {
    const space = idSpace(bits)
    const random = new SimRandom(`ring of ${bits}`)
    const self = toId(space, 0n)
    const table = new Table(self, BUCKET_SIZE, TABLE_STEPS, () => {})
    expect(table.questions(random, space)).toEqual([])
    for (let bit = 0; bit < bits; bit++) table.named({ id: toId(space, 1n << BigInt(bit)), address: 'n' })
    const queried = table.questions(random, space).map(({ id }) => id)
    expect(queried.filter((id) => !isId(space, id))).toEqual([])
    expect(queried.map((id) => sharedBits(self, id))).toEqual(queried.map((_, i) => 4 * self.length - bits + i))
    expect(queried).toHaveLength(bits)
  }
})

test('a contact is stale after five misses in a row, and stays until there is a replacement', () => {
  const table = new Table('00', 2, TABLE_STEPS, () => {})
  const see = (id: Id): void => table.onContact({ id, address: id })
  const miss = (id: Id, times: number): void => Array.from({ length: times }).forEach(() => table.missed(id))
  const contacts = () => table.buckets()[0]?.nodes.sort()
  for (const id of ['80', '81', '82']) see(id)
  miss('80', 4)
  see('80')
  miss('80', 4)
  expect([contacts(), table.stale()]).toEqual([['80', '81'], []])
  miss('80', 1)
  expect(contacts()).toEqual(['81', '82'])
  miss('81', 9)
  expect([contacts(), table.stale()]).toEqual([['81', '82'], ['81']])
  see('83')
  expect([contacts(), table.stale()]).toEqual([['82', '83'], []])
})

describe('a lookup', () => {
  test.each([1, 2, 4, 5, 24, 200])('finds the nearest of %i nodes', async (count) => {
    const ring = await ringOf(idsOf(count))
    for (let i = 0; i < 100; i++) {
      const target = idOf(`key ${i}`)
      const answer = await ring.find(ring.ids[i % count] as Id, target)
      expect(answer.nearest.map(({ node }) => node)).toEqual(nearest(ring.ids, target))
      expect(answer.nearest.every(({ node, distance }) => distance === xor(node, target))).toBe(true)
    }
    ring.check()
    expect([...ring.broken]).toEqual([])
  })

  test('finds them again when nodes have come and gone', async () => {
    const ring = await ringOf(idsOf(80))
    const random = new SimRandom('churn')
    for (let round = 0; round < 4; round++) {
      for (let i = 0; i < 10; i++) ring.crash(random.pick(ring.ids))
      ring.add(...idsOf(10, `newcomer ${round}`))
      await ring.settle()
      for (let i = 0; i < 50; i++) {
        const target = idOf(`key ${round} ${i}`)
        const answer = await ring.find(random.pick(ring.ids), target)
        expect(answer.nearest.map(({ node }) => node)).toEqual(nearest(ring.ids, target))
      }
    }
    ring.check()
    expect([...ring.broken]).toEqual([])
  })

  test('queries three nodes at a time, and reports the round and the source of each', async () => {
    const ring = await ringOf(idsOf(64))
    const from = ring.ids[0] as Id
    const { questions } = await ring.find(from, idOf('key'))
    expect(questions.filter(({ round }) => round === 1)).toHaveLength(3)
    for (const { node, namedBy, round } of questions) {
      const namer = questions.find((one) => one.node === namedBy)
      expect(namedBy === from || (namer !== undefined && namer.round < round && namer.named.includes(node))).toBe(true)
    }
  })

  test('does not wait for unresponsive nodes', async () => {
    const ring = await ringOf(idsOf(64))
    const target = idOf('key')
    const [first, second, ...others] = nearest(ring.ids, target)
    for (const node of [first, second]) ring.network.hang(`node ${node}`)
    const from = ring.ids.find((id) => !nearest(ring.ids, target).includes(id)) as Id
    const { nearest: found, questions, tookMs } = await ring.find(from, target)
    // Twice, since each of them may have been queried at a different time.
    expect(tookMs).toBeLessThan(70)
    expect(
      questions
        .filter(({ answer }) => answer === 'open')
        .map(({ node }) => node)
        .sort()
    ).toEqual([first, second].sort())
    expect(found.map(({ node }) => node).slice(0, 2)).toEqual(others)
    expect(found).toHaveLength(4)
  })

  test('fails when no node answers, and lists the nodes queried', async () => {
    const ring = await ringOf(idsOf(8))
    const [from = '', ...others] = ring.ids
    for (const node of others) ring.network.hang(`node ${node}`)
    await expect(ring.find(from, idOf('key'))).rejects.toThrow(/^no node answers: [0-9a-f]{40}/)
  })

  test('also fails when its node has only stale contacts', async () => {
    const ring = await ringOf(idsOf(8))
    const from = ring.ids[0] as Id
    ring.network.hang(`node ${from}`)
    await ring.clock.run(40_000)
    await expect(ring.find(from, idOf('key'))).rejects.toThrow(/^no node answers: [0-9a-f]{40}/)
  })

  test('finds a node again that missed one request', async () => {
    const ring = await ringOf(idsOf(64))
    const target = idOf('key')
    const wanted = nearest(ring.ids, target)
    const from = ring.ids.find((id) => !wanted.includes(id)) as Id
    ring.network.hang(`node ${wanted[0]}`)
    await ring.find(from, target)
    await ring.clock.run(10)
    ring.network.resume(`node ${wanted[0]}`)
    await ring.clock.run(2500)
    expect((await ring.find(from, target)).nearest.map(({ node }) => node)).toEqual(wanted)
  })

  test.each([8, 48])('finds the nearest of %i nodes as soon as a long partition has healed', async (count) => {
    const ids = idsOf(count)
    const ring = await ringOf(ids)
    const sideOf = (address: string): number => ids.findIndex((id) => address.endsWith(id)) % 2
    ring.network.refuses = (from, to) => sideOf(from) !== sideOf(to)
    for (const [i, from] of ids.entries()) await ring.find(from, idOf(`key ${i}`))
    await ring.clock.run(30_000)
    ring.network.refuses = () => false
    for (const [i, from] of ids.entries()) {
      const answer = await ring.find(from, idOf(`key ${i}`))
      expect(answer.nearest.map(({ node }) => node)).toEqual(nearest(ids, idOf(`key ${i}`)))
    }
    ring.check()
    expect([...ring.broken]).toEqual([])
  })

  test('fails when its node stops', async () => {
    const ring = new KademliaRing()
    ring.add(...idsOf(8))
    const answer = ring.find(ring.ids[0] as Id, idOf('key'))
    ring.crash(ring.ids[0] as Id)
    await expect(answer).rejects.toThrow('node stopped')
  })
})
