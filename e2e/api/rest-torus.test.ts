/** Torus's routes over a real ring, as Torus's own clients use them. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import type { Lab } from '../../src/main/lab/lab'
import { ok, settled } from '../../src/main/lab/test/testing'
import { startRing } from '../../src/main/api/start-ring'
import { TorusClient } from '../../src/main/interop/torus/client'
import { httpRequest, BEARER, ring, type RestOfLab, restOf, TOKEN } from './rest-harness'

const torus = new TorusClient('')
let lab: Lab
let api: RestOfLab
beforeAll(async () => {
  lab = ring()
  await ok(lab, 'lab.start', { count: 4 })
  await settled(lab, 4)
  api = await restOf(lab, {
    nodePorts: true,
    onPorts: (ports) => void lab.setHttpPorts(ports),
    allowOrigins: ['http://pages.example'],
    trustOrigins: ['http://torus.example']
  })
})
afterAll(async () => {
  torus.close()
  await api.rest.close()
  await lab.close()
})

const get = (path: string, port = api.port) => httpRequest(port, 'GET', path)
const base64 = (text: string): string => Buffer.from(text).toString('base64')
const idOf = (hex: string): string => Buffer.from(hex.replace(/^(00)+/, ''), 'hex').toString('base64')

interface NodeJson {
  id: string
  host: string
  port: number
  httpPort: number
  keyCount: number
  replicaCount: number
}

const set = (body: unknown) => httpRequest(api.port, 'POST', '/api/keys', { body: JSON.stringify(body) })

it('a request that comes while the first ring is starting waits for it', async () => {
  const young = ring()
  const { rest, port } = await restOf(young)
  try {
    const started = startRing(young, { nodes: 3, sampleKeys: 0 })
    const [info, put] = await Promise.all([
      httpRequest(port, 'GET', '/api/node/info'),
      httpRequest(port, 'POST', '/api/keys', { body: '{"key":"early","value":"MQ=="}' })
    ])
    expect([info.status, put.status], `${info.text} ${put.text}`).toEqual([200, 200])
    expect(await started).toBe('3 nodes are running with 0 sample keys.')
  } finally {
    await rest.close()
    await young.close()
  }
  // A request does not wait if no ring is starting.
  const empty = ring()
  const api = await restOf(empty)
  expect(await httpRequest(api.port, 'GET', '/api/node/info')).toMatchObject({ status: 503, json: { code: 14 } })
  await api.rest.close()
  await empty.close()
})

describe('a node', () => {
  it('describes itself, its neighbours and its fingers', async () => {
    const view = lab.model.live()[0]
    if (view === undefined) throw new Error('no node')
    const named = `?node=${view.port}`
    const info = (await get(`/api/node/info${named}`)).json as { node: NodeJson }
    expect(info.node).toMatchObject({ id: idOf(view.id), host: '127.0.0.1', port: view.port, replicaCount: 0 })
    const { successors } = (await get(`/api/node/successors${named}`)).json as { successors: NodeJson[] }
    expect(successors.map(({ id }) => id)).toEqual(view.successors.map(idOf))
    const { predecessor } = (await get(`/api/node/predecessor${named}`)).json as { predecessor: NodeJson }
    expect(predecessor.id).toBe(idOf(view.predecessor))
    const { entries } = (await get(`/api/node/fingers${named}`)).json as {
      entries: { start: string; node: NodeJson; index: number }[]
    }
    expect(entries).toHaveLength(160)
    expect(entries[0]).toMatchObject({ index: 0, node: { id: idOf(view.successors[0] ?? '') } })
    const half = BigInt(`0x${view.id}`) + (1n << 159n)
    expect(entries[159]?.start).toBe(idOf((half % (1n << 160n)).toString(16).padStart(40, '0')))
    expect((await get(`/api/node/ping${named}&message=hello`)).json).toEqual({
      message: 'pong',
      timestamp: expect.stringMatching(/^\d{10}$/)
    })
  })

  it("has a port of its own, by which the ring can be walked as Torus's page walks it", async () => {
    await vi.waitFor(async () => {
      const { node } = (await get('/api/node/info')).json as { node: NodeJson }
      expect(node.httpPort).not.toBe(api.port)
    })
    const seen: string[] = []
    let port = api.port
    for (;;) {
      const { node } = (await get('/api/node/info', port)).json as { node: NodeJson }
      if (seen.includes(node.id)) break
      seen.push(node.id)
      // Torus nodes get the same answer over gRPC.
      await vi.waitFor(async () => {
        const { node: overGrpc } = await torus.call(`127.0.0.1:${node.port}`, 'GetNodeInfo', {}, 5000)
        expect(overGrpc).toMatchObject({ httpPort: node.httpPort, keyCount: node.keyCount, replicaCount: 0 })
      })
      const { successors } = (await get('/api/node/successors', port)).json as { successors: NodeJson[] }
      port = successors[0]?.httpPort ?? 0
    }
    expect(seen.sort()).toEqual(
      lab.model
        .live()
        .map(({ id }) => idOf(id))
        .sort()
    )
  })

  it('is named by its port or the beginning of its id; an unknown one is 404, one that is down 503', async () => {
    expect(await get('/api/node/info?node=zz')).toMatchObject({
      status: 404,
      json: { code: 5, message: 'unknown node: zz', details: [] }
    })
    const [victim] = lab.model.live()
    await ok(lab, 'node.hang', { node: victim?.id ?? '' })
    expect(await get(`/api/node/ping?node=${victim?.id}`)).toMatchObject({ status: 503, json: { code: 14 } })
    expect(await get(`/api/keys/some?node=${victim?.id}`)).toMatchObject({ status: 503, json: { code: 14 } })
    await ok(lab, 'node.resume', { node: victim?.id ?? '' })
    await settled(lab, 4)
  })
})

describe('keys', () => {
  it('are set, read, looked up and deleted; a missing one is found: false', async () => {
    expect(await set({ key: 'user:1', value: base64('ann'), ttl_seconds: 0 })).toMatchObject({
      status: 200,
      json: { success: true }
    })
    expect((await get('/api/keys/user%3A1')).json).toEqual({ value: base64('ann'), found: true })
    const lookup = (await get('/api/lookup/user:1')).json as {
      path: NodeJson[]
      responsibleNode: NodeJson
      hops: number
    }
    expect(lookup).toMatchObject({ key: 'user:1', keyHash: idOf('abc3a47b8ad18b855c687d9ca2c6091ee7312db5') })
    expect(lookup.hops).toBe(lookup.path.length - 1)
    const owner = (await ok(lab, 'key.lookup', { key: 'user:1' })).owner ?? ''
    expect(lookup.responsibleNode.id).toBe(idOf(owner))
    expect((await httpRequest(api.port, 'DELETE', '/api/keys/user:1')).json).toEqual({ success: true })
    expect((await httpRequest(api.port, 'DELETE', '/api/keys/user:1')).json).toEqual({ success: true })
    expect((await get('/api/keys/user:1')).json).toEqual({ value: '', found: false })
  })

  it.each(['a/b/c', 'a//b', '../up', './here', 'ends/', 'ü €', '%', '?#&='])('may be called %s', async (key) => {
    await set({ key, value: base64(key) })
    const path = encodeURIComponent(key)
    for (const form of [path, path.replaceAll('%2F', '/')])
      expect((await get(`/api/keys/${form}`)).json).toEqual({ value: base64(key), found: true })
    await httpRequest(api.port, 'DELETE', `/api/keys/${path}`)
    expect((await get(`/api/keys/${path}`)).json).toEqual({ value: '', found: false })
  })

  it('take values in both alphabets of base64, and a time to live by either name as number or text', async () => {
    const bytes = Buffer.from([251, 255, 190, 0])
    await set({ key: 'bytes', value: bytes.toString('base64url'), ttlSeconds: '60' })
    expect((await get('/api/keys/bytes')).json).toEqual({ value: bytes.toString('base64'), found: true })
    const { rows } = await ok(lab, 'key.list', { search: 'bytes' })
    expect(rows[0]?.expiresAt).toBeGreaterThan(Date.now())
    await httpRequest(api.port, 'DELETE', '/api/keys/bytes')
  })
})

/** The keys, which a refused request must not change. */
const keysNow = async (): Promise<string[]> => (await ok(lab, 'key.list', {})).rows.map(({ key }) => key)
const big = base64('x'.repeat(1024 * 1024 + 3))

