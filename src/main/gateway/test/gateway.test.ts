import { mkdtemp, writeFile } from 'node:fs/promises'
import { type Socket, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { SECRET_HEADER, socketProtocols, secretIn } from '../../../shared/api/connection'
import { MAX_DOCUMENTS_AT_ONCE, MAX_SOCKET_BUFFER_BYTES } from '../../../shared/ring/limits'
import { FakeLab } from '../../api/test/fake-lab'
import { type Gateway, type GatewayOptions, openGateway } from '../server'

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

async function opened(options: Partial<GatewayOptions> = {}): Promise<Gateway> {
  const rendererDir = await mkdtemp(join(tmpdir(), 'gateway-'))
  await writeFile(join(rendererDir, 'index.html'), '<title>lab</title>')
  const onFault = (fault: string): never => {
    throw new Error(fault)
  }
  const gateway = await openGateway({ lab: new FakeLab(), rendererDir, port: 0, onFault, ...options })
  cleanups.push(() => gateway.close())
  return gateway
}

async function enter(gateway: Gateway): Promise<{ cookie: string; secret: string }> {
  const response = await fetch(gateway.newLink(), { redirect: 'manual' })
  const cookie = response.headers.get('set-cookie')?.split(';')[0] ?? ''
  return { cookie, secret: secretIn((response.headers.get('location') ?? '').slice(1)) ?? '' }
}

/** Writes raw bytes and resolves with everything received until the server closes. */
function raw(port: number, bytes: string | Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    let answer = ''
    const socket: Socket = connect(port, '127.0.0.1', () => socket.write(bytes))
    socket.on('data', (data) => (answer += String(data)))
    socket.on('close', () => resolve(answer))
    socket.on('error', reject)
    cleanups.push(() => socket.destroy())
  })
}

const lines = (...list: string[]): string => [...list, '', ''].join('\r\n')

describe('a malformed request', () => {
  it.each(['//[', 'http://[', '//:99999999/', '//%', '*', 'door', '/door/%ff', 'ws://127.0.0.1:99999999/door'])(
    'an upgrade of %s is refused, and the gateway keeps serving',
    async (target) => {
      const gateway = await opened()
      const host = `127.0.0.1:${gateway.port}`
      const head = lines(
        `GET ${target} HTTP/1.1`,
        `Host: ${host}`,
        `Origin: http://${host}`,
        'Connection: Upgrade',
        'Upgrade: websocket',
        'Sec-WebSocket-Version: 13',
        'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=='
      )
      expect(await raw(gateway.port, head)).toMatch(/^HTTP\/1\.1 40[04] /)
      const { cookie } = await enter(gateway)
      expect((await fetch(`http://${host}/`, { headers: { cookie } })).status).toBe(200)
    }
  )

  it.each(['//[', 'http://[', '//:99999999/', '//%', '/%'])('a page at %s is refused', async (target) => {
    const gateway = await opened()
    const { cookie } = await enter(gateway)
    const head = lines(
      `GET ${target} HTTP/1.1`,
      `Host: 127.0.0.1:${gateway.port}`,
      `Cookie: ${cookie}`,
      'Connection: close'
    )
    expect(await raw(gateway.port, head)).toMatch(/^HTTP\/1\.1 40[04] /)
  })

  it.each(['GET\r\n\r\n', 'GET / HTTP/9.9\r\n\r\n', '\x16\x03\x01\x02\x00', 'GET / HTTP/1.1\r\nHost\r\n\r\n'])(
    'malformed bytes are answered with 400: %j',
    async (bytes) => {
      const { port } = await opened()
      expect(await raw(port, bytes)).toMatch(/^HTTP\/1\.1 400 Bad Request\r\n/)
    }
  )

  it('a request with two Host headers gets 400', async () => {
    const { port } = await opened()
    const host = `Host: 127.0.0.1:${port}`
    const answer = await raw(port, lines('GET / HTTP/1.1', host, 'Host: evil.example', 'Connection: close'))
    expect(answer).toMatch(/^HTTP\/1\.1 400 /)
    expect(answer).toContain('more than one host')
  })
})

describe('cookies of other ports', () => {
  it('do not lock the owner out, in whatever order and number they come', async () => {
    const { port, ...gateway } = await opened()
    const { cookie, secret } = await enter({ port, ...gateway })
    const planted = `torus_lab_${port}=planted`
    const foreign = Array.from({ length: 120 }, (_, i) => `foreign${i}=${'x'.repeat(3000)}`).join('; ')
    for (const cookies of [`${planted}; ${cookie}`, `${cookie}; ${planted}`, `${foreign}; ${planted}; ${cookie}`]) {
      const headers = { cookie: cookies, [SECRET_HEADER]: secret }
      expect((await fetch(`http://127.0.0.1:${port}/session`, { headers })).status).toBe(204)
    }
  })

  it('do not open the WebSocket: a stolen cookie lacks the page secret', async () => {
    const gateway = await opened()
    const owner = await enter(gateway)
    const other = await enter(gateway)
    expect(await statusOf(gateway, owner.cookie, '')).toBe(401)
    expect(await statusOf(gateway, owner.cookie, other.secret)).toBe(401)
    expect(await statusOf(gateway, owner.cookie, owner.secret)).toBe(101)
    const page = await fetch(`http://127.0.0.1:${gateway.port}/`, { headers: { cookie: owner.cookie } })
    expect(await page.text()).not.toContain(owner.secret)
    expect(JSON.stringify([...page.headers])).not.toContain(owner.secret)
  })
})

