/** Tries to refute, on a ring, the general rules that captions, replays, lessons, the legend and the glossary state. */
import { describe, expect, test } from 'vitest'
import { presetFaults } from '../../../shared/model/fault'
import { isRouting } from '../../../shared/model/hops'
import { type Consistency, promise } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import { summaryCaption } from '../../../shared/summary/caption'
import { NO_SUMMARIES, summariesAfter } from '../../../shared/summary/fold'
import { Watcher } from './oracle/watcher'
import { ok, send } from './testing'

const LEVELS = ['quorum', 'all', 'one', 'two', 'three'] as const
const key = 'watermelon'

/** A ring of eight with one key. `holders` and then `others` are clockwise from its owner. */
async function ringWith(replicas: number) {
  const { lab, ids, events } = await Watcher.start(8, 0, { replicas })
  const put = (from: Id, consistency: Consistency = 'quorum', data = 'new') =>
    send(lab, 'key.put', { from, key, consistency, value: { encoding: 'utf8', data } })
  await put(ids[0]!, 'all', 'old')
  const { owner, target } = await ok(lab, 'key.lookup', { key })
  const clockwise = ids.map((_, i) => ids[(ids.indexOf(owner!) + i) % ids.length]!)
  const cut = (side: Id[]) =>
    ok(lab, 'fault.set', {
      faults: presetFaults(
        'split-brain',
        side,
        ids.filter((id) => !side.includes(id))
      )
    })
  return {
    ...{ lab, events, put, cut, target, owner: owner! },
    holders: clockwise.slice(0, replicas),
    others: clockwise.slice(replicas),
    rest: () => lab.time.pass(20_000),
    get: async (from: Id, consistency: Consistency = 'quorum') => {
      const reply = await send(lab, 'key.get', { from, key, consistency })
      return reply.ok ? (reply.value.value?.data ?? 'absent') : 'failed'
    },
    caption: () => {
      lab.model.flush()
      return summaryCaption(summariesAfter(NO_SUMMARIES, events).all.at(-1)!)
    }
  }
}

describe.each([1, 2, 3])('with %i copies', (replicas) => {
  test.each([0, 1, 2].slice(0, replicas))(
    'a quorum needs most copies on its side when holder %i is cut off',
    async (at) => {
      const { holders, others, cut, rest, put, get, caption } = await ringWith(replicas)
      const [near, far] = [holders[at]!, others[0]!]
      await cut([near, others[2]!])
      await rest()
      expect(caption().follows).toBe('By default, a write needs most of the key’s copies on its side.')
      for (const [from, held] of [
        [near, 1],
        [far, replicas - 1]
      ] as const)
        for (const level of ['quorum', 'all'] as const) {
          expect((await put(from, level)).ok).toBe(2 * held > replicas)
          expect(await get(from, level)).toBe(2 * held > replicas ? 'new' : 'failed')
        }
      // Any copy answers at the level `one`, so no sentence may state the rule without its condition.
      expect((await put(near, 'one', 'mine')).ok).toBe(true)
      expect(await get(near, 'one')).toBe('mine')
    }
  )

  test('no level writes or reads a key on a side without a copy', async () => {
    const { holders, others, cut, rest, put, get } = await ringWith(replicas)
    await cut(holders)
    await rest()
    for (const level of LEVELS)
      expect([(await put(others[0]!, level)).ok, await get(others[0]!, level)], level).toEqual([false, 'failed'])
  })

  test('when a partition heals, the newer version wins on every copy', async () => {
    const { lab, holders, owner, cut, rest, put, get } = await ringWith(replicas)
    await cut([owner])
    await rest()
    await put(owner, 'one', 'older')
    await rest()
    await put(holders.at(-1)!, 'one', 'newer')
    await ok(lab, 'fault.clear', {})
    await lab.time.pass(60_000)
    for (const from of holders) expect(await get(from, 'one')).toBe('newer')
  })

  test('a key is on its owner and the next nodes, and a write reports their number at every level', async () => {
    const { lab, holders, others } = await ringWith(replicas)
    for (const consistency of LEVELS) {
      const lookup = await ok(lab, 'key.put', {
        from: others[1]!,
        key,
        consistency,
        value: { encoding: 'utf8', data: '' }
      })
      expect(lookup.copies?.of ?? 1).toBe(replicas)
    }
    expect((await ok(lab, 'key.list', {})).rows[0]!.holders.sort()).toEqual([...holders].sort())
  })

  test('a key is served at every level during a join and a leave', async () => {
    const { lab, others, target, get, rest } = await ringWith(replicas)
    for (const act of [() => ok(lab, 'node.add', { id: target }), () => ok(lab, 'node.leave', { node: target })]) {
      const acting = act()
      for (let i = 0; i < 10; i++)
        expect(await Promise.all(LEVELS.map((level) => get(others[1]!, level)))).toEqual(LEVELS.map(() => 'old'))
      await acting
      await rest()
    }
  })

  test('a key outlives the crash of all holders but one, and its range the crash of all', async () => {
    const { lab, holders, others, get, rest } = await ringWith(replicas)
    const crash = (nodes: Id[]) => ok(lab, 'node.bulk', { act: 'crash', nodes, confirm: true }).then(rest)
    if (replicas > 1) await crash(holders.slice(1))
    expect(await get(others[4]!)).toBe('old')
    await crash((await ok(lab, 'key.list', {})).rows[0]!.holders)
    expect(await get(others[4]!)).toBe('absent')
  })

  test('the caption of a missing key calls only the owner its owner', async () => {
    const { lab, holders, owner, get, caption } = await ringWith(replicas)
    await ok(lab, 'key.delete', { key, consistency: 'all' })
    for (const level of LEVELS) {
      await get(holders.at(-1)!, level)
      expect(caption().why).toMatch(new RegExp(`^(Its owner, ${owner.slice(0, 4)},|\\w+) has no such key`))
    }
  })
})

test.each([2, 3, 4])(
  'with %i copies, a quorum fails at the number of silent copies that the settings state',
  async (replicas) => {
    const stated = Number(/Fails if (\d)/.exec(promise('quorum', 'quorum', replicas))![1])
    for (const silent of [stated - 1, stated]) {
      const { holders, owner, cut, put } = await ringWith(replicas)
      if (silent > 0) await cut(holders.slice(-silent))
      expect((await put(owner)).ok).toBe(silent < stated)
    }
  }
)

test('W + R > N does not protect a read at a holder that has been replaced', async () => {
  const { holders, owner, cut, rest, put, get } = await ringWith(3)
  await cut([holders[2]!])
  await rest()
  expect((await put(owner, 'three')).ok).toBe(true)
  expect(await get(holders[2]!, 'one')).toBe('old')
  expect(promise('three', 'one', 3)).toContain('unless the holders change')
})

test("a hop halves the distance to the key's predecessor, but not always that to the key", async () => {
  const { lab, ids } = await Watcher.start(32, 0, { replicas: 1 })
  const distance = (from: Id, to: Id) => BigInt.asUintN(160, BigInt(`0x${to}`) - BigInt(`0x${from}`))
  const routes = await Promise.all(
    ids.flatMap((from) => ['a', 'b', 'c'].map((name) => ok(lab, 'key.lookup', { from, key: name })))
  )
  const halves = (goal: 'predecessor' | 'target') =>
    routes.every((route) =>
      route.path
        .filter(isRouting)
        .every(({ from, to }) => 2n * distance(to, route[goal]!) <= distance(from, route[goal]!))
    )
  expect([halves('predecessor'), halves('target')]).toEqual([true, false])
})