describe('bad input', () => {
  it.each<[string, string, string | undefined, number, number, string]>([
    ['POST', '/api/keys', '{"key":', 400, 3, 'body is not JSON'],
    ['POST', '/api/keys', '[]', 400, 3, 'body: '],
    ['POST', '/api/keys', '', 400, 3, 'key'],
    ['POST', '/api/keys', '{"key":"a","value":"YQ==","colour":1}', 400, 3, 'colour'],
    ['POST', '/api/keys', '{"key":"a","value":"Y"}', 400, 3, 'value is not base64: "Y"'],
    ['POST', '/api/keys', '{"key":"a","value":"*"}', 400, 3, 'value is not base64: "*"'],
    ['POST', '/api/keys', '{"key":"a","value":"YQ="}', 400, 3, 'value is not base64: "YQ="'],
    ['POST', '/api/keys', '{"key":"","value":"YQ=="}', 400, 3, 'key is empty'],
    ['POST', '/api/keys', '{"key":"a","ttlSeconds":-1}', 400, 3, 'seconds: -1'],
    ['POST', '/api/keys', '{"key":"a","ttlSeconds":1,"ttl_seconds":2}', 400, 3, 'ttl given twice: 1, 2'],
    ['POST', '/api/keys', '{"key":"a","ttlSeconds":1.5}', 400, 3, 'ttlSeconds'],
    ['POST', '/api/keys', '{"key":"\\ud800","value":""}', 400, 3, 'key is not valid Unicode'],
    ['POST', '/api/keys', `{"key":"a","value":"${big}"}`, 429, 8, 'value too large: 1048579 bytes'],
    ['POST', '/api/keys', `"${'x'.repeat(4 * 1024 * 1024)}"`, 429, 8, 'body too large'],
    ['POST', `/api/keys?node=1&node=2`, '{"key":"a"}', 400, 3, 'query parameter given twice: "node"'],
    ['GET', `/api/keys/${'k'.repeat(1025)}`, undefined, 400, 3, 'key too long: 1025 bytes'],
    ['GET', '/api/keys/', undefined, 400, 3, 'key is empty'],
    ['GET', '/api/keys/%zz', undefined, 400, 3, 'path is not percent-encoded UTF-8'],
    ['GET', '/api/keys/%ff', undefined, 400, 3, 'path is not percent-encoded UTF-8'],
    ['GET', '/api/node/info?nod=1', undefined, 400, 3, 'nod'],
    ['GET', '/api/keys', undefined, 501, 12, 'method not allowed: GET'],
    ['PUT', '/api/keys/a', '{}', 501, 12, 'method not allowed: PUT'],
    ['POST', '/api/node/info', '{}', 501, 12, 'method not allowed: POST'],
    ['GET', '/api/nodes', undefined, 404, 5, 'no such path: "/api/nodes"'],
    ['GET', '/api', undefined, 404, 5, 'no such path: "/api"'],
    ['GET', '/api/lookup/a?node=zz', undefined, 404, 5, 'unknown node: zz']
  ])('%s %s %s is %d', async (method, path, body, status, code, message) => {
    const before = await keysNow()
    const answer = await httpRequest(api.port, method, path, body === undefined ? {} : { body })
    expect(answer.json).toEqual({ code, message: expect.stringContaining(message), details: [] })
    expect(answer.status).toBe(status)
    expect(await keysNow()).toEqual(before)
  })

  it('requests to an empty ring get 503 with the reason', async () => {
    const empty = ring()
    const { rest, port } = await restOf(empty)
    for (const path of ['/api/node/info', '/api/keys/a', '/api/lookup/a'])
      expect(await get(path, port)).toMatchObject({ status: 503, json: { code: 14, message: 'no node is running' } })
    await rest.close()
    await empty.close()
  })
})

