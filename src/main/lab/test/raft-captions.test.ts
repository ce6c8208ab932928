/** What the window shows of a Raft group under a load, or after two commands at once. */
import { expect, onTestFinished, test } from 'vitest'
import { groupsOf, leaderOf } from '../../../shared/model/services/raft-members'
import { nodeLabel } from '../../../shared/ring/ids'
import { summaryCaption } from '../../../shared/summary/caption'
import { NO_SUMMARIES, summariesAfter } from '../../../shared/summary/fold'
import { VirtualLab } from '../virtual-lab'
import { ok, send } from './testing'

async function ring() {
  const lab = new VirtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 8 })
  const [node = '', ...nodes] = [...lab.model.nodes.keys()].slice(0, 5)
  const form = () => send(lab, 'node.order', { node, order: { raft: { do: 'form', nodes } } })
  return { lab, form, leader: () => leaderOf(lab.model.live())! }
}

const LOAD = { asks: 'group', keys: 4, ratePerSecond: 50, forMs: 60_000 } as const

test('the requests of a Raft load count as requests', async () => {
  const { lab, form } = await ring()
  await form()
  await ok(lab, 'load.start', LOAD)
  await lab.time.pass(3000)
  const { answered } = (await ok(lab, 'load.stop', {})).workload
  expect(answered).toBeGreaterThan(100)
  expect(lab.model.state().load.requests).toBeGreaterThan(0.9 * answered)
})

test('the caption keeps the leader’s crash while a load commits, and still shows the user’s own write', async () => {
  const { lab, form, leader } = await ring()
  let summaries = NO_SUMMARIES
  lab.subscribe((update) => void (update.kind === 'batch' && (summaries = summariesAfter(summaries, update.events))))
  const caption = () => summaryCaption(summaries.all.at(-1)!)
  await form()
  await ok(lab, 'load.start', LOAD)
  await lab.time.pass(1000)
  const old = leader()
  await ok(lab, 'node.crash', { node: old })
  await lab.time.pass(4000)
  expect(caption()).toMatchObject({
    what: expect.stringContaining(`${nodeLabel(leader())} leads term`),
    why: `The previous leader, ${nodeLabel(old)}, crashed.`
  })

  await ok(lab, 'load.stop', {})
  await lab.time.pass(6000)
  await ok(lab, 'node.order', { node: leader(), order: { raft: { do: 'set', name: 'config/colour', value: 'red' } } })
  await lab.time.pass(500)
  expect(caption().what).toMatch(/commits entry .*config\/colour = red/)

  const follower = groupsOf(lab.model.live())[0]!.up.find((id) => id !== leader())!
  await ok(lab, 'node.order', { node: follower, order: { raft: { do: 'time-out' } } })
  await lab.time.pass(2000)
  expect(caption()).toMatchObject({ what: expect.stringContaining('leads term'), why: '' })
})

test('two commands to form a group at once give one group, in which every member votes', async () => {
  const { lab, form } = await ring()
  const replies = await Promise.all([form(), form()])
  await lab.time.pass(1000)
  expect(groupsOf(lab.model.live()).map(({ voters }) => voters.length)).toEqual([5])
  expect(replies).toMatchObject([
    { ok: true },
    { ok: false, error: { message: expect.stringContaining('already forming') } }
  ])
})
