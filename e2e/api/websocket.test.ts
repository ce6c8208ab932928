import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { WebSocket as Socket } from 'ws'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import { type Gateway, openGateway } from '../../src/main/gateway/server'
import { socketConnection } from '../../src/renderer/app/connection/websocket'
import { SECRET_HEADER, socketProtocols, secretIn } from '../../src/shared/api/connection'
import { describeConnection, lastSeq, record } from './contract'

// The browser's connection runs in Node here, over a real WebSocket.
Object.assign(globalThis, { WebSocket: Socket })

const gateways: Gateway[] = []
afterEach(async () => {
  await Promise.all(gateways.splice(0).map((gateway) => gateway.close()))
})

async function gatewayTo(lab: FakeLab, port = 0): Promise<Gateway> {
  const rendererDir = await mkdtemp(join(tmpdir(), 'renderer-'))
  await writeFile(join(rendererDir, 'index.html'), '<title>lab</title>')
  const gateway = await openGateway({ lab, rendererDir, port })
  gateways.push(gateway)
  return gateway
}

interface Session {
  cookie: string
  secret: string
}

async function sessionOf(gateway: Gateway): Promise<Session> {
  const response = await fetch(gateway.newLink(), { redirect: 'manual' })
  expect(response.status).toBe(303)
  const location = response.headers.get('location') ?? ''
  expect(location).toMatch(/^\/#door=[\w-]{43}$/)
  const cookie = response.headers.get('set-cookie') ?? ''
  expect(cookie).toMatch(/; HttpOnly; SameSite=Strict; Path=\/$/)
  return { cookie: cookie.split(';')[0] ?? '', secret: secretIn(location.slice(1)) ?? '' }
}

function dial(port: number, headers: Record<string, string>, secret = ''): Socket {
  return new Socket(`ws://127.0.0.1:${port}/door`, socketProtocols(secret), { headers })
}

function connectionTo(gateway: Gateway, { cookie, secret }: Session) {
  const { port } = gateway
  return socketConnection({
    connect: () => dial(port, { cookie, origin: `http://127.0.0.1:${port}` }, secret) as unknown as WebSocket,
    checkSession: async () => {
      const headers = { cookie, [SECRET_HEADER]: secret }
      const response = await fetch(`http://127.0.0.1:${port}/session`, { headers }).catch(() => null)
      return response === null ? 'away' : response.status === 401 ? 'gone' : 'valid'
    }
  })
}

describeConnection('browser', async (lab) => {
  const gateway = await gatewayTo(lab)
  const connection = connectionTo(gateway, await sessionOf(gateway))
  return { connection, close: async () => connection.close() }
})

/** The HTTP status and message with which the gateway refuses a WebSocket. */
function refusalOf(socket: Socket): Promise<[number | undefined, string]> {
  return new Promise((resolve, reject) => {
    socket.on('open', () => reject(new Error('socket was let in')))
    socket.on('error', () => {})
    socket.on('unexpected-response', (_request, response) => {
      let body = ''
      response.on('data', (chunk) => (body += chunk))
      response.on('end', () => resolve([response.statusCode, JSON.parse(body).error.message]))
    })
  })
}

/** The code and reason with which the gateway closes an open socket. */
function endOf(socket: Socket): Promise<[number, string]> {
  return new Promise((resolve) => socket.on('close', (code, reason) => resolve([code, String(reason)])))
}

describe('access', () => {
  it('serves the page to a session only', async () => {
    const gateway = await gatewayTo(new FakeLab())
    const base = `http://127.0.0.1:${gateway.port}`
    const { cookie } = await sessionOf(gateway)
    expect((await fetch(`${base}/`)).status).toBe(401)
    const page = await fetch(`${base}/`, { headers: { cookie } })
    expect(page.status).toBe(200)
    expect(page.headers.get('content-security-policy')).toContain("script-src 'self'")
    expect(page.headers.get('content-security-policy')).not.toContain('unsafe')
    expect(await page.text()).toContain('lab')
    expect((await fetch(`${base}/no.js`, { headers: { cookie } })).status).toBe(404)
    expect((await fetch(`${base}/`, { method: 'POST', headers: { cookie } })).status).toBe(405)
  })

  it('takes each token once', async () => {
    const gateway = await gatewayTo(new FakeLab())
    const link = gateway.newLink()
    expect((await fetch(link, { redirect: 'manual' })).status).toBe(303)
    const again = await fetch(link, { redirect: 'manual' })
    expect(again.status).toBe(401)
    expect(await again.json()).toMatchObject({ error: { message: expect.stringContaining('token already used') } })
    const wrong = await fetch(`http://127.0.0.1:${gateway.port}/?token=wrong`, { headers: { accept: 'text/html' } })
    expect(wrong.status).toBe(401)
    expect(await wrong.text()).toContain('wrong token')
  })

  it('refuses foreign hosts, foreign origins and clients without a session', async () => {
    const gateway = await gatewayTo(new FakeLab())
    const { port } = gateway
    const { cookie, secret } = await sessionOf(gateway)
    const origin = `http://127.0.0.1:${port}`
    expect(await refusalOf(dial(port, { cookie, origin: 'http://evil.example' }, secret))).toEqual([
      403,
      'origin not allowed: http://evil.example'
    ])
    expect(await refusalOf(dial(port, { cookie }, secret))).toEqual([403, 'origin not allowed: none'])
    expect(await refusalOf(dial(port, { cookie, origin, host: 'evil.example' }, secret))).toEqual([
      403,
      'host not allowed: evil.example'
    ])
    expect((await refusalOf(dial(port, { origin }, secret)))[0]).toBe(401)
    expect((await refusalOf(dial(port, { origin, cookie: `torus_lab_${port}=x` }, secret)))[0]).toBe(401)
    const elsewhere = new Socket(`ws://127.0.0.1:${port}/other`, { headers: { cookie, origin } })
    expect(await refusalOf(elsewhere)).toEqual([404, 'no such socket: /other'])
  })

  it('names a port that is in use', async () => {
    const { port } = await gatewayTo(new FakeLab())
    await expect(openGateway({ lab: new FakeLab(), rendererDir: '/', port })).rejects.toThrow(`port in use: ${port}`)
  })
})

describe('bad frames', () => {
  async function dialIn() {
    const lab = new FakeLab()
    const gateway = await gatewayTo(lab)
    const { cookie, secret } = await sessionOf(gateway)
    const socket = dial(gateway.port, { cookie, origin: `http://127.0.0.1:${gateway.port}` }, secret)
    await new Promise((resolve) => socket.once('open', resolve))
    return { lab, socket }
  }

  it.each([
    ['not json', 1008, 'frame is not JSON: not json'],
    ['{"t":"hi"}', 1008, 'unknown frame type: "hi"'],
    [Buffer.from('{"t":"resync"}'), 1003, 'frame is not text']
  ])('ends the connection on %s with the reason', async (frame, code, reason) => {
    const { lab, socket } = await dialIn()
    const end = endOf(socket)
    socket.send(frame)
    expect(await end).toEqual([code, reason])
    await expect.poll(() => lab.listeners.size).toBe(0)
    expect(lab.requests).toEqual([])
  })

  it('holds back a client that acknowledges but does not read, with bounded memory', async () => {
    const { lab, socket } = await dialIn()
    let received = 0
    socket.on('message', () => received++)
    socket.pause()
    const megabyte = 'x'.repeat(1024 * 1024)
    // Acknowledged in advance: only the socket's buffer can stop the gateway now.
    for (let n = 1; n <= 60; n++) socket.send(JSON.stringify({ t: 'ack', n }))
    for (let i = 0; i < 60; i++) {
      lab.emit(1, megabyte)
      await new Promise(setImmediate)
    }
    expect(lab.listeners.size).toBe(0)
    socket.resume()
    await expect.poll(() => lab.listeners.size).toBe(1)
    expect(received).toBeLessThan(40)
    socket.close()
  })
})

describe('a lost connection', () => {
  it('is reported, fails pending calls, and reopens with a state', async () => {
    const lab = new FakeLab()
    const gateway = await gatewayTo(lab)
    const sockets: Socket[] = []
    const { cookie, secret } = await sessionOf(gateway)
    const connection = socketConnection({
      connect: () => {
        const socket = dial(gateway.port, { cookie, origin: `http://127.0.0.1:${gateway.port}` }, secret)
        sockets.push(socket)
        return socket as unknown as WebSocket
      },
      checkSession: async () => 'valid'
    })
    const seen = record(connection)
    await expect.poll(seen.kinds).toContain('state')
    const pending = connection.call('clock.set', {})
    sockets[0]?.terminate()
    expect(await pending).toMatchObject({
      ok: false,
      error: { code: 'unavailable', message: expect.stringContaining('clock.set may or may not have run') }
    })
    expect(await connection.call('clock.set', {})).toMatchObject({ ok: false, error: { code: 'unavailable' } })
    lab.seq = 7
    await expect.poll(() => lastSeq(seen.updates)).toBe(7)
    expect(seen.statuses.map(({ state }) => state)).toEqual(['open', 'closed', 'open'])
    connection.close()
  })

  it('waits for a lab that comes back, but not for one that forgot the page', async () => {
    const gateway = await gatewayTo(new FakeLab())
    const { port } = gateway
    const connection = connectionTo(gateway, await sessionOf(gateway))
    const seen = record(connection)
    await expect.poll(() => seen.statuses.at(-1)).toEqual({ state: 'open' })
    await gateway.close()
    await expect
      .poll(() => seen.statuses.at(-1))
      .toEqual({ state: 'closed', reason: 'the lab has stopped; trying again', final: false })
    await gatewayTo(new FakeLab(), port)
    await expect.poll(() => seen.statuses.at(-1)).toMatchObject({ state: 'closed', final: true })
    connection.close()
  })
})
