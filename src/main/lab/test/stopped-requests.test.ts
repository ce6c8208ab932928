/** What a request advises when its owner answers, but lacks a majority of the copies. */
import { expect, onTestFinished, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { nodeLabel } from '../../../shared/ring/ids'
import { VirtualLab } from '../virtual-lab'
import { ok, send } from './testing'

async function stopOfPut(disturb: (lab: VirtualLab, holders: string[], others: string[]) => Promise<unknown>) {
  const lab = new VirtualLab({ settings: { replicas: 3 } })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 8 })
  const put = { key: 'watermelon', value: { encoding: 'utf8', data: 'green' } } as const
  await ok(lab, 'key.put', put)
  await lab.time.pass(1000)
  const { owner, holders: all } = (await ok(lab, 'key.list', {})).rows[0]!
  const holders = [owner!, ...all.filter((id) => id !== owner)]
  const others = [...lab.model.nodes.keys()].filter((id) => !holders.includes(id))
  const events: Recorded[] = []
  lab.subscribe((update) => void (update.kind === 'batch' && events.push(...update.events)))
  await disturb(lab, holders, others)
  await lab.time.pass(10_000)
  await send(lab, 'key.put', { ...put, from: owner! })
  await lab.time.pass(500)
  return { holders, stopped: events.flatMap((one) => (one.type === 'lookup' ? [one.lookup.stopped] : [])).at(-1) }
}

const cutOff = (lab: VirtualLab, nodes: string[]) => ok(lab, 'fault.preset', { preset: 'split-brain', nodes })

test('beside the cut, it names the partition', async () => {
  const { holders, stopped } = await stopOfPut((lab, [owner], [other]) => cutOff(lab, [owner!, other!]))
  expect(stopped!.why).toBe('2 of its 3 copies are on the other side of the partition.')
  expect(
    holders.slice(1).map((id) => `Heal the partition, or ask a node on the other side, such as ${nodeLabel(id)}.`)
  ).toContain(stopped!.help)
})

test('with one replica cut off and one hung, it names both remedies', async () => {
  const { stopped } = await stopOfPut(async (lab, [, first, second], [other]) => {
    await ok(lab, 'node.hang', { node: first! })
    await cutOff(lab, [second!, other!])
  })
  expect(stopped).toMatchObject({
    why: '2 of its 3 copies are out of reach.',
    help: 'Heal the partition, or bring one of their nodes back.'
  })
})

test('with two hung replicas, it asks for one of them', async () => {
  const { stopped } = await stopOfPut((lab, holders) =>
    Promise.all(holders.slice(1).map((node) => ok(lab, 'node.hang', { node })))
  )
  expect(stopped).toMatchObject({ why: '2 of its 3 copies are out of reach.', help: 'Bring one of their nodes back.' })
})
