/** The captions, the panels' models and the picture of a ring that has had a crashed and a hung node for a minute. */
import { expect, test } from 'vitest'
import { Watcher } from '../../src/main/lab/test/oracle/watcher'
import { ok } from '../../src/main/lab/test/testing'
import { motionsOf, withoutHungNodes } from '../../src/renderer/features/ring/motion/narrate'
import { watchPanels } from './panel-models'

test('the window stays true for a minute, and nothing moves from a crashed or a hung node', async () => {
  const watcher = await Watcher.start(6, 30)
  const { lab, ids, events } = watcher
  const failed = [ids[1]!, ids[4]!]
  watchPanels(watcher)
  await ok(lab, 'node.crash', { node: ids[1]! })
  await ok(lab, 'node.hang', { node: ids[4]! })
  lab.model.flush()
  const earlier = events.length
  await lab.time.pass(61_000)
  expect([...watcher.errors]).toEqual([])

  const { nodes, transfers } = lab.model.state()
  const motions = withoutHungNodes(events.slice(earlier), nodes).flatMap(motionsOf)
  const origins = new Set([
    ...transfers.flatMap(({ from, state }) => (state === 'done' ? [] : from)),
    ...motions.flatMap((one) => (one.kind === 'message' ? one.from : 'to' in one ? one.node : []))
  ])
  expect([...origins].sort()).toEqual(ids.filter((id) => !failed.includes(id)))
})
