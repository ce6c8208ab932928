/** The lab's commands and update stream over HTTP, against a fake lab. */
import { type ClientRequest, get, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import { LabTarget } from '../../src/main/cli/target/lab-target'
import { errorBody } from '../../src/main/gateway/rest/schemas'
import { httpRequest, BEARER, type RestOfLab, restOf, TOKEN } from './rest-harness'

let lab: FakeLab
let api: RestOfLab
let listening = 0
const opened: (WebSocket | ClientRequest)[] = []
beforeEach(async () => {
  lab = new FakeLab()
  api = await restOf(lab)
  listening = lab.listeners.size
})
afterEach(async () => {
  for (const one of opened.splice(0)) {
    if (one instanceof WebSocket) one.terminate()
    else one.destroy()
  }
  await api.rest.close()
})

/** The number of subscribers to the lab, not counting the REST API itself. */
const readers = (): number => lab.listeners.size - listening

const run = (command: string, body: string) => httpRequest(api.port, 'POST', `/api/lab/${command}`, { body })

describe('commands', () => {
  it('use the schemas and defaults of the API contract', async () => {
    expect(await run('clock.set', '{"rate":0.5}')).toMatchObject({ status: 200, json: { rate: 0.5 } })
    expect(await run('lab.state', '')).toMatchObject({ status: 200, json: { version: '0' } })
    await run('node.crash', '{"node":"x"}')
    expect(lab.requests.at(-1)).toEqual({ command: 'node.crash', request: { node: 'x', confirm: false } })
  })

  it.each<[string, string, number, number, string | null, string]>([
    ['lab.nothing', '{}', 404, 5, null, 'unknown command: "lab.nothing"'],
    ['', '{}', 404, 5, null, 'unknown command: ""'],
    ['constructor', '{}', 404, 5, null, 'unknown command: "constructor"'],
    ['clock.set', '{"rate":', 400, 3, null, 'body is not JSON'],
    ['clock.set', '{"rate":7}', 400, 3, 'INVALID', 'clock.set rate'],
    ['clock.set', '{"speed":1}', 400, 3, 'INVALID', 'speed'],
    ['clock.set', 'null', 400, 3, 'INVALID', 'clock.set'],
    ['lab.reset', '{}', 428, 9, 'CONFIRM', 'requires "confirm": true'],
    ['lab.reset', '{"confirm":true}', 500, 13, 'INTERNAL', 'lab is made of paper'],
    ['node.detail', '{"node":"x"}', 404, 5, 'NOT_FOUND', 'unknown node'],
    ['clock.set', `{"rate":"${'x'.repeat(4 * 1024 * 1024)}"}`, 429, 8, null, 'body too large']
  ])('%s %s is %d', async (command, body, status, code, reason, message) => {
    const answer = await run(command, body)
    const details = reason === null ? [] : [expect.objectContaining({ reason, domain: 'torus-lab' })]
    expect(answer.json).toEqual({ code, message: expect.stringContaining(message), details })
    expect(answer.status).toBe(status)
    if (status === 400 || status === 428 || status === 429) expect(lab.requests).toEqual([])
  })

  it('send the reason code of a failure, as the key routes do', async () => {
    const error = { code: 'unavailable', message: 'reworded', reasonCode: 'restarting' } as const
    vi.spyOn(lab, 'handle').mockResolvedValue({ ok: false, error })
    const answers = [await run('key.get', '{"key":"a"}'), await httpRequest(api.port, 'GET', '/api/keys/a')]
    for (const { status, json } of answers) {
      expect(status).toBe(503)
      expect(errorBody.parse(json).details).toMatchObject([{ metadata: { reasonCode: 'restarting' } }])
    }
    const target = new LabTarget(`http://127.0.0.1:${api.port}`, TOKEN)
    await expect(target.get('a')).rejects.toMatchObject(error)
  })

  it.each([
    ['an announced', 429, 'body too large', `Authorization: Bearer ${TOKEN}`, false],
    ['a chunked', 429, 'body too large', `Authorization: Bearer ${TOKEN}`, true],
    ['an unauthorized', 401, 'token', 'Connection: close', false]
  ])(
    'refuse %s large body with %i, to a client that reads after its upload',
    async (_, status, text, header, isChunked) => {
      const body = 'x'.repeat(24 * 1024 * 1024)
      const length = isChunked ? 'Transfer-Encoding: chunked' : `Content-Length: ${body.length}`
      const head = ['POST /api/lab/clock.set HTTP/1.1', `Host: 127.0.0.1:${api.port}`, header, length]
      const payload = isChunked ? `${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n` : body
      const socket = connect(api.port, '127.0.0.1').pause()
      await new Promise<void>((resolve, reject) => {
        socket.on('error', reject)
        socket.write([...head, '', payload].join('\r\n'), (error) => (error ? reject(error) : resolve()))
      })
      const answer = (await socket.toArray()).join('')
      expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} [^]*${text}`))
    }
  )

  it('need exactly one Host header, since parsers disagree about two', async () => {
    const answer = await new Promise<string>((resolve, reject) => {
      let text = ''
      const host = `Host: 127.0.0.1:${api.port}`
      const lines = ['GET /api/lab/stream HTTP/1.1', host, 'Host: evil.example', `Authorization: Bearer ${TOKEN}`]
      const socket = connect(api.port, '127.0.0.1', () =>
        socket.write([...lines, 'Connection: close', '', ''].join('\r\n'))
      )
      socket.on('data', (data) => (text += String(data)))
      socket.on('close', () => resolve(text))
      socket.on('error', reject)
    })
    expect(answer).toMatch(/^HTTP\/1\.1 403 /)
    expect(answer).toContain('more than one host')
  })

  it('are refused without the token, or with GET', async () => {
    expect((await httpRequest(api.port, 'POST', '/api/lab/clock.set', { headers: {}, body: '{}' })).status).toBe(401)
    expect((await httpRequest(api.port, 'GET', '/api/lab/lab.state')).status).toBe(501)
    expect(lab.requests).toEqual([])
  })
})

interface Sse {
  response: IncomingMessage
  events: { id: string; event: string; data: { kind: string } }[]
}

/** Reads server-sent events; `read` false leaves them in the socket. */
function events(headers: Record<string, string> = BEARER, query = ''): Promise<Sse> {
  return new Promise((resolve, reject) => {
    const path = `/api/lab/stream${query}`
    const call = get({ host: '127.0.0.1', port: api.port, path, headers, agent: false }, (response) => {
      const sse: Sse = { response, events: [] }
      let text = ''
      response.on('data', (chunk) => {
        text += String(chunk)
        const parts = text.split('\n\n')
        text = parts.pop() ?? ''
        for (const part of parts) {
          const field = (name: string) => new RegExp(`^${name}: (.*)$`, 'm').exec(part)?.[1] ?? ''
          if (field('event') !== '')
            sse.events.push({ id: field('id'), event: field('event'), data: JSON.parse(field('data')) as never })
        }
      })
      resolve(sse)
    })
    call.on('error', reject)
    opened.push(call)
  })
}

function socket(query = '', headers: Record<string, string> = BEARER): WebSocket {
  const one = new WebSocket(`ws://127.0.0.1:${api.port}/api/lab/stream${query}`, { headers })
  opened.push(one)
  return one
}

const HEAVY = 'x'.repeat(256 * 1024)
/** The number of large batches sent to a stalled reader: more than all buffers on the path can hold. */
const MANY = 400

describe('the stream', () => {
  it('sends a state and then batches, as server-sent events and over a WebSocket', async () => {
    const sse = await events()
    expect(sse.response.headers['content-type']).toBe('text/event-stream; charset=utf-8')
    const received: { kind: string }[] = []
    socket().on('message', (data) => received.push(JSON.parse(String(data)) as { kind: string }))
    await vi.waitFor(() => expect(readers()).toBe(2))
    lab.emit()
    await vi.waitFor(() => {
      expect(sse.events.map(({ id, event, data }) => [id, event, data.kind])).toEqual([
        ['1', 'state', 'state'],
        ['2', 'batch', 'batch']
      ])
      expect(received.map(({ kind }) => kind)).toEqual(['state', 'batch'])
    })
  })

  it('unsubscribes a stalled event reader, and restarts with a state when it resumes', async () => {
    const sse = await events()
    await vi.waitFor(() => expect(sse.events).toHaveLength(1))
    sse.response.pause()
    await vi.waitFor(
      () => {
        lab.emit(1, HEAVY)
        expect(readers()).toBe(0)
      },
      { interval: 1 }
    )
    for (let i = 0; i < MANY; i++) lab.emit(1, HEAVY)
    sse.response.resume()
    await vi.waitFor(() => expect(readers()).toBe(1))
    await vi.waitFor(() =>
      expect(sse.events.at(-1)).toMatchObject({ event: 'state', data: { state: { seq: lab.seq } } })
    )
    expect(sse.events.length).toBeLessThan(MANY)
  })

  it('unsubscribes a stalled socket', async () => {
    const one = socket()
    await new Promise((resolve) => one.once('message', resolve))
    one.pause()
    await vi.waitFor(
      () => {
        lab.emit(1, HEAVY)
        expect(readers()).toBe(0)
      },
      { interval: 1 }
    )
    one.resume()
    await vi.waitFor(() => expect(readers()).toBe(1))
  })

  it('forgets readers that disconnect, and ends when the API closes', async () => {
    const one = socket()
    const sse = await events()
    await vi.waitFor(() => expect(readers()).toBe(2))
    one.terminate()
    sse.response.destroy()
    await vi.waitFor(() => expect(readers()).toBe(0))
    const last = await events()
    const ended = new Promise((resolve) => last.response.on('close', resolve))
    await api.rest.close()
    await ended
    expect(lab.listeners.size).toBe(0)
  })

  it('needs the token, which a browser may pass in the query', async () => {
    expect((await events({})).response.statusCode).toBe(401)
    expect((await events({}, `?access_token=${TOKEN}`)).response.statusCode).toBe(200)
    const refused = socket('', {})
    const status = await new Promise((resolve) =>
      refused.on('unexpected-response', (_request, response) => resolve(response.statusCode))
    )
    refused.on('error', () => undefined)
    expect(status).toBe(401)
  })

  it('limits the number of readers', async () => {
    for (let i = 0; i < 128; i++) expect((await events()).response.statusCode).toBe(200)
    expect(await httpRequest(api.port, 'GET', '/api/lab/stream')).toMatchObject({
      status: 429,
      json: { code: 8, message: 'too many streams at once: 129' }
    })
  })
})
