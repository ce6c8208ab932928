/**
 * The calls of Torus's web page, made from another origin in a real browser. The page has no token, queries each node
 * on its own HTTP port, and receives changes over a WebSocket.
 */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, type Page, test } from '@playwright/test'
import { type ServedLab, serveLab } from '../harness/lab'

let pages: Server
let origin = ''
let lab: ServedLab
test.beforeAll(async () => {
  pages = createServer((_request, response) =>
    response.setHeader('content-type', 'text/html').end('<title>page</title>')
  )
  await new Promise<void>((resolve) => pages.listen(0, '127.0.0.1', resolve))
  origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`
  lab = await serveLab({ nodes: 5, sampleKeys: 20 }, ['--node-ports', '--trust-origin', origin])
})
test.afterAll(async () => {
  await lab.stop()
  pages.close()
})

interface NodeJson {
  id: string
  host: string
  port: number
  httpPort: number
  keyCount: number
}

/** Runs in the page: walks the ring as Torus's `discoverRing` does. */
async function walk(base: string): Promise<NodeJson[]> {
  const json = async (url: string) => (await fetch(url)).json() as Promise<{ node: NodeJson; successors: NodeJson[] }>
  const found = new Map<string, NodeJson>()
  for (let at = base; ;) {
    const { node } = await json(`${at}/api/node/info`)
    if (found.has(node.id)) return [...found.values()]
    found.set(node.id, node)
    const [next] = (await json(`${at}/api/node/successors`)).successors
    if (next === undefined || next.httpPort === 0) return [...found.values()]
    at = `http://${next.host}:${next.httpPort}`
  }
}

async function open(page: Page, at = origin): Promise<void> {
  await page.goto(at)
  await expect(page).toHaveTitle('page')
}

test("Torus's page finds the ring, its nodes and their details", async ({ page }) => {
  await open(page)
  const nodes = await page.evaluate(walk, lab.origin)
  expect(nodes).toHaveLength(5)
  expect(new Set(nodes.map(({ httpPort }) => httpPort)).size).toBe(5)
  expect(nodes.reduce((sum, { keyCount }) => sum + keyCount, 0)).toBe(20)
  const [node] = nodes as [NodeJson]
  const details = await page.evaluate(
    async (base) =>
      Promise.all(
        ['node/info', 'node/successors', 'node/fingers', 'node/predecessor', 'node/ping'].map(async (path) => {
          const response = await fetch(`${base}/api/${path}`)
          return [response.status, await response.json()] as const
        })
      ),
    `http://${node.host}:${node.httpPort}`
  )
  expect(details.map(([status]) => status)).toEqual([200, 200, 200, 200, 200])
  expect(details[0]?.[1]).toMatchObject({ node: { id: node.id } })
  expect(details[1]?.[1].successors).not.toHaveLength(0)
  expect(details[2]?.[1].entries).toHaveLength(160)
  expect(details[3]?.[1].predecessor.id).not.toBe(node.id)
  expect(details[4]?.[1]).toMatchObject({ message: 'pong' })
  expect(await page.evaluate(async (base) => (await fetch(`${base}/health`)).json(), lab.origin)).toEqual({
    status: 'ok'
  })
})

test("Torus's page stores, reads, looks up and deletes a key", async ({ page }) => {
  await open(page)
  const outcome = await page.evaluate(async (base) => {
    const key = encodeURIComponent('user/1: ü')
    const set = await fetch(`${base}/api/keys`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ key: 'user/1: ü', value: btoa('Ada'), ttl_seconds: 0 })
    })
    const get = await fetch(`${base}/api/keys/${key}`)
    const lookup = await fetch(`${base}/api/lookup/${key}`)
    const bodies = [await set.json(), await get.json(), await lookup.json()]
    const gone = await fetch(`${base}/api/keys/${key}`, { method: 'DELETE' })
    const after = await fetch(`${base}/api/keys/${key}`)
    return { bodies, gone: await gone.json(), after: await after.json() }
  }, lab.origin)
  const [set, get, lookup] = outcome.bodies
  expect(set).toEqual({ success: true })
  expect(get).toEqual({ value: Buffer.from('Ada').toString('base64'), found: true })
  expect(lookup).toMatchObject({ key: 'user/1: ü', hops: lookup.path.length - 1 })
  expect(lookup.responsibleNode.httpPort).toBeGreaterThan(0)
  expect(outcome.gone).toEqual({ success: true })
  expect(outcome.after).toEqual({ value: '', found: false })
})

