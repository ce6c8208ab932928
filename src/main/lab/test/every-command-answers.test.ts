/** Commands that overlap in any order are all answered or refused. */
import { expect, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import type { CommandName } from '../../../shared/api/contract'
import { SeededRandom } from '../../faults/seeded-random'
import { ok, send, settled, virtualLab } from './testing'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const RUNS = process.env['FUZZ_SEED'] === undefined ? 4 : 300
/** A node leaves across a partial cut, and its range keeps coming back to it. */
const CIRCLING_RANGE_SEED = 1_231_529
const TIMEOUT_MS = 90_000

/** These need messages between nodes, so a pause in slow motion holds them up. */
const NEED_MESSAGES = /^(key\.|node\.(add|leave|restart|forget|order)|lab\.start|fault\.ping|load\.stop)/

const commands = (node: string, other: string): [CommandName, object][] => [
  ['clock.step', {}],
  ['clock.step', {}],
  ['clock.slow', { messageMs: 100, paused: true }],
  ['clock.slow', { messageMs: 100, paused: true }],
  ['clock.next', {}],
  ['clock.next', {}],
  ['held.decide', { decision: 'drop' }],
  ['clock.slow', { messageMs: 100 }],
  ['clock.slow', { messageMs: 100, paused: true, automatic: true }],
  ['clock.next', {}],
  ['clock.set', { paused: true }],
  ['clock.set', { paused: false }],
  ['node.add', {}],
  ['node.addMany', { count: 2 }],
  ['node.crash', { node }],
  ['node.leave', { node }],
  ['node.restart', { node }],
  ['node.forget', { node }],
  ['node.hang', { node }],
  ['node.resume', { node }],
  ['node.order', { node, order: { kademlia: { do: 'find', key: 'a' } } }],
  ['key.put', { key: 'a', value: { encoding: 'utf8', data: 'b' } }],
  ['key.get', { key: 'a' }],
  ['fault.ping', { from: node, to: other }],
  ['fault.preset', { preset: 'split-brain', nodes: [node] }],
  ['fault.clear', {}],
  ['settings.set', { replicas: 2 }],
  ['snapshot.export', {}],
  ['lab.start', { count: 2 }],
  ['lab.reset', { confirm: true }]
]

async function started() {
  const lab = virtualLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 4 })
  await settled(lab, 4)
  const pending = new Set<{ command: string }>()
  const begin = (command: CommandName, request: object): void => {
    const call = { command }
    pending.add(call)
    void send(lab, command, request as never).then(() => pending.delete(call))
  }
  /** The commands that are still unanswered after a long wait, except those that `mayWait` matches. */
  const unanswered = async (mayWait = /^$/): Promise<string[]> => {
    const left = (): string[] => [...pending].map(({ command }) => command).filter((name) => !mayWait.test(name))
    await lab.time.until(() => left().length === 0, TIMEOUT_MS)
    return left()
  }
  return { lab, begin, unanswered }
}

test('clock.step is answered even if slow motion begins during its round', async () => {
  const { lab, begin, unanswered } = await started()
  await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
  begin('clock.step', {})
  await lab.time.pass(10)
  begin('clock.slow', { paused: true })
  expect(await unanswered()).toEqual([])
  expect(lab.model.clock.slow).toBeDefined()
  await lab.close()
})

test('calls still time out if slow motion began during a reset', async () => {
  const { lab, begin, unanswered } = await started()
  await ok(lab, 'clock.slow', { paused: true })
  begin('lab.reset', { confirm: true })
  begin('clock.slow', { paused: true })
  expect(await unanswered()).toEqual([])
  expect(lab.model.clock).toEqual({ rate: 1, paused: false })
  await ok(lab, 'lab.start', { count: 2 })
  const [from, to] = lab.model.nodes.keys()
  await ok(lab, 'node.hang', { node: to! })
  begin('fault.ping', { from, to })
  expect(await unanswered()).toEqual([])
  await lab.close()
})

test('a node that cannot join a paused ring is reported as starting, and joins when the clock runs', async () => {
  const { lab, begin, unanswered } = await started()
  await ok(lab, 'clock.set', { paused: true })
  await ok(lab, 'fault.set', { faults: [{ kind: 'drop', from: null, to: null, percent: 100 }] })
  begin('node.add', {})
  expect(await unanswered()).toEqual([])
  expect([...lab.model.nodes.values()].filter(({ state }) => state === 'starting')).toHaveLength(1)
  await ok(lab, 'fault.clear', {})
  await ok(lab, 'clock.set', { paused: false })
  await settled(lab, 5)
  await lab.close()
})

test.each([...Array.from({ length: RUNS }, (_, i) => FIRST_SEED + i), CIRCLING_RANGE_SEED])(
  'every one of 16 random overlapping commands is answered, seed %i',
  async (seed) => {
    const { lab, begin, unanswered } = await started()
    const random = new SeededRandom(String(seed))
    const oneOf = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T
    for (let i = 0; i < 16; i++) {
      const ids = [...lab.model.nodes.keys(), '0']
      begin(...oneOf(commands(oneOf(ids), oneOf(ids))))
      await lab.time.pass(oneOf([0, 0, 0.3, 1, 5, 400]))
    }
    await lab.time.pass(10)
    expect(await unanswered(NEED_MESSAGES)).toEqual([])
    if (lab.model.clock.slow === undefined) expect(await unanswered()).toEqual([])
    await ok(lab, 'clock.set', { paused: false })
    expect(await unanswered()).toEqual([])
    await lab.close()
  }
)