function windowTo(gateway: Gateway, cookie: string, secret: string): WebSocket {
  const origin = `http://127.0.0.1:${gateway.port}`
  const url = `ws://127.0.0.1:${gateway.port}/door`
  const socket = new WebSocket(url, socketProtocols(secret), { origin, headers: { cookie } })
  cleanups.push(() => socket.terminate())
  return socket
}

function statusOf(gateway: Gateway, cookie: string, secret: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const socket = windowTo(gateway, cookie, secret)
    socket.on('open', () => resolve(101))
    socket.on('unexpected-response', (_request, response) => resolve(response.statusCode ?? 0))
    socket.on('error', reject)
  })
}

it('a get that waits for a paused ring does not hold up other large replies', async () => {
  class PausedLab extends FakeLab {
    override handle(command: never, request: never): Promise<never> {
      return (command === 'key.get' ? new Promise(() => undefined) : super.handle(command, request)) as Promise<never>
    }
  }
  const gateway = await opened({ lab: new PausedLab() })
  const { cookie, secret } = await enter(gateway)
  const socket = windowTo(gateway, cookie, secret)
  const frames: unknown[] = []
  socket.on('message', (data: Buffer) => frames.push(JSON.parse(String(data))))
  await new Promise((resolve) => socket.on('open', resolve))
  socket.send(JSON.stringify({ t: 'call', id: 1, command: 'key.get', request: { key: 'a' } }))
  socket.send(JSON.stringify({ t: 'call', id: 2, command: 'lab.state', request: {} }))
  await expect.poll(() => frames).toContainEqual(expect.objectContaining({ t: 'reply', id: 2 }))
})

describe('a window that asks and never reads', () => {
  class HeavyLab extends FakeLab {
    override async handle(command: never, request: never): Promise<never> {
      this.requests.push({ command, request })
      return { ok: true, value: { text: 'x'.repeat(2 * 1024 * 1024) } } as never
    }
  }

  async function listening(gateway: Gateway): Promise<WebSocket> {
    const { cookie, secret } = await enter(gateway)
    const socket = windowTo(gateway, cookie, secret)
    await new Promise((resolve) => socket.once('open', resolve))
    return socket
  }

  async function deaf(gateway: Gateway): Promise<WebSocket> {
    const socket = await listening(gateway)
    socket.pause()
    return socket
  }

  const call = (id: number, command: string): string => JSON.stringify({ t: 'call', id, command, request: {} })

  it.each(['key.list', 'snapshot.export', 'clock.step'])(
    'gets no more of %s than its buffer holds, and the rest when it reads',
    async (command) => {
      const lab = new HeavyLab()
      const socket = await deaf(await opened({ lab }))
      const ids: number[] = []
      socket.on('message', (data: Buffer) => {
        const frame = JSON.parse(String(data)) as { t: string; id: number }
        if (frame.t === 'reply') ids.push(frame.id)
      })
      for (let id = 1; id <= 40; id++) socket.send(call(id, command))
      // Small replies are computed and then wait; large ones are not even requested from the lab.
      if (command !== 'clock.step') {
        await expect.poll(() => lab.requests.length).toBeGreaterThan(0)
        expect(lab.requests.length * 2 * 1024 * 1024).toBeLessThan(2 * MAX_SOCKET_BUFFER_BYTES)
      }
      socket.resume()
      await expect.poll(() => ids.length).toBe(40)
    }
  )

  it('gets concurrent long replies intact while the lab sends updates', async () => {
    const lab = new HeavyLab()
    const socket = await listening(await opened({ lab }))
    const got: string[] = []
    socket.on('message', (data: Buffer) => {
      const frame = JSON.parse(String(data)) as {
        t: string
        id: number
        n: number
        reply?: { value: { text: string } }
      }
      if (frame.t === 'reply') got.push(`${frame.id}: ${frame.reply?.value.text.length}`)
      else socket.send(JSON.stringify({ t: 'ack', n: frame.n }))
    })
    for (const [id, command] of ['record.export', 'snapshot.export', 'record.export', 'clock.step'].entries())
      socket.send(JSON.stringify({ t: 'call', id, command, request: id % 2 === 0 ? { format: 'csv' } : {} }))
    const telling = setInterval(() => lab.emit(), 1)
    await expect.poll(() => [...got].sort()).toEqual([0, 1, 2, 3].map((id) => `${id}: 2097152`))
    clearInterval(telling)
  })

  it('is disconnected, and does not block other windows forever', async () => {
    const gateway = await opened({ lab: new HeavyLab(), readTimeoutMs: 50 })
    // One more window than there are permits; each sends requests until its socket is full.
    for (let i = 0; i <= MAX_DOCUMENTS_AT_ONCE; i++) {
      const socket = await deaf(gateway)
      for (let id = 1; id <= 10; id++) socket.send(call(id, 'snapshot.export'))
    }
    const socket = await listening(gateway)
    const answered = new Promise<string>((resolve) =>
      socket.on('message', (data: Buffer) => {
        const text = String(data)
        if (text.startsWith('{"t":"reply"')) resolve(text)
      })
    )
    socket.send(call(7, 'snapshot.export'))
    expect(await answered).toContain('"id":7')
  })
})
