/** Merges combined with learners, collected tombstones and missed views. */
import { afterEach, expect, test, vi } from 'vitest'
import { inArc } from '../../../../shared/ring/ids'
import { MemoryRing } from '../memory-ring'
import { bytes, fill, inOrder, missing, until } from '../ring-keys'
import type { Method, RequestOf } from '../../messages'
import type { ChordNode } from '../../node'
import type { Store } from '../../ports'
import { pause } from '../../timers'
import { MERGE_EPOCHS, TIE_ROUND } from '../../replication/acceptor-steps'
import { RangeManager } from '../../replication/range-manager'
import type { View } from '../../replication/view'

afterEach(() => vi.restoreAllMocks())

const id = (name: string): string => name.padEnd(40, '0')

function keyIn(ring: MemoryRing, start: string, end: string): string {
  for (let i = 0; ; i++) if (inArc(id(start), ring.hash(`k-${i}`), id(end))) return `k-${i}`
}

async function joined(ring: MemoryRing, name: string, store?: Store): Promise<ChordNode> {
  const contact = inOrder(ring)[0] as ChordNode
  const node = ring.make(name, id(name), store)
  void node.join([contact.self])
  await ring.settle()
  return node
}

/** The node at 80 coordinates four views, which end at 18, 28, 38 and 80. */
async function fourViews(replicas: number, others: string[], tombstoneMs = 600_000) {
  const ring = new MemoryRing({ replicas, latencyMs: 5, tombstoneMs })
  const nodes = ['80', ...others].map((name) => ring.make(name, id(name)))
  await ring.startAll(nodes)
  for (const name of ['18', '28', '38']) await ring.leave(await joined(ring, name))
  await ring.clock.run(3000)
  return { ring, c: nodes[0] as ChordNode, next: nodes[1] as ChordNode }
}

type Around = (method: Method, request: unknown, answer: () => Promise<unknown>) => Promise<unknown>

function intercept(node: ChordNode, around: Around): void {
  const handle = node.handle.bind(node)
  node.handle = (method, request, ...rest) =>
    around(method, request, async () => handle(method, request, ...rest)) as never
}

test('a proposer that completes a merge does not delete records of the first range that it lacks', async () => {
  const checks = vi.spyOn(RangeManager.prototype, 'check')
  const { ring, c, next } = await fourViews(3, ['a0', 'c0', 'e0', '01'], 5000)
  const keys = await fill(ring, 40)
  await ring.finish(c.delete(keyIn(ring, '38', '68')))
  await ring.clock.run(45_000)
  // A fifth view, whose first merge fails.
  const guest = await joined(ring, '68')
  await ring.clock.run(1000)
  intercept(next, (method, request, answer) => {
    const isTie = method === 'accept' && (request as RequestOf<'accept'>).ballot.round === TIE_ROUND
    return isTie && !ring.nodes.has(id('90')) ? new Promise(() => {}) : answer()
  })
  await ring.leave(guest)
  await ring.clock.run(12_000)
  expect(c.views()).toHaveLength(5)
  // A new member. No message to it is lost, but some take 450 ms.
  const late = ring.make('90', id('90'))
  let hasLearned = false
  let wasSlow = false
  intercept(late, async (method, request, answer) => {
    if (method !== 'branches' && method !== 'push') return answer()
    const { start, end } = request as RequestOf<'push'>
    if (start === id('80') || end === id('01')) return answer()
    if (end === id('68') && !hasLearned) {
      const reply = await answer()
      if (method !== 'push') return reply
      hasLearned = true
      // A calm round: it is not a member yet, and hands off the records that it has just received.
      const ranges = (checks.mock.contexts as RangeManager[]).find(({ replica }) => replica.incarnation.id === id('90'))
      ranges?.check(true)
      await pause(ring.clock, 300)
      return reply
    }
    if (start !== id('68') || !wasSlow) await pause(ring.clock, 450)
    if (start === id('68')) wasSlow = true
    return answer()
  })
  let isAccepted = false
  intercept(next, (method, request, answer) => {
    const { view, next: views } = request as RequestOf<'accept'>
    if (method === 'accept' && view.end === id('80') && views[0]?.start === id('38')) isAccepted = true
    return answer()
  })
  void late.join([c.self])
  await until(ring, () => isAccepted)
  ring.crash(c)
  await ring.clock.run(30_000)
  expect(await missing(ring, keys)).toEqual([])
})

