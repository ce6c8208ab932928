/** A load on a Raft group whose members are killed, hung and cut off: the clients' history is linearizable. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { unjudgedWords } from '../../../shared/model/load'
import { leaderOf } from '../../../shared/model/services/raft-members'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab, waitFor } from './testing'

let lab: Lab
let ids: string[]

beforeEach(async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 5 })
  ids = (await settled(lab, 5)).nodes.map(({ id }) => id)
})

afterEach(() => lab.close())

const form = () =>
  ok(lab, 'node.order', { node: ids[0] as string, order: { raft: { do: 'form', nodes: ids.slice(1) } } })

test("the clients' history is linearizable when the leader is killed, hung and cut off", async () => {
  await form()
  await ok(lab, 'load.start', { asks: 'group', keys: 2, inFlight: 4, ratePerSecond: 200, forMs: 600_000 })
  const leader = async (): Promise<string> => {
    const current = async () => leaderOf((await ok(lab, 'lab.state', {})).nodes)
    await waitFor(lab, async () => expect(await current()).not.toBeNull())
    return (await current()) ?? (ids[0] as string)
  }
  const answered = async (): Promise<number> => (await ok(lab, 'lab.state', {})).workload?.answered ?? 0
  const goesOn = async (): Promise<void> => {
    const before = await answered()
    await waitFor(lab, async () => expect(await answered()).toBeGreaterThan(before + 10))
  }
  await goesOn()
  const killed = await leader()
  await ok(lab, 'node.crash', { node: killed })
  await goesOn()
  await ok(lab, 'node.restart', { node: killed })
  const hung = await leader()
  await ok(lab, 'node.hang', { node: hung })
  await goesOn()
  await ok(lab, 'node.resume', { node: hung })
  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: [await leader(), killed] })
  await goesOn()
  await ok(lab, 'fault.clear', {})
  const { workload } = await ok(lab, 'load.stop', {})
  expect(unjudgedWords(workload)).toBeNull()
  expect(workload.verdict).toMatchObject({ keys: 2, wrongReads: 0 })
  expect((await ok(lab, 'lab.state', {})).health.services ?? []).toEqual([])
  // A Raft group has no capacity for the settings of many loads.
  const found = async () =>
    (await ok(lab, 'node.order', { node: ids[1] as string, order: { raft: { do: 'get', name: 'config/' } } })).answer
      .found
  await waitFor(lab, async () => expect(await found()).toEqual([]))
})

test('a load is refused if there is no Raft group, or the group has no capacity for it', async () => {
  expect((await refusal(lab, 'load.start', { asks: 'group' })).message).toBe(
    'no node is in a Raft group: form one first'
  )
  await form()
  expect((await refusal(lab, 'load.start', { asks: 'group', keys: 300 })).message).toContain('not 300')
  expect((await refusal(lab, 'load.start', { asks: 'group', valueBytes: 2000 })).message).toContain('not 2000')
})
