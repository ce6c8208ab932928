/** Fuzzes the REST API: every request gets a valid status and a well-formed body, and invalid ones change nothing. */
import { Agent, request } from 'node:http'
import { connect } from 'node:net'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { COMMANDS, parseRequest } from '../../src/shared/api/contract'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import { errorBody } from '../../src/main/gateway/rest/schemas'
import { httpRequest, BEARER, type RestOfLab, restOf } from './rest-harness'

const RUNS = 1500
const STATUSES = [200, 204, 400, 401, 403, 404, 409, 428, 429, 500, 501, 503, 504]

const lab = new FakeLab()
const agent = new Agent({ keepAlive: true, maxSockets: 1 })
let api: RestOfLab
beforeAll(async () => {
  api = await restOf(lab, { allowOrigins: ['http://pages.example'], trustOrigins: ['http://torus.example'] })
})
afterAll(async () => {
  agent.destroy()
  await api.rest.close()
})

const word = fc.oneof(
  fc.string({ maxLength: 20 }).map((text) => encodeURIComponent(text.replace(/[\ud800-\udfff]/g, ''))),
  fc.constantFrom('%', '%zz', '%ff', '..', '.', '', '%2F', '__proto__', 'constructor', 'a'.repeat(2000))
)
const path = fc.oneof(
  fc.constantFrom(
    '/health',
    '/metrics',
    '/openapi.json',
    '/api',
    '/api/keys',
    '/api/ws',
    '/api/lab',
    '/api/lab/stream'
  ),
  fc.constantFrom('info', 'successors', 'predecessor', 'fingers', 'ping').map((what) => `/api/node/${what}`),
  word.map((key) => `/api/keys/${key}`),
  word.map((key) => `/api/lookup/${key}`),
  fc.constantFrom(...COMMANDS).map((command) => `/api/lab/${command}`),
  word.map((command) => `/api/lab/${command}`),
  fc.array(word, { maxLength: 4 }).map((parts) => `/api/${parts.join('/')}`)
)
const query = fc.oneof(
  fc.constant(''),
  fc.tuple(fc.constantFrom('node', 'message', 'access_token', 'x'), word).map(([name, value]) => `?${name}=${value}`)
)
const body = fc.oneof(
  fc.constant(''),
  fc.json().map(String),
  fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes)),
  fc
    .record(
      {
        key: fc.oneof(fc.string(), fc.integer(), fc.constant(null)),
        value: fc.oneof(fc.base64String(), fc.string(), fc.constant(null), fc.object()),
        ttl_seconds: fc.oneof(fc.integer(), fc.double(), fc.string()),
        ttlSeconds: fc.maxSafeInteger(),
        colour: fc.anything()
      },
      { requiredKeys: [] }
    )
    .map((value) => JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one)))
)
const headers = fc.record(
  {
    authorization: fc.constantFrom(BEARER.authorization, 'Bearer ', 'Bearer wrong', 'Basic x', ''),
    'x-auth-token': fc.constantFrom('wrong', ''),
    origin: fc.constantFrom('http://pages.example', 'http://torus.example', 'http://evil.example', 'null'),
    'content-type': fc.constantFrom('application/json', 'text/plain', 'multipart/form-data')
  },
  { requiredKeys: [] }
)
const mostlyAllowed = fc.oneof({ weight: 3, arbitrary: fc.constant(BEARER as Record<string, string>) }, headers)
const method = fc.constantFrom('GET', 'POST', 'DELETE', 'PUT', 'PATCH', 'HEAD', 'OPTIONS')

function send(how: string, where: string, more: Record<string, string>, what: string | Buffer) {
  // Without a length, the body of a GET would be parsed as another request.
  const framed = { ...more, 'content-length': Buffer.byteLength(what) }
  return new Promise<{ status: number; text: string }>((resolve, reject) => {
    const call = request(
      { agent, host: '127.0.0.1', port: api.port, method: how, path: where, headers: framed },
      (answer) => {
        let text = ''
        answer.on('data', (chunk) => (text += String(chunk)))
        // A stream has no end.
        if (answer.headers['content-type']?.startsWith('text/event-stream') === true) call.destroy()
        answer.on('close', () => resolve({ status: answer.statusCode ?? 0, text }))
      }
    )
    call.on('error', reject)
    call.end(what)
  })
}

it('a random request gets a known status, and a well-formed error body if it fails', async () => {
  await fc.assert(
    fc.property(method, path, query, mostlyAllowed, body, async (how, where, search, more, what) => {
      lab.requests.length = 0
      const { status, text } = await send(how, where + search, more as Record<string, string>, what)
      expect(STATUSES).toContain(status)
      // Every request that reached the fake lab must be a valid command of the contract.
      for (const { command, request: accepted } of lab.requests) expect(parseRequest(command, accepted).ok).toBe(true)
      if (status < 300 || how === 'HEAD') return
      expect(errorBody.safeParse(JSON.parse(text)).error).toBeUndefined()
      if ([400, 401, 403, 501].includes(status) && how !== 'POST') expect(lab.requests).toEqual([])
      if (status === 401 || status === 403) expect(lab.requests).toEqual([])
    }),
    { numRuns: RUNS, seed: 20261127 }
  )
  expect((await httpRequest(api.port, 'GET', '/health')).status).toBe(200)
})

it('survives bytes that are not HTTP, and truncated requests', async () => {
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.uint8Array({ minLength: 1, maxLength: 200 }).map((bytes) => Buffer.from(bytes)),
        fc.constantFrom(
          `POST /api/keys HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 100\r\n\r\n{"key":`,
          `GET /api/ws HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n`,
          `POST /api/keys HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n`,
          `GET /api/lab/stream HTTP/1.1\r\n\r\n`
        )
      ),
      async (bytes) => {
        await new Promise<void>((resolve) => {
          const socket = connect(api.port, '127.0.0.1', () => socket.write(bytes, () => socket.end()))
          socket.on('error', () => undefined)
          socket.on('close', () => resolve())
          socket.resume()
        })
      }
    ),
    { numRuns: 100, seed: 20261127 }
  )
  expect((await httpRequest(api.port, 'GET', '/health')).status).toBe(200)
})
