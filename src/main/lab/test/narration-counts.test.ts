/** A caption counts all keys or nodes of its action, or says that it counts a part. The lab's own counts are the measure. */
import { expect, test } from 'vitest'
import { type Id, inArc, nodeLabel } from '../../../shared/ring/ids'
import { Watcher } from './oracle/watcher'
import { ok } from './testing'

const keysOf = ({ lab }: Watcher, node: Id): number => lab.model.nodes.get(node)!.keys!

/** A ring in which `owner` has taken over the keys of a crashed node. `inherited` is one of them. */
async function afterCrash(keys = 200, count = 12) {
  const watcher = await Watcher.start(count, keys)
  const [before, crashed, owner] = watcher.ids.slice(2, 5) as [Id, Id, Id]
  const own = keysOf(watcher, owner)
  await ok(watcher.lab, 'node.crash', { node: crashed })
  await watcher.lab.time.pass(8000)
  const inherited = watcher.present.stored().find(({ id }) => inArc(before, id, crashed))!.key
  return { watcher, lab: watcher.lab, owner, own, all: keysOf(watcher, owner), inherited }
}

test('a leave on a fresh ring has the short sentences', async () => {
  const watcher = await Watcher.start(12, 200)
  const node = watcher.ids[3]!
  const all = keysOf(watcher, node)
  await watcher.play(() => ok(watcher.lab, 'node.leave', { node }))
  expect(watcher.frames[0]!.caption).toBe(`${nodeLabel(node)} is about to leave. It first hands over the ${all} keys.`)
  expect(watcher.transcript).not.toMatch(/shown|follows|\(/)
})

test('a leave after a crash counts all keys of the node, and claims holders only for one view', async () => {
  const { watcher, lab, owner, own, all } = await afterCrash()
  await watcher.play(() => ok(lab, 'node.leave', { node: owner }))
  expect(watcher.frames[0]!.caption).toContain(`hands over the ${all} keys (${own} shown).`)
  expect(watcher.frames.at(-1)!.caption).toContain(`The keys shown (${own} of ${all}) are on`)
})

test('the count is whole if the followed key is one of the crashed node', async () => {
  const { watcher, lab, owner, own, all, inherited } = await afterCrash()
  await ok(lab, 'key.follow', { keys: [inherited] })
  await watcher.play(() => ok(lab, 'node.leave', { node: owner }))
  expect(watcher.frames[0]!.caption).toContain(
    `hands over ${inherited} and ${all - 1} other keys (${all - own} shown).`
  )
  expect(watcher.frames.at(-1)!.caption).toContain(`${all - own - 1} other keys (${all - own} of ${all}) are on`)
})

test.each([false, true])('a join after a crash counts the keys that the node gets (followed: %s)', async (follows) => {
  const { watcher, lab, owner, inherited } = await afterCrash()
  const id = (BigInt(`0x${owner}`) - 2n ** 155n).toString(16).padStart(40, '0')
  if (follows) await ok(lab, 'key.follow', { keys: [inherited] })
  await watcher.play(() => ok(lab, 'node.add', { id }))
  const all = follows ? `${inherited} and ${keysOf(watcher, id) - 1} other keys` : `the ${keysOf(watcher, id)} keys`
  expect(watcher.frames[0]!.caption).toMatch(new RegExp(`take over ${all} \\(\\d+ shown\\) from ${nodeLabel(owner)}`))
})

test('both counts are exact if the node has more keys than a narration lists', async () => {
  const { watcher, lab, owner, own, all } = await afterCrash(7000, 6)
  await ok(lab, 'clock.slow', { paced: true })
  await ok(lab, 'node.leave', { node: owner })
  await watcher.until(() => lab.model.clock.slow?.narration !== undefined)
  expect(own).toBeGreaterThan(500)
  expect(lab.model.clock.slow!.narration!.keys).toMatchObject({ total: own, whole: all })
})

test.each([false, true])('a mass crash counts all its nodes and lost keys (followed: %s)', async (follows) => {
  const watcher = await Watcher.start(16, 200)
  const { lab, ids } = watcher
  if (follows)
    await ok(lab, 'key.follow', { keys: [watcher.present.stored({ start: ids[1]!, subject: ids[2]! })[0]!.key] })
  await watcher.play(() => ok(lab, 'node.bulk', { act: 'crash', nodes: ids.slice(2, 13), confirm: true }))
  const loss = `${lab.model.health.lostKeys} keys are lost, including `
  expect(watcher.frames[0]!.caption).toContain(`11 nodes have crashed. ${loss}`)
  expect(watcher.frames.at(-1)!.caption).toMatch(new RegExp(`^${loss}`))
})

test('a mass crash ends with its loss, even if the range of its last node has lost nothing', async () => {
  const watcher = await Watcher.start(16, 200)
  const { lab, ids } = watcher
  await watcher.play(() => ok(lab, 'node.bulk', { act: 'crash', nodes: [...ids.slice(2, 5), ids[11]!], confirm: true }))
  expect(watcher.frames[0]!.caption).toBe(`4 nodes have crashed. The ${lab.model.health.lostKeys} keys are lost.`)
})

test('a crash that loses nothing is not blamed for the loss of an earlier one', async () => {
  const watcher = await Watcher.start(16, 200)
  const { lab, ids } = watcher
  await ok(lab, 'clock.slow', { automatic: true, paced: true })
  await ok(lab, 'node.bulk', { act: 'crash', nodes: ids.slice(2, 5), confirm: true })
  await lab.time.pass(3000)
  await ok(lab, 'node.crash', { node: ids[11]! })
  await watcher.until(() => lab.model.clock.slow === undefined)
  expect([...watcher.errors]).toEqual([])
  expect(watcher.transcript).toContain(`${nodeLabel(ids[11]!)} has crashed.`)
  expect(watcher.transcript).not.toContain('newest write')
})

test('a loss on several nodes names no node as the holder of the only copy', async () => {
  const watcher = await Watcher.start(12, 120, { replicas: 1 })
  const { lab, ids } = watcher
  await watcher.play(() => ok(lab, 'node.bulk', { act: 'crash', nodes: [ids[1]!, ids[8]!], confirm: true }))
  expect(watcher.frames.at(-1)!.caption).toContain(`${lab.model.health.lostKeys} keys are lost, including `)
  expect(watcher.transcript).not.toMatch(/including .*The only copy/)
})
