import { expect, onTestFinished, test } from 'vitest'
import { idSpace, SPACE_160, turnOf } from '../../../shared/ring/ids'
import { VirtualLab } from '../virtual-lab'
import { ok, refusal } from './testing'
import { hashId } from '../../rpc/wire/hash'
import { rateJoin } from '../join-position'

const SPACE = idSpace(8)
const NODES = ['10', '40', 'c0']

test('an id is rated by the keys after its predecessor, also across 0, unless it crowds a neighbour', () => {
  const ring = { live: NODES, listed: [...NODES, '80'], density: Array.from({ length: 256 }, () => 1) }
  const rate = (id: string): number => Math.floor(rateJoin(SPACE, ring, id))
  expect(['28', 'a0', '00'].map(rate)).toEqual([0x18, 0x60, 0x40])
  expect(['bf', '41', '81', '40'].map(rate)).toEqual([-1, -1, -1, -1])
})

test('without keys, the id with the most space around it is best', () => {
  const ring = { live: NODES, listed: NODES, density: [] }
  expect(rateJoin(SPACE, ring, '80')).toBeGreaterThan(rateJoin(SPACE, ring, '60'))
})

test('node.add with mostKeys takes over more keys than a random add, at the hash of its address', async () => {
  const taken = { best: 0, random: 0 }
  for (let seed = 1; seed <= 6; seed++)
    for (const kind of ['best', 'random'] as const) {
      const lab = new VirtualLab({ seed, settings: { replicas: 1 } })
      try {
        await ok(lab, 'lab.start', { count: 8, sampleKeys: 100 })
        const { node } = await ok(lab, 'node.add', { mostKeys: kind === 'best' })
        expect(node.id).toBe(hashId(SPACE_160, node.address))
        taken[kind] += (await ok(lab, 'key.list', { node: node.id })).total
        expect((await refusal(lab, 'node.add', { mostKeys: true, id: '80' })).code).toBe('invalid')
      } finally {
        await lab.close()
      }
    }
  expect(taken.best).toBeGreaterThan(1.5 * taken.random)
})

test('node.add with mostKeys finds the last free id of a small ring', async () => {
  const lab = new VirtualLab({ seed: 1, settings: { bits: 3, replicas: 1 } })
  onTestFinished(() => lab.close())
  // With one id left, most ports hash to a node that exists.
  for (const id of '0123456') await ok(lab, 'node.add', { id })
  expect((await ok(lab, 'node.add', { mostKeys: true })).node.id).toBe('7')
})

test.each([1, 3].flatMap((adds) => [1, 2, 3].map((seed) => ({ adds, seed }))))(
  'a spaced ring keeps a minimum gap between nodes when mostKeys adds $adds at once, seed $seed',
  async ({ adds, seed }) => {
    const lab = new VirtualLab({ seed, settings: { replicas: 1 } })
    onTestFinished(() => lab.close())
    await ok(lab, 'lab.start', { count: 16, sampleKeys: 50, spaced: true })
    await Promise.all(Array.from({ length: adds }, () => ok(lab, 'node.add', { mostKeys: true })))
    const { nodes } = lab.model.state()
    expect(nodes.map(({ id }) => id)).toEqual(nodes.map(({ address }) => hashId(SPACE_160, address)))
    const turns = nodes.map(({ id }) => turnOf(SPACE_160, id))
    expect(Math.min(...turns.map((turn, i) => (turn - turns.at(i - 1)! + 1) % 1))).toBeGreaterThan(0.4 / nodes.length)
  }
)
