import { expect, test, vi } from 'vitest'
import { windowStore } from '../state/window/lab'
import { nodeView } from '../test/node-view'
import { restartHost } from './host-end'
import { restartNode } from './lab'

const { commands } = vi.hoisted(() => ({ commands: [] as string[] }))
vi.mock('../state/queries/session', () => ({
  sendRequest: async (command: string) => (commands.push(command), { ok: true, value: {} })
}))

test('the nodes of an exited thread restart in real time, unlike a node that the user restarts', async () => {
  const crashed = ['a', 'b', 'c'].map((id) =>
    nodeView(id, { state: 'crashed', reason: 'host ended: exit code 1', reasonCode: 'host-ended' })
  )
  windowStore.update((state) => ({
    ...state,
    connection: { state: 'open' },
    live: { ...state.live, loaded: true, nodes: [...crashed, nodeView('d')], health: { ...state.live.health, live: 1 } }
  }))
  await restartHost()
  expect(commands.splice(0)).toEqual(['node.restart', 'node.restart', 'node.restart'])
  await restartNode('a')
  expect(commands).toEqual(['clock.slow', 'node.restart'])
})
