/** Faults after which a lab with three copies must still return every acknowledged write. */
import { expect, onTestFinished, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import type { VirtualLab } from '../virtual-lab'
import { ok, settled, virtualLab } from './testing'

async function ringOf(count: number): Promise<{ lab: VirtualLab; ids: string[] }> {
  const lab = virtualLab({ replicas: 3 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count, sampleKeys: 0 })
  return { lab, ids: (await settled(lab, count)).nodes.map(({ id }) => id) }
}

const put = (lab: VirtualLab, from: string, data: string) =>
  ok(lab, 'key.put', { from, key: 'colour', value: { encoding: 'utf8', data } })

test('a write that a link delays by 20 s does not undo the writes after its retry', async () => {
  const { lab, ids } = await ringOf(6)
  const owner = (await ok(lab, 'key.lookup', { key: 'colour' })).owner as string
  const from = ids[(ids.indexOf(owner) + 5) % 6] as string
  await ok(lab, 'fault.set', { faults: [steadyDelay(from, owner, 20_000)], forMs: 100 })
  await put(lab, from, 'red')
  await put(lab, from, 'yellow')
  await lab.time.pass(15_000)
  await put(lab, from, 'green')
  await lab.time.pass(10_000)
  expect((await ok(lab, 'key.get', { key: 'colour' })).value?.data).toBe('green')
})

test('nodes whose only contact crashes during their join form one ring', async () => {
  const { lab, ids } = await ringOf(1)
  await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 100)] })
  const adding = [1, 2, 3, 4].map(() => ok(lab, 'node.add', {}))
  await lab.time.until(() => lab.model.state().nodes.filter(({ state }) => state === 'joining').length === 4, 5000)
  await ok(lab, 'node.crash', { node: ids[0] as string, confirm: true })
  await Promise.all(adding)
  const [first, ...others] = (await settled(lab, 4)).nodes.filter(({ state }) => state === 'running')
  await put(lab, first!.id, 'red')
  for (const { id } of others) expect((await ok(lab, 'key.get', { from: id, key: 'colour' })).value?.data).toBe('red')
})