test("Torus's page is notified of ring changes by WebSocket", async ({ page }) => {
  await open(page)
  const received = page.evaluate(
    async (url) =>
      new Promise<string[]>((resolve, reject) => {
        const types: string[] = []
        let isWhole = false
        const socket = new WebSocket(url)
        socket.onerror = () => reject(new Error('socket failed'))
        socket.onmessage = (event) => {
          const { type, nodes } = JSON.parse(String(event.data)) as { type: string; nodes?: unknown[] }
          types.push(type)
          if (types.length === 1) document.title = 'listening'
          // `ring_update` and `node_join` may arrive in either order.
          isWhole ||= type === 'ring_update' && nodes?.length === 6
          if (isWhole && types.includes('node_join')) resolve(types)
        }
      }),
    lab.origin.replace('http', 'ws') + '/api/ws'
  )
  await expect(page).toHaveTitle('listening')
  const token = /\(token: (\S+)\)/.exec(lab.program.output())?.[1] ?? ''
  const added = await page.request.post(`${lab.origin}/api/lab/node.add`, {
    headers: { authorization: `Bearer ${token}` },
    data: {}
  })
  expect(added.status()).toBe(200)
  expect(await received).toContain('node_join')
  await page.waitForFunction(async (base) => (await fetch(`${base}/api/node/info`)).ok, lab.origin)
  await expect.poll(async () => (await page.evaluate(walk, lab.origin)).length).toBe(6)
})

test('--host serves only the REST API at that address, and the window stays at 127.0.0.1', async () => {
  test.skip(process.platform !== 'linux', 'only Linux has more than one loopback address')
  const token = 'a-token-in-the-environment'
  const other = await serveLab({ nodes: 1, sampleKeys: 1 }, ['--host', '127.0.0.2'], { TORUS_LAB_TOKEN: token })
  expect(other.program.output()).toContain(`http://127.0.0.2:${other.port}/api (token from TORUS_LAB_TOKEN)`)
  const status = async (host: string, path: string) =>
    (await fetch(`http://${host}:${other.port}${path}`, { headers: { authorization: `Bearer ${token}` } })).status
  expect(await status('127.0.0.2', '/api/node/info')).toBe(200)
  expect(await status('127.0.0.1', '/api/node/info')).toBe(200)
  expect(await status('127.0.0.2', '/')).toBe(404)
  expect(await status('127.0.0.1', '/')).toBe(401)
  await other.stop()
})

test('a page from an unlisted origin gets nothing', async ({ page }) => {
  await open(page, origin.replace('127.0.0.1', 'localhost'))
  const outcomes = await page.evaluate(async (base) => {
    const read = (await fetch(`${base}/api/node/info`).catch(() => null)) === null
    const written = await fetch(`${base}/api/keys`, {
      method: 'POST',
      mode: 'no-cors',
      body: '{"key":"evil","value":""}'
    })
    const socket = new WebSocket(`${base.replace('http', 'ws')}/api/ws`)
    const closed = await new Promise((resolve) => {
      socket.onopen = () => resolve('open')
      socket.onclose = () => resolve('closed')
    })
    return { read, opaque: written.type, closed }
  }, lab.origin)
  expect(outcomes).toEqual({ read: true, opaque: 'opaque', closed: 'closed' })
  await open(page)
  const evil = await page.evaluate(async (base) => (await fetch(`${base}/api/keys/evil`)).json(), lab.origin)
  expect(evil).toEqual({ value: '', found: false })
})
