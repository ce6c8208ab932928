/**
 * Concurrent commands, as from two windows or a script. No combination may leave a server that is not a listed node.
 */
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { CommandName, Request } from '../../../shared/api/contract'
import { LIVE_STATES } from '../../../shared/model/types'
import type { Lab } from '../lab'
import { inlineLab, ok, send } from './testing'

type Command = { [C in CommandName]: [C, Request<C>] }[CommandName]

const PERIOD_MS = 100

let lab: Lab
/** Servers of the test runner itself. */
const serversBefore = serversNow()

beforeEach(() => void (lab = inlineLab({ stabilizeIntervalMs: PERIOD_MS })))

afterEach(async () => lab.close())

/** The listening sockets of this process. */
function serversNow(): number {
  return process.getActiveResourcesInfo().filter((name) => name === 'TCPServerWrap').length
}

/** The commands that a user, a second window or a script may send about the node with this id. */
const ABOUT_ONE: Record<string, (node: string) => Command> = {
  add: (id) => ['node.add', { id }],
  crash: (node) => ['node.crash', { node, confirm: true }],
  leave: (node) => ['node.leave', { node, confirm: true }],
  restart: (node) => ['node.restart', { node }],
  forget: (node) => ['node.forget', { node }],
  hang: (node) => ['node.hang', { node }],
  resume: (node) => ['node.resume', { node }],
  start: () => ['lab.start', { count: 2, sampleKeys: 5 }],
  reset: () => ['lab.reset', { confirm: true }]
}
const NAMES = Object.keys(ABOUT_ONE)
type State = 'running' | 'crashed' | 'hung' | 'none'
/** The state that a node must be in for a command to have an effect. */
const NEEDS: Record<string, State> = { add: 'none', restart: 'crashed', forget: 'crashed', resume: 'hung' }

/** Sends all at once, as two windows would. */
async function atOnce(commands: Command[]): Promise<void> {
  await Promise.all(commands.map(([command, request]) => send(lab, command, request as never)))
}

/** A ring of two, and a third node in the state asked for. Returns its id. */
async function ringWith(state: State): Promise<string> {
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  if (state === 'none') return '8'.padEnd(40, '0')
  const { node } = await ok(lab, 'node.add', {})
  if (state === 'crashed') await ok(lab, 'node.crash', { node: node.id })
  if (state === 'hung') await ok(lab, 'node.hang', { node: node.id })
  return node.id
}

/** Every server belongs to a listed node, and the nodes form one ring. */
async function expectNoGhost(): Promise<void> {
  for (const { id, state } of lab.model.state().nodes) if (state === 'hung') await ok(lab, 'node.resume', { node: id })
  await vi.waitFor(
    () => {
      const { health, nodes } = lab.model.state()
      const states = nodes.map((node) => node.state)
      const up = states.filter((state) => LIVE_STATES.includes(state)).length
      expect({ up, servers: serversNow() - serversBefore, states }).toEqual({ up, servers: up, states })
      expect(health).toMatchObject({ live: up, joining: 0, behind: [], broken: [] })
    },
    { interval: 5 }
  )
}

test('any two concurrent commands on one node leave a healthy ring with one server per live node', async () => {
  for (const [i, first] of NAMES.entries())
    for (const second of NAMES.slice(i)) {
      const state = NEEDS[first] ?? NEEDS[second] ?? 'running'
      const node = await ringWith(state)
      await atOnce([ABOUT_ONE[first]!(node), ABOUT_ONE[second]!(node)])
      await expectNoGhost().catch((cause: unknown) => {
        throw new Error(`${first} and ${second} on a node that is ${state}`, { cause })
      })
    }
})

test('three overlapping commands on one node leave a healthy ring with one server per live node', async () => {
  const step = fc.record({ name: fc.constantFrom(...NAMES), afterMs: fc.constantFrom(0, 0, 0, 1, 3) })
  const trace = fc.array(step, { minLength: 3, maxLength: 3 })
  await fc.assert(
    fc.property(fc.constantFrom<State[]>('running', 'crashed', 'none'), trace, async (state, steps) => {
      const node = await ringWith(state)
      await Promise.all(
        steps.map(async ({ name, afterMs }) => {
          if (afterMs > 0) await new Promise((resolve) => setTimeout(resolve, afterMs))
          await atOnce([ABOUT_ONE[name]!(node)])
        })
      )
      await expectNoGhost()
    }),
    { numRuns: 15, endOnFailure: true, seed: 20261221 }
  )
})

test('a reset cancels a start in progress and stops all its servers', async () => {
  // Within the tick that reports the first node, because a ring bootstraps quickly.
  const begun = new Promise<void>((resolve) => {
    lab.subscribe((update) => {
      if (update.kind === 'batch' && update.nodes.length > 0) resolve()
    })
  })
  const start = send(lab, 'lab.start', { count: 32, sampleKeys: 100 })
  await begun
  expect(await send(lab, 'lab.reset', { confirm: true })).toMatchObject({ ok: true })
  expect(await start).toMatchObject({ ok: false, error: { code: 'cancelled' } })
  await vi.waitFor(() => expect(serversNow()).toBe(serversBefore))
  expect(lab.model.state().nodes).toEqual([])
})
