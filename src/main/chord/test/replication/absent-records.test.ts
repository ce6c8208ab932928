/** A missing record counts as deleted only on a node that is known to hold all others. */
import { expect, test } from 'vitest'
import type { ChordNode } from '../../node'
import { MemoryRing } from '../memory-ring'
import { addToId } from '../../../../shared/ring/ids'
import { bytes, inOrder, text, until } from '../ring-keys'
import { intercept, KEY } from '../three-replicas'
import {
  holdsKey,
  joinsAfterHandOff,
  regainsAfterHandOff,
  startWithHorizon,
  TOMBSTONE_MS,
  viewAt
} from './absent-records'

const NINE_NODES = [100, 200, 300, 400, 500, 600, 700, 800, 900]

const newRing = () => new MemoryRing({ replicas: 3, tombstoneMs: TOMBSTONE_MS })
const storeOf = (ring: MemoryRing, node: ChordNode) => ring.stores.get(node.self.id)!
const recordAt = (ring: MemoryRing, node: ChordNode, key = KEY) => storeOf(ring, node).get(ring.hash(key), key)!
const memberOf = ({ self, life }: ChordNode) => ({ ...self, life })

async function readAtRest(ring: MemoryRing) {
  await ring.clock.run(TOMBSTONE_MS)
  await ring.settle()
  return text((await ring.finish(inOrder(ring)[0]!.get(KEY))).record?.value)
}

test('a coordinator that regains a range after handing it off deletes nothing', async () => {
  const ring = newRing()
  await regainsAfterHandOff(ring)
  expect(await readAtRest(ring)).toBe('old')
})

test('a joining node that handed its copy to another lineage deletes nothing', async () => {
  const ring = newRing()
  await joinsAfterHandOff(ring)
  expect(await readAtRest(ring)).toBe('old')
})

test('a late announcement does not make a node the coordinator of records that it has handed off', async () => {
  const ring = newRing()
  const nodes = await startWithHorizon(ring, NINE_NODES)
  const [owner, far] = [nodes[0]!, nodes[6]!]
  const view = viewAt(ring, owner)
  await far.handle('install', { views: [view] }, 500)
  for (const replicas of [2, 3]) {
    for (const node of nodes) node.setReplicas(replicas)
    await until(ring, () => viewAt(ring, owner).members.length === replicas)
  }
  storeOf(ring, far).set(recordAt(ring, owner))
  await until(ring, () => !holdsKey(ring, far))
  await far.handle('install', { views: [{ ...view, epoch: view.epoch + 1, members: [memberOf(far)] }] }, 500)
  expect(far.coordinates(ring.hash(KEY))).toBe(false)
})

test('a hand-off to the coordinator of one half of a split range drops nothing in the other half', async () => {
  const ring = newRing()
  const nodes = await startWithHorizon(ring, NINE_NODES)
  const [owner, far] = [nodes[0]!, nodes[6]!]
  await far.handle('install', { views: [viewAt(ring, owner)] }, 500)
  await ring.finish(owner.put('other', bytes('value'), 0))
  const joiner = ring.make('joiner', addToId(ring.space, ring.hash(KEY), -1n))
  intercept(ring, {
    lose: ({ from, to, method }) => (from === far && to === joiner) || (to === far && method === 'install')
  })
  void joiner.join([owner.self])
  await until(ring, () => joiner.coordinates(ring.hash('other')))
  const record = recordAt(ring, owner)
  storeOf(ring, far).set({ ...record, version: { ...record.version, counter: record.version.counter + 1 } })
  storeOf(ring, far).set(recordAt(ring, owner, 'other'))
  await until(ring, () => !holdsKey(ring, far))
  expect(recordAt(ring, far, 'other')).toBeDefined()
})

test('a member that missed the end of its view does not acknowledge a record that it ignores', async () => {
  const ring = newRing()
  const [owner, , member, next] = await startWithHorizon(ring, [100, 200, 300, 400])
  const view = viewAt(ring, owner!)
  const records = [recordAt(ring, owner!)]
  // As if the view had been chosen before the copy reached this member.
  storeOf(ring, member!).clear()
  await next!.handle('install', { views: [{ ...view, epoch: view.epoch + 2, members: [memberOf(owner!)] }] }, 500)
  const request = { from: memberOf(next!), start: view.start, end: view.end, records, replaced: [] }
  const push = () => ring.finish(Promise.resolve(member!.handle('push', request, 500)))
  await expect(push()).rejects.toMatchObject({ code: 'refused' })
  await push()
  expect(recordAt(ring, member!)).toEqual(records[0])
})

test("the last survivor of a view deletes nothing when it completes another member's proposal", async () => {
  const ring = newRing()
  const [owner, second, last, next] = await startWithHorizon(ring, [100, 200, 300, 400])
  const view = viewAt(ring, owner!)
  // The proposer's copy reached a majority of the next view, but not this member.
  storeOf(ring, next!).set(recordAt(ring, owner!))
  storeOf(ring, last!).clear()
  const proposal = { ...view, epoch: view.epoch + 1, members: [next!, second!, last!].map(memberOf) }
  const ballot = { round: 1, proposer: owner!.self.id }
  await last!.handle('accept', { view, from: memberOf(owner!), ballot, next: [proposal] }, 500)
  ring.crash(owner!)
  ring.crash(second!)
  expect(await readAtRest(ring)).toBe('old')
})

test('a proposer does not treat absent records as deleted if a member has handed records to another lineage', async () => {
  const ring = newRing()
  const [owner, second, third] = await startWithHorizon(ring, [100, 200, 300])
  const view = viewAt(ring, owner!)
  const handle = third!.handle.bind(third)
  third!.handle = (method, ...rest) => {
    const response = handle(method, ...rest)
    return method === 'prepare' ? { ...response, hasGap: true } : response
  }
  ring.crash(owner!)
  await until(ring, () => second!.coordinates(ring.hash(KEY)))
  expect([view.forgottenMs > 0, viewAt(ring, second!).forgottenMs]).toEqual([true, 0])
})
