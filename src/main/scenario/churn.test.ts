import { expect, test } from 'vitest'
import { playSimulated } from '../cli/commands/scenario-run'
import { VirtualLab } from '../lab/virtual-lab'
import { unsupportedIn } from '../programs/driver'
import { readScenario } from './read'

const CHURN = { meanLifetimeMs: 8000 }
const read = (fields: object) =>
  readScenario(JSON.stringify({ name: 'x', nodes: 8, steps: [{ churn: CHURN }, { after: 10_000 }], ...fields }))

/** Plays a scenario, and returns the commands on nodes that it sent, with their times since the first. */
async function played(fields: object) {
  const lab = new VirtualLab()
  const moves: { action: string; node: string | undefined; atMs: number }[] = []
  let firstMs: number | undefined
  let dead = 0
  lab.subscribe((update) => {
    for (const event of update.kind === 'batch' ? update.events : []) {
      if (event.type !== 'user') continue
      const { action, nodes, atMs } = event
      if (action === 'node.forget') dead--
      else if (action.startsWith('node.'))
        moves.push({ action, node: nodes[0], atMs: Math.round(atMs - (firstMs ??= atMs)) })
      if (action === 'node.crash' || action === 'node.leave') dead++
    }
  })
  const { failures } = await playSimulated(read(fields), '', lab)
  return { failures, moves, dead }
}

test('the schedule follows from the seed alone, and departed nodes are forgotten', async () => {
  const usual = await played({})
  expect([usual.failures, usual.dead, usual.moves.length > 10]).toEqual([[], 0, true])
  const near = usual.moves.map((move) => ({ ...move, atMs: expect.closeTo(move.atMs, -2) }))
  expect((await played({ settings: { fixedPeriod: true, stabilizeIntervalMs: 500, replicas: 2 } })).moves).toEqual(near)
  expect((await played({ seed: 2 })).moves[0]).not.toEqual(usual.moves[0])
})

test('nodes that leave keep every key, also when ids are used again, and the churn ends after forMs', async () => {
  const churn = { meanLifetimeMs: 2000, departure: 'leave', forMs: 8000 }
  const steps = [{ churn }, { after: 12_000, expect: { ring: 'ideal', writes: 'kept' } }]
  const { failures, moves, dead } = await played({ settings: { bits: 5 }, keys: 20, steps })
  const added = moves.filter(({ action }) => action === 'node.add').map(({ node }) => node)
  expect([failures, dead, new Set(added).size < added.length]).toEqual([[], 0, true])
  expect(new Set(moves.map(({ action }) => action))).toEqual(new Set(['node.add', 'node.leave']))
  expect(moves.at(-1)?.atMs).toBeLessThan(8000)
})

test('a later churn replaces an earlier one, and a failed step ends it', async () => {
  const calm = { churn: { meanLifetimeMs: 86_400_000 }, after: 3000 }
  const { failures, moves } = await played({
    steps: [{ churn: CHURN }, calm, { after: 9000, expect: { live: 99, withinMs: 0 } }]
  })
  expect([failures, moves.at(-1)!.atMs < 3000]).toEqual([[expect.stringMatching(/^step 3: /)], true])
})

test.each([
  [{ places: 2 }, 'steps.0.churn: churn replaces single nodes, so it excludes places'],
  [{ settings: { bits: 4 } }, 'too few ids for churn: the ring may grow to 28 nodes, and 4 bits give 16'],
  [{ nodes: 900 }, 'too many nodes for churn: the ring may grow to 1179 (limit 1024)'],
  [{ steps: [{ churn: CHURN }] }, 'churn ends with the last step'],
  [{ steps: [{ churn: CHURN, expect: { ring: 'ideal' } }] }, 'churn ends with the last step'],
  [{ mutants: { 'original-2001': 'D4' } }, 'action not supported by mutants: churn']
])('churn is refused with %j', (fields, message) => {
  expect(() => read(fields)).toThrow(message)
})

test('programs have neither churn nor variants', () => {
  expect(unsupportedIn(read({}))).toBe('steps.0.churn')
  expect(unsupportedIn(read({ settings: { fixedPeriod: true } }))).toBe('settings.fixedPeriod')
})
