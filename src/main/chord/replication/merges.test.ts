/** Views that joins have split are merged again, whichever node fails meanwhile. */
import { expect, test } from 'vitest'
import { MemoryRing } from '../test/memory-ring'
import { after, bytes, fill, inOrder, missing, until } from '../test/ring-keys'
import { overlaps } from '../arcs'
import type { RequestOf } from '../messages'
import type { ChordNode } from '../node'
import { accept, type Acceptor, acceptorOf, TIE_ROUND, tiedTo, install, MERGE_EPOCHS, noViews } from './acceptor-steps'
import { MAX_VIEWS } from './merges'
import { NO_PAST, type View, type ViewName } from './view'

async function visit(ring: MemoryRing, name: string, id?: string): Promise<void> {
  const contact = inOrder(ring)[0] as ChordNode
  const guest = ring.make(name, id)
  void guest.join([contact.self])
  await ring.settle()
  await ring.leave(guest)
}

test.each([1, 3])('nodes that joined and left leave few views behind, with %i replicas', async (replicas) => {
  const ring = new MemoryRing({ replicas, tombstoneMs: 5000 })
  const nodes = await ring.start(3)
  const keys = await fill(ring, 100)
  const deleted: string[] = []
  for (let i = 0; i < 30; i++) {
    await visit(ring, `guest-${i}`)
    // This gives the views different tombstone horizons.
    deleted.push(keys.pop() as string)
    await ring.finish((nodes[0] as ChordNode).delete(deleted.at(-1) as string))
    await ring.clock.run(1000)
  }
  await until(ring, () => nodes.every((node) => node.views().length <= MAX_VIEWS), 300_000)
  expect(await missing(ring, [...keys, ...deleted])).toEqual(deleted)
})

type Fault = (ring: MemoryRing, coordinator: ChordNode) => void

const FAULTS: [string, Fault][] = [
  ['the coordinator dies', (ring, c) => ring.crash(c)],
  ['the coordinator is cut off', (ring, c) => ring.network.cutOff(c.self.address)],
  ['a member dies', (ring, c) => ring.crash(after(ring, c, 1))],
  ['a member is cut off', (ring, c) => ring.network.cutOff(after(ring, c, 2).self.address)]
]

/** A ring with keys, run until the node at 80 ties one of its views to another. */
async function merging(before = (_ring: MemoryRing): void => {}) {
  const ring = new MemoryRing({ replicas: 3, latencyMs: 5 })
  const nodes = ['80', 'a0', 'c0', 'e0', '01'].map((id) => ring.make(id, id.padEnd(40, '0')))
  const c = nodes[0] as ChordNode
  await ring.startAll(nodes)
  const keys = await fill(ring, 30)
  const member = nodes[1] as ChordNode
  let tied: ViewName | undefined
  const answer = member.handle.bind(member)
  member.handle = (method, request, ...rest) => {
    const { ballot, view, from } = request as RequestOf<'accept'>
    if (method === 'accept' && ballot.round === TIE_ROUND && from.id === c.self.id) tied ??= view
    return answer(method, request, ...rest)
  }
  for (let i = 1; i < MAX_VIEWS; i++) await visit(ring, `guest-${i}`, `${i}`.padEnd(40, '8'))
  const last = ring.make('last', '6'.padEnd(40, '8'))
  void last.join([c.self])
  await ring.settle()
  before(ring)
  void last.leave(5000).then(() => ring.crash(last))
  await until(ring, () => tied !== undefined)
  return { ring, c, keys, tied: tied as ViewName }
}

test.each(FAULTS)('a merge happens for both views or for neither, when %s at any of its steps', async (_, fault) => {
  const outcomes = new Set<boolean>()
  for (const afterMs of [0, 6, 16, 26, 31, 36, 41, 46, 51, 56, 61]) {
    const { ring, c, keys, tied } = await merging()
    const writer = after(ring, c, 4)
    ring.events.length = 0
    await ring.clock.run(afterMs)
    fault(ring, c)
    await ring.finish(Promise.all(keys.map((key) => writer.put(`${key}!`, bytes(`value of ${key}!`), 0))))
    for (const { self } of inOrder(ring)) ring.network.resume(self.address)
    await ring.clock.run(3000)
    expect(await missing(ring, [...keys, ...keys.map((key) => `${key}!`)])).toEqual([])
    const epochs = ring.events.flatMap((one) => (one.type === 'view-changed' && overlaps(one, tied) ? [one.epoch] : []))
    const isMerged = (epochs[0] as number) >= tied.epoch + MERGE_EPOCHS
    expect(epochs.includes(tied.epoch + 1), `after ${afterMs} ms: ${epochs.join()}`).toBe(!isMerged)
    outcomes.add(isMerged)
  }
  expect(outcomes.has(true)).toBe(true)
})

test('views are not merged while one member has not tied the first, and both keep serving', async () => {
  const { ring, c, keys, tied } = await merging((all) => {
    all.network.lose = (method, to) => method === 'accept' && to === 'c0'
  })
  await until(ring, () => c.epochAt(tied.end) > tied.epoch)
  expect(c.epochAt(tied.end)).toBe(tied.epoch + 1)
  expect(await missing(ring, keys)).toEqual([])
})

test.each([
  ['a skipped epoch', 1, false],
  ['a later epoch, which may follow on the merged view', MERGE_EPOCHS + 1, true]
])('a member that learns of the other range at %s knows whether it may propose', (_, ahead, isTied) => {
  const self = { id: '80', life: 'a', address: '' }
  const first: View = { start: '10', end: '40', epoch: 3, members: [self], ...NO_PAST }
  const second = { ...first, start: '40', end: '80' }
  const ballot = { round: TIE_ROUND, proposer: self.id }
  const { state } = accept(install(noViews(self), [first, second]), first, ballot, [second])
  const later = [ahead, 2 * MERGE_EPOCHS].reduce(
    (now, by) => install(now, [{ ...second, epoch: second.epoch + by }]),
    state
  )
  expect(tiedTo(acceptorOf(later, first) as Acceptor)).toBe(isTied ? second : undefined)
})