describe('the token', () => {
  it.each(['/api/node/info', '/api/keys/a', '/openapi.json', '/api/nothing'])('is needed for %s', async (path) => {
    expect(await httpRequest(api.port, 'GET', path, { headers: {} })).toMatchObject({
      status: 401,
      json: { code: 16 }
    })
    for (const [name, value] of [
      ['authorization', `Bearer ${TOKEN}x`],
      ['x-auth-token', 'wrong']
    ] as const)
      expect(await httpRequest(api.port, 'GET', path, { headers: { [name]: value } })).toMatchObject({
        status: 401,
        json: { code: 16, message: 'wrong token' }
      })
  })

  it("is also accepted in Torus's x-auth-token header, and is not needed for /health", async () => {
    expect((await httpRequest(api.port, 'GET', '/api/node/info', { headers: { 'x-auth-token': TOKEN } })).status).toBe(
      200
    )
    expect(await httpRequest(api.port, 'GET', '/health', { headers: {} })).toMatchObject({
      status: 200,
      json: { status: 'ok' }
    })
  })

  it('does not admit a request with a foreign Host or Origin header', async () => {
    for (const headers of [{ host: 'evil.example' }, { origin: 'http://evil.example' }, { origin: 'null' }])
      expect(
        await httpRequest(api.port, 'GET', '/api/node/info', { headers: { ...BEARER, ...(headers as object) } })
      ).toMatchObject({ status: 403, json: { code: 7 } })
  })

  it("is required from allowed origins, but not from trusted origins on Torus's routes", async () => {
    const asPage = (origin: string, path: string, more = {}) =>
      httpRequest(api.port, 'GET', path, { headers: { origin, ...more } })
    expect((await asPage('http://pages.example', '/api/node/info')).status).toBe(401)
    const allowed = await asPage('http://pages.example', '/api/node/info', BEARER)
    expect(allowed).toMatchObject({
      status: 200,
      headers: { 'access-control-allow-origin': 'http://pages.example', vary: 'origin' }
    })
    expect((await asPage('http://torus.example', '/api/node/info')).status).toBe(200)
    expect((await asPage('http://torus.example', '/openapi.json')).status).toBe(401)
    const command = await httpRequest(api.port, 'POST', '/api/lab/lab.state', {
      headers: { origin: 'http://torus.example' },
      body: '{}'
    })
    expect(command.status).toBe(401)
    const preflight = await httpRequest(api.port, 'OPTIONS', '/api/keys', {
      headers: { origin: 'http://torus.example', 'access-control-request-method': 'POST' }
    })
    expect(preflight).toMatchObject({ status: 204, headers: { 'access-control-allow-origin': 'http://torus.example' } })
    const foreign = await httpRequest(api.port, 'OPTIONS', '/api/keys', { headers: { origin: 'http://evil.example' } })
    expect(foreign.status).toBe(403)
    expect(foreign.headers['access-control-allow-origin']).toBeUndefined()
  })
})

