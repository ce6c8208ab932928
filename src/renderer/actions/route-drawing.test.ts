import { expect, onTestFinished, test } from 'vitest'
import type { CommandName, Reply, Request } from '../../shared/api/contract'
import { connect } from '../state/queries/session'
import { routeDrawing } from '../state/stage/route-drawing'
import { windowStore } from '../state/window/lab'
import { initialWindow } from '../state/window/window-state'
import { FixtureConnection } from '../test/fixture-connection'
import { picturedRing } from '../test/fixture-ring'
import { endRouteDrawing, showRequest } from './route-drawing'

test('a node that gets its copy after a put is not named among the holders of that write', async () => {
  const connection = new FixtureConnection(await picturedRing(4, 8))
  const put = await connection.call('key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
  if (!put.ok) throw new Error(put.error.message)
  const lookup = { ...put.value, copies: { held: 2, of: 2 } }
  const [joiner, replica] = [...connection.ring.nodes.keys()].filter((id) => id !== lookup.owner)
  const took = { did: 'took', version: '1.0.a', deleted: false, size: 4 }
  const changes = [lookup.owner, replica, joiner].map((node, i) => ({ ...took, node, atMs: lookup.atMs + 100 * i }))
  const call = connection.call.bind(connection)
  connection.call = async <C extends CommandName>(command: C, request: Request<C>) =>
    command === 'key.history' ? ({ ok: true, value: { changes } } as Reply<C>) : call(command, request)
  const disconnect = connect(connection)
  onTestFinished(() => {
    endRouteDrawing()
    disconnect()
    routeDrawing.update((drawing) => ({ ...drawing, stored: null }))
    windowStore.update(() => initialWindow())
  })

  showRequest(lookup)
  await expect.poll(() => routeDrawing.get().stored?.lookup).toBe(lookup)
  expect(routeDrawing.get().stored?.peers).toEqual([replica])
})