test('a half-merged range is served again although its last member has missed the other view', async () => {
  const { ring, c, next } = await fourViews(2, ['01'])
  const key = keyIn(ring, '01', '11')
  await ring.finish(c.put(key, bytes(`value of ${key}`), 0))
  const [one, two] = [await joined(ring, '11'), await joined(ring, '12')]
  await ring.leave(one)
  await ring.clock.run(3000)
  let isTied = false
  intercept(next, (method, request, answer) => {
    const { ballot, view } = request as RequestOf<'accept'>
    if (method === 'accept' && ballot.round === TIE_ROUND) isTied = view.end === id('11')
    const views = method === 'install' ? (request as RequestOf<'install'>).views : []
    const isSecond = views.some(({ end, members }) => end === id('12') && members[0]?.id === c.self.id)
    return isSecond ? new Promise(() => {}) : answer()
  })
  two.leave(5000).catch(() => {})
  await until(ring, () => isTied)
  ring.crash(c)
  ring.crash(two)
  await ring.clock.run(120_000)
  expect(await missing(ring, [key])).toEqual([])
})

test.each(['tie', 'prepare', 'accept'])(
  'a half-merged range is served again if the other view is replaced before the %s',
  async (step) => {
    const { ring, c, next } = await fourViews(3, ['a0', 'c0', 'e0', '01'])
    const keys = await fill(ring, 40)
    const guest = await joined(ring, '68')
    let other: View | undefined
    let isOutranked = false
    intercept(next, async (method, request, answer) => {
      const { ballot, next: views } = request as RequestOf<'accept'>
      const isTie = method === 'accept' && ballot.round === TIE_ROUND
      if (isTie) other ??= views[0]
      // The members never see the epochs that would prove the merge failed.
      if (other && !isOutranked && step === (isTie ? 'tie' : method)) {
        isOutranked = true
        const later = { ...other, epoch: other.epoch + MERGE_EPOCHS + 1 }
        for (const node of inOrder(ring)) await node.handle('install', { views: [later] }, 500)
      }
      return answer()
    })
    await ring.leave(guest)
    await ring.clock.run(60_000)
    expect(isOutranked).toBe(true)
    expect(c.views()?.filter(({ state }) => state !== 'serving')).toEqual([])
    expect(await missing(ring, keys)).toEqual([])
  }
)

test('a deletion whose tombstone was collected for a merge holds after all nodes restart', async () => {
  const { ring, c } = await fourViews(3, ['a0', 'c0', 'e0', '01'])
  const [x, y] = [keyIn(ring, '01', '18'), keyIn(ring, '18', '28')]
  const held = (key: string) => ring.stores.get(c.self.id)?.get(ring.hash(key), key)
  await ring.finish(c.put(x, bytes('old'), 0, 5000, 'all'))
  // A member dies with the key on its disk.
  const disk = ring.stores.get(id('c0')) as Store
  ring.crash(ring.nodes.get(id('c0')) as ChordNode)
  await ring.clock.run(35_000)
  // From now on the view of x is scanned shortly before that of y.
  await ring.leave(await joined(ring, '18'))
  await ring.clock.run(8000)
  await ring.finish(c.delete(x))
  await ring.finish(c.delete(y))
  await until(ring, () => held(y) === undefined, 700_000)
  expect(held(x)).toBeDefined()
  const guest = ring.make('20', id('20'))
  void guest.join([c.self])
  await ring.clock.run(1500)
  await ring.leave(guest)
  await ring.clock.run(120_000)
  expect(held(x)).toBeUndefined()
  const disks = inOrder(ring).map(({ self }) => [self.address, ring.stores.get(self.id) as Store] as const)
  for (const node of inOrder(ring)) ring.crash(node)
  for (const [name, store] of [...disks, ['c0', disk] as const]) {
    if (ring.nodes.size === 0) ring.make(name, id(name), store).bootstrap(true)
    else await joined(ring, name, store)
  }
  await ring.clock.run(60_000)
  expect((await ring.finish((inOrder(ring)[0] as ChordNode).get(x))).record?.value).toBeUndefined()
})
