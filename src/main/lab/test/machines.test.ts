/** Machines with several virtual nodes: nodes that join, leave and share keys as one machine. */
import { afterEach, expect, test } from 'vitest'
import type { NodeView } from '../../../shared/model/types'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab, waitFor } from './testing'

let lab: Lab
afterEach(() => lab.close())

const virtualNodes = (machine: string): NodeView[] =>
  [...lab.model.nodes.values()].filter((one) => one.machine === machine)
const statesOf = (machine: string): string[] => [...new Set(virtualNodes(machine).map(({ state }) => state))]

/** Every key has its copies, each on another machine. */
async function spread(live: number): Promise<void> {
  await settled(lab, live)
  await expect
    .poll(() => {
      const { copies, health } = lab.model.state()
      return [copies?.short, health.predicates.find(({ name }) => name === 'M1')?.level]
    })
    .toEqual([0, 'holds'])
}

test('the virtual nodes of a machine crash, restart, hang, resume and leave together, and no key is lost', async () => {
  lab = virtualLab({ successors: 8, replicas: 3 })
  await ok(lab, 'lab.start', { count: 4, places: 3 })
  expect(virtualNodes('m4')).toHaveLength(3)
  await spread(12)
  await ok(lab, 'key.generate', { count: 60 })
  await waitFor(lab, () => expect(lab.model.tasks.at(-1)?.state).toBe('done'))
  await spread(12)

  const seq = lab.model.state().seq
  expect(await ok(lab, 'node.bulk', { act: 'crash', nodes: ['m2'] })).toMatchObject({ failed: [], keysLost: 0 })
  expect(statesOf('m2')).toEqual(['crashed'])
  const { events } = await ok(lab, 'events.page', {})
  const crashed = events.filter((event) => event.seq > seq && event.type === 'node-state' && event.after === 'crashed')
  expect(crashed).toHaveLength(3)
  await spread(9)
  expect((await refusal(lab, 'node.bulk', { act: 'crash', nodes: ['m2'] })).message).toBe('node is crashed: m2')

  await ok(lab, 'node.bulk', { act: 'restart', nodes: ['m2'] })
  await spread(12)
  expect(statesOf('m2')).toEqual(['running'])

  await ok(lab, 'node.bulk', { act: 'hang', nodes: ['m1'], confirm: true })
  expect(statesOf('m1')).toEqual(['hung'])
  await ok(lab, 'node.bulk', { act: 'resume', nodes: ['m1'] })
  await spread(12)

  const own = new Set(virtualNodes('m3').map(({ id }) => id))
  const before = lab.model.state().seq
  expect(await ok(lab, 'node.bulk', { act: 'leave', nodes: ['m3'] })).toMatchObject({ failed: [] })
  expect(statesOf('m3')).toEqual(['left'])
  const reported = (await ok(lab, 'events.page', {})).events
  const given = reported.filter(
    (event) => event.seq > before && event.type === 'transfer' && own.has(event.from) && own.has(event.to)
  )
  expect(given).toEqual([])
  await spread(9)
  expect(lab.model.state()).toMatchObject({ keys: 60, health: { lostKeys: 0 } })
})

test('a ring bootstrapped by many machines has its copies on different machines without a view change', async () => {
  // On a busy computer a late node would be suspected, which would start view changes.
  lab = virtualLab({ successors: 8, replicas: 3, rpcTimeoutMs: 10_000 })
  await ok(lab, 'lab.start', { count: 17, places: 4 })
  const { health, nodes } = await settled(lab, 68)
  expect(health.predicates.find(({ name }) => name === 'M1')?.level).toBe('holds')
  expect(nodes.flatMap(({ views = [] }) => views).every(({ epoch }) => epoch === 1)).toBe(true)
})

test('a heavier machine has more virtual nodes, and a snapshot records their machine', async () => {
  lab = virtualLab({ successors: 3, replicas: 1 })
  await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'node.addMany', { count: 2, places: 2, weight: 1.5 })
  await ok(lab, 'node.addMany', { count: 1, places: 4, weight: 0.25 })
  expect([virtualNodes('m1').length, virtualNodes('m2').length, virtualNodes('m3').length]).toEqual([3, 3, 0])
  const snapshot = await ok(lab, 'snapshot.export', {})
  await ok(lab, 'snapshot.restore', { text: JSON.stringify(snapshot), confirm: true })
  expect([virtualNodes('m1').length, virtualNodes('m2').length, lab.model.nodes.size]).toEqual([3, 3, 9])
})

test('invalid machine parameters are refused by name, and change nothing', async () => {
  lab = virtualLab({ successors: 3 })
  await ok(lab, 'lab.start', { count: 2 })
  for (const weight of [0, 1000])
    expect((await refusal(lab, 'node.addMany', { count: 1, places: 2, weight })).message).toMatch(
      new RegExp(`^node.addMany weight: .*: ${weight}$`)
    )
  for (const command of ['lab.start', 'node.addMany'] as const)
    expect((await refusal(lab, command, { count: 1, weight: 1.4 })).message).toMatch(/^weight has no effect.*: 1.4$/)
  const many = { count: 30, places: 40 }
  expect((await refusal(lab, 'node.addMany', many)).message).toBe('too many nodes: 1202 (limit 1024)')
  expect((await refusal(lab, 'node.addMany', { count: 1, places: 2000 })).message).toMatch(/places: .*: 2000$/)
  const ids = ['1', '2', '3', '4', '5'].map((digit) => digit.repeat(40))
  expect((await refusal(lab, 'lab.start', { count: 2, places: 2, ids })).message).toBe('more ids than nodes: 5 for 4')
  expect((await refusal(lab, 'node.bulk', { act: 'crash', nodes: ['m7'] })).message).toBe('unknown machine: m7')
  expect(lab.model.nodes.size).toBe(2)
})
