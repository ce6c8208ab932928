/** The REST API of standalone nodes: two nodes on one ring, each with its own API. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { NodeProcess } from '../../src/main/cli/node/process'
import { nodeRest } from '../../src/main/gateway/rest/node-rest'
import type { Rest } from '../../src/main/gateway/rest/rest'
import { hashId } from '../../src/main/rpc/wire/hash'
import { RingServer } from '../../src/main/rpc/server/server'
import { SPACE_160 } from '../../src/shared/ring/ids'
import type { NodeRef } from '../../src/shared/model/types'
import { httpRequest, BEARER, NO_SETTINGS } from './rest-harness'

interface Alone {
  self: NodeRef
  port: number
  rest: Rest
  process: NodeProcess
}

async function alone(contacts: NodeRef[]): Promise<Alone> {
  const space = SPACE_160
  const server = await RingServer.bind({ space, host: '127.0.0.1', port: 0 })
  const self = { id: hashId(space, server.address), address: server.address }
  const process = new NodeProcess(server, self, { space, successors: 8, stabilizeMs: 200 }, () => undefined)
  const rest = nodeRest(process.source, { ...NO_SETTINGS, host: '127.0.0.1', version: 'test' })
  const port = await rest.listen(0)
  await process.start(contacts)
  return { self, port, rest, process }
}

let first: Alone
let second: Alone
beforeAll(async () => {
  first = await alone([])
  second = await alone([first.self])
})
afterAll(async () => {
  for (const one of [second, first]) {
    await one.rest.close()
    await one.process.stop(1000)
  }
})

const idOf = (id: string): string => Buffer.from(id.replace(/^(00)+/, ''), 'hex').toString('base64')

it('describes its own node, and its neighbours as far as it knows them', async () => {
  for (const [one, other] of [
    [first, second],
    [second, first]
  ] as const)
    await vi.waitFor(async () => {
      const info = await httpRequest(one.port, 'GET', '/api/node/info')
      expect(info.json).toMatchObject({ node: { id: idOf(one.self.id), httpPort: one.port } })
      const predecessor = await httpRequest(one.port, 'GET', '/api/node/predecessor')
      expect(predecessor.json).toMatchObject({
        predecessor: {
          id: idOf(other.self.id),
          host: '127.0.0.1',
          port: Number(other.self.address.split(':')[1]),
          httpPort: 0
        }
      })
      const { successors } = (await httpRequest(one.port, 'GET', '/api/node/successors')).json as {
        successors: object[]
      }
      expect(successors[0]).toMatchObject({ id: idOf(other.self.id) })
    })
})

it('stores, reads, looks up and deletes through either node', async () => {
  for (let i = 0; i < 20; i++) {
    const put = { key: `k/${i}`, value: Buffer.from(`v${i}`).toString('base64'), ttl_seconds: 60 }
    expect((await httpRequest(first.port, 'POST', '/api/keys', { body: JSON.stringify(put) })).json).toEqual({
      success: true
    })
    expect((await httpRequest(second.port, 'GET', `/api/keys/k/${i}`)).json).toEqual({ value: put.value, found: true })
  }
  const counts = await Promise.all(
    [first, second].map(async ({ port }) => {
      const { json } = await httpRequest(port, 'GET', '/api/node/info')
      return (json as { node: { keyCount: number } }).node.keyCount
    })
  )
  expect(counts.reduce((sum, count) => sum + count, 0)).toBeGreaterThanOrEqual(20)
  const lookup = (await httpRequest(second.port, 'GET', '/api/lookup/k/1')).json as {
    path: object[]
    responsibleNode: object
  }
  expect(lookup.path[0]).toMatchObject({ id: idOf(second.self.id) })
  expect((await httpRequest(first.port, 'DELETE', '/api/keys/k/1')).json).toEqual({ success: true })
  expect((await httpRequest(second.port, 'GET', '/api/keys/k/1')).json).toEqual({ value: '', found: false })
})

it('a node’s API answers 404 to lab commands and to requests about other nodes', async () => {
  expect((await httpRequest(first.port, 'POST', '/api/lab/lab.state', { body: '{}' })).status).toBe(404)
  expect((await httpRequest(first.port, 'GET', '/api/lab/stream')).status).toBe(404)
  expect(await httpRequest(first.port, 'GET', `/api/node/info?node=${second.self.id}`)).toMatchObject({
    status: 404,
    json: { code: 5 }
  })
  expect((await httpRequest(first.port, 'GET', '/api/node/info', { headers: {} })).status).toBe(401)
  const { paths } = (await httpRequest(first.port, 'GET', '/openapi.json')).json as { paths: object }
  expect(Object.keys(paths).filter((path) => path.startsWith('/api/lab'))).toEqual([])
})

it('counts the calls that its node makes', async () => {
  await vi.waitFor(async () => {
    const { text } = await httpRequest(second.port, 'GET', '/metrics')
    expect(text).toMatch(/torus_rpc_duration_seconds_count\{method="neighbours",code="OK"\} [1-9]/)
    expect(text).toMatch(/torus_request_duration_seconds_count\{op="lookup",result="found"\} 1/)
    expect(text).toMatch(/torus_node_rpcs_per_second\{.*\} [1-9]/)
    expect(text).toContain(`torus_node_up{node="${second.self.id}",address="${second.self.address}"} 1`)
  })
})

it('reports its rounds and ring changes by WebSocket', async () => {
  const socket = new WebSocket(`ws://127.0.0.1:${first.port}/api/ws`, { headers: BEARER })
  const received: { type: string; node_id: string; nodes?: object[] }[] = []
  socket.on('message', (data) => received.push(JSON.parse(String(data)) as (typeof received)[0]))
  await vi.waitFor(() => {
    expect(received[0]).toMatchObject({ type: 'ring_update', nodes: [{ id: idOf(first.self.id) }] })
    expect(received.some(({ type, node_id }) => type === 'stabilization' && first.self.id.includes(node_id))).toBe(true)
  })
  socket.terminate()
})
