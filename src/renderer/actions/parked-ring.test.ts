import { afterEach, beforeEach, expect, test } from 'vitest'
import { FixtureConnection } from '../test/fixture-connection'
import { picturedRing } from '../test/fixture-ring'
import { connect } from '../state/queries/session'
import { windowStore } from '../state/window/lab'
import { forgetAll, forgetNode } from './lab'
import { noReturn, resetLab, returnToParkedRing } from './parked-ring'
import { initialWindow } from '../state/window/window-state'

let disconnect = (): void => undefined
let connection: FixtureConnection
beforeEach(async () => {
  windowStore.update(() => initialWindow())
  connection = new FixtureConnection(await picturedRing(4, 8))
})
afterEach(() => {
  disconnect()
  windowStore.update(() => initialWindow())
})

const requestsOf = (command: string) =>
  connection.calls.filter((call) => call.command === command).map(({ request }) => request)
const confirmation = () => windowStore.get().confirmation

test('a node that is down is forgotten at once, unless its folder holds keys', async () => {
  const [a, b, c] = [...connection.ring.nodes.values()]
  for (const node of [a, b, c]) if (node !== undefined) node.state = 'crashed'
  Object.assign(b ?? {}, { savedKeys: 0 })
  Object.assign(c ?? {}, { savedKeys: 5 })
  disconnect = connect(connection)
  for (const node of [a, b, c]) await forgetNode(node?.id ?? '')
  const atOnce = [
    { node: a?.id, confirm: false },
    { node: b?.id, confirm: true }
  ]
  expect(requestsOf('node.forget')).toEqual(atOnce)
  expect(confirmation()?.text).toContain('deleted with the 5 keys that it keeps')
  confirmation()?.run()
  expect(requestsOf('node.forget')).toEqual([...atOnce, { node: c?.id, confirm: true }])
})

test.each([
  [0, [{}], undefined],
  [5, [], 'Forget 2 stopped nodes?']
])('all stopped nodes are forgotten at once, unless a folder holds keys: %i', async (savedKeys, atOnce, title) => {
  const [a, b, running] = [...connection.ring.nodes.values()]
  Object.assign(a ?? {}, { state: 'crashed', savedKeys: 0 })
  Object.assign(b ?? {}, { state: 'crashed', savedKeys })
  Object.assign(running ?? {}, { savedKeys: 9 })
  disconnect = connect(connection)
  await forgetAll()
  expect([requestsOf('node.forgetAll'), confirmation()?.title]).toEqual([atOnce, title])
  confirmation()?.run()
  expect(requestsOf('node.forgetAll')).toEqual([{}])
})

test('a reset warns that the parked ring is deleted too, and offers to bring it back', async () => {
  disconnect = connect(connection)
  expect(noReturn(windowStore.get())).toBe('This is already your ring.')
  resetLab()
  expect(confirmation()).toMatchObject({ text: expect.stringMatching(/to keep them\.$/), other: undefined })
  await connection.call('lab.reset', { confirm: true, aside: true })
  resetLab()
  expect(confirmation()?.text).toContain('The ring you set aside is deleted too')
  expect(confirmation()?.text).toContain('4 nodes and 8 keys')
  await returnToParkedRing()
  expect(windowStore.get().live).toMatchObject({ keys: 8, aside: undefined })
  expect(windowStore.get().toasts.at(-1)?.text).toBe('Your ring is back: 4 nodes')
})