interface RingMessage {
  type: string
  node_id: string
  timestamp: number
  message: string
  nodes?: NodeJson[]
}

describe('the WebSocket', () => {
  const open = (query = '', headers: Record<string, string> = BEARER) =>
    new WebSocket(`ws://127.0.0.1:${api.port}/api/ws${query}`, { headers })

  it('reports joins, leaves and the ring', async () => {
    const socket = open()
    const received: RingMessage[] = []
    socket.on('message', (data) => received.push(JSON.parse(String(data)) as RingMessage))
    await vi.waitFor(() => expect(received[0]).toMatchObject({ type: 'ring_update' }))
    expect(received[0]?.nodes).toHaveLength(4)
    const { node } = await ok(lab, 'node.add', {})
    const short = node.id.replace(/^0+/, '').slice(0, 16)
    await vi.waitFor(() => {
      expect(received).toContainEqual({
        type: 'node_join',
        node_id: short,
        timestamp: expect.any(Number),
        message: `Node joined Chord ring: ${node.address}`
      })
      expect(received.some(({ type, nodes }) => type === 'ring_update' && nodes?.length === 5)).toBe(true)
      expect(received.some(({ type }) => type === 'stabilization')).toBe(true)
    })
    await ok(lab, 'node.leave', { node: node.id })
    await ok(lab, 'node.forget', { node: node.id })
    await vi.waitFor(() => {
      expect(received).toContainEqual(expect.objectContaining({ type: 'node_leave', node_id: short }))
      expect(received.filter(({ type }) => type === 'ring_update').at(-1)?.nodes).toHaveLength(4)
    })
    socket.terminate()
    await settled(lab, 4)
  })

  it('reports the rounds of one node only', async () => {
    const [one] = lab.model.live()
    const socket = open(`?node=${one?.id}`)
    const received: RingMessage[] = []
    socket.on('message', (data) => received.push(JSON.parse(String(data)) as RingMessage))
    await vi.waitFor(() => expect(received.length).toBeGreaterThan(0))
    await ok(lab, 'clock.step', {})
    await vi.waitFor(() => expect(received.some(({ type }) => type === 'stabilization')).toBe(true))
    const rounds = received.filter(({ type }) => type === 'stabilization')
    expect(new Set(rounds.map(({ node_id }) => node_id))).toEqual(new Set([one?.id.replace(/^0+/, '').slice(0, 16)]))
    await ok(lab, 'clock.set', { paused: false })
    socket.terminate()
  })

  it.each<[string, string, Record<string, string>, number]>([
    ['no token', '', {}, 401],
    ['a wrong token in the query', '?access_token=wrong', {}, 401],
    ['a foreign page', '', { ...BEARER, origin: 'http://evil.example' }, 403],
    ['a foreign host', '', { ...BEARER, host: 'evil.example' }, 403],
    ['an unknown node', '?node=zz', BEARER, 404]
  ])('refuses a connection with %s', async (_, query, headers, status) => {
    const socket = open(query, headers)
    const answer = await new Promise<number | undefined>((resolve, reject) => {
      socket.on('unexpected-response', (_request, response) => resolve(response.statusCode))
      socket.on('open', () => reject(new Error('let in')))
    })
    expect(answer).toBe(status)
    socket.on('error', () => undefined)
    socket.terminate()
  })

  it('lets a browser in that has its token in the query', async () => {
    const socket = open(`?access_token=${TOKEN}`, { origin: 'http://pages.example' })
    const first = await new Promise((resolve, reject) => socket.on('message', resolve).on('error', reject))
    expect(JSON.parse(String(first))).toMatchObject({ type: 'ring_update' })
    socket.terminate()
  })
})
