/**
 * Interrupts a call at any stage, in any way, on a server in any state. The direct path (direct-calls.ts) and grpc-js
 * must behave alike, and the server must survive. `FUZZ_SEED` chooses other cases, and `FUZZ_CALLS` more of them.
 */
import { once } from 'node:events'
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2'
import { connect as connectTcp, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { setImmediate as nextTick } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import * as fc from 'fast-check'
import { beforeAll, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_VALUES_PER_CONNECTION } from '../../../shared/ring/limits'
import type { Handler } from '../../chord/ports'
import { issue, newAuthority } from '../security/authority'
import { Credentials } from '../security/credentials'
import { RingTls, SERVER_NAME, type TlsMaterial } from '../security/ring-tls'
import { testNode } from '../test/test-nodes'
import { encode } from '../wire/codec'
import { METHODS } from '../wire/messages'
import { status } from '../wire/status'

const RUNS = Number(process.env['FUZZ_CALLS'] ?? 80)
const ID = '4f'.repeat(20)
const OWNER = { owner: { id: ID, address: '127.0.0.1:1' }, path: [], version: '' }
/** Larger than a flow-control window, so that the reply is still being sent when the call is interrupted. */
const REPLY = { ...OWNER, found: true, existed: true, value: Buffer.alloc(200_000), expiresAtMs: 0 }
const KEY = { key: 'k', consistency: 'quorum' } as const
const REQUESTS = {
  put: encode(SPACE_160, METHODS.put.request, { ...KEY, value: Buffer.of(7), ttlMs: 0 }),
  get: encode(SPACE_160, METHODS.get.request, KEY),
  delete: encode(SPACE_160, METHODS.delete.request, KEY)
}

const cases = fc.record({
  method: fc.constantFrom(...(['put', 'get', 'delete'] as const)),
  hasTls: fc.boolean(),
  /** `unaccepted`: the server hung before the connection was opened. */
  server: fc.constantFrom(...(['running', 'hung', 'unaccepted', 'closing'] as const)),
  /** How far the call gets. */
  stage: fc.constantFrom(...(['headers', 'half prefix', 'half message', 'message', 'handling', 'replying'] as const)),
  interruption: fc.constantFrom(...(['cancel', 'reset', 'half-close', 'disconnect', 'reset connection'] as const)),
  /** Whether the server reads the call and its interruption at once. */
  isCoalesced: fc.boolean()
})
type Case = typeof cases extends fc.Arbitrary<infer T> ? T : never

let material: TlsMaterial
beforeAll(async () => {
  const authority = await newAuthority()
  const pair = await issue(authority, { role: 'peer', address: null }, 3_600_000)
  material = { authority: authority.certificate, ...pair, revoked: new Set() }
})

/** An HTTP/2 connection whose bytes the test can hold back, and then send in one piece. */
class Caller {
  readonly session: ClientHttp2Session
  readonly tcp: Socket
  readonly socket: Socket
  #held: Buffer[] | null = null

  constructor(port: number, hasTls: boolean) {
    const { authority: ca, certificate: cert, key } = material
    const tls = { ca, cert, key, servername: SERVER_NAME, ALPNProtocols: ['h2'], checkServerIdentity: () => undefined }
    this.tcp = connectTcp({ port, host: '127.0.0.1', noDelay: true }).on('error', () => undefined)
    this.socket = hasTls ? connectTls({ socket: this.tcp, ...tls }).on('error', () => undefined) : this.tcp
    const relay = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _, done) => {
        if (this.#held === null) this.socket.write(chunk)
        else this.#held.push(chunk)
        done()
      }
    })
    this.socket.on('data', (chunk) => relay.push(chunk)).on('close', () => relay.destroy())
    this.session = connect('http://127.0.0.1', { createConnection: () => relay }).on('error', () => undefined)
  }

  /** The direct path leaves a call to grpc-js if it may be compressed. */
  open(method: Case['method'], isDirect: boolean): ClientHttp2Stream {
    const headers = { ':method': 'POST', ':path': METHODS[method].path, 'content-type': 'application/grpc' }
    return this.session
      .request({ ...headers, 'grpc-encoding': isDirect ? 'identity' : 'gzip' })
      .on('error', () => undefined)
  }

  hold(): void {
    this.#held ??= []
  }

  async release(): Promise<void> {
    await written()
    const bytes = Buffer.concat(this.#held ?? [])
    this.#held = null
    await new Promise((resolve) => this.socket.write(bytes, resolve))
  }

  /** Resolves when the server has read everything that was sent. */
  async roundTrip(): Promise<void> {
    await written()
    await new Promise((resolve) => this.session.ping(resolve))
  }
}

/** Node's client takes a few ticks to turn a write into frames, but does no I/O for that. */
async function written(): Promise<void> {
  for (let tick = 0; tick < 6; tick++) await nextTick()
}

function framed(method: Case['method']): Buffer {
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(REQUESTS[method].length, 1)
  return Buffer.concat([prefix, REQUESTS[method]])
}

/** The gRPC status of a call; null if it ends without one. */
function statusOf(stream: ClientHttp2Stream): Promise<number | null> {
  return new Promise((resolve) => {
    stream.on('response', (headers) => 'grpc-status' in headers && resolve(Number(headers['grpc-status'])))
    stream.on('trailers', (trailers) => resolve(Number(trailers['grpc-status'])))
    stream.on('close', () => resolve(null))
  })
}

function send(stream: ClientHttp2Stream, { method, stage }: Case): void {
  const request = framed(method)
  if (stage === 'half prefix') stream.write(request.subarray(0, 3))
  else if (stage === 'half message') stream.write(request.subarray(0, 7))
  else if (stage === 'message') stream.write(request)
  else if (stage !== 'headers') stream.end(request)
}

/** Plays a case on one path, and returns what the handler and the caller saw. */
async function play(one: Case, isDirect: boolean) {
  const { method, hasTls, server: state, stage, interruption } = one
  const mayReply = Promise.withResolvers<void>()
  let handled = 0
  const handle = (() => {
    handled++
    return mayReply.promise.then(() => REPLY)
  }) as Handler['handle']
  const handler = { handle }
  const errors: unknown[] = []
  const credentials = hasTls ? Credentials.ofRing(null, async () => new RingTls(material)) : undefined
  const node = await testNode(ID, handler, { credentials, onError: (cause) => errors.push(cause) })
  const { server } = node
  server.hung = state === 'unaccepted'
  const callers = [new Caller(server.port, hasTls)]
  const caller = callers[0]!
  // The server reads the first bytes by another route, so both paths must get the preface with the call, or before it.
  if (state === 'unaccepted' && one.isCoalesced) caller.hold()
  try {
    await once(caller.socket, hasTls ? 'secureConnect' : 'connect')
    await (state === 'unaccepted' ? written() : caller.roundTrip())
    if (state === 'hung') server.hung = true
    const isCoalesced = one.isCoalesced || state === 'unaccepted'
    if (isCoalesced) caller.hold()
    if (stage === 'replying') mayReply.resolve()
    const stream = caller.open(method, isDirect)
    const ended = statusOf(stream)
    send(stream, one)
    await (isCoalesced ? written() : caller.roundTrip())
    const closing = state === 'closing' && !isCoalesced ? server.close(60_000) : null

    if (interruption === 'cancel') stream.close(constants.NGHTTP2_CANCEL)
    else if (interruption === 'reset') stream.destroy(new Error('the caller failed'))
    else if (interruption === 'half-close') stream.end()
    await caller.release()
    const isConnected = interruption !== 'disconnect' && interruption !== 'reset connection'
    if (interruption === 'disconnect') caller.socket.end()
    else if (interruption === 'reset connection') caller.tcp.resetAndDestroy()
    // Whether a hung server would have read the call before or after it resumes is a race.
    if (state === 'hung' && isConnected) await caller.roundTrip()
    server.hung = false
    if (state !== 'closing' && isConnected) await caller.roundTrip()
    mayReply.resolve()
    stream.resume()
    const isAnswerDue = interruption === 'half-close' && state !== 'hung'
    const code = isAnswerDue ? await ended : null
    const outcome = { code, handled: isConnected && (isAnswerDue || state !== 'closing') ? handled : null }

    if (state === 'closing') {
      // An interrupted call must not hold up the shutdown.
      if (isConnected) caller.session.close()
      await (closing ?? server.close(60_000))
    } else {
      if (!isConnected) callers.push(new Caller(server.port, hasTls))
      await expectServing(callers.at(-1)!, isDirect, handler)
    }
    expect(errors).toEqual([])
    return outcome
  } finally {
    node.crash()
    for (const { session, tcp } of callers) {
      session.destroy()
      tcp.destroy()
    }
  }
}

/** Fills every slot that a connection has for large replies, which is impossible if one has leaked. */
async function expectServing(caller: Caller, isDirect: boolean, handler: Handler): Promise<void> {
  const allArrived = Promise.withResolvers<void>()
  let arrived = 0
  handler.handle = (() => {
    if (++arrived === MAX_VALUES_PER_CONNECTION) allArrived.resolve()
    return allArrived.promise.then(() => ({ ...REPLY, value: Buffer.alloc(0) }))
  }) as Handler['handle']
  const gets = Array.from({ length: MAX_VALUES_PER_CONNECTION }, () =>
    statusOf(caller.open('get', isDirect).end(framed('get')).resume())
  )
  expect(new Set(await Promise.all(gets))).toEqual(new Set([status.OK]))
}

test('both paths survive an interrupted call and treat it alike', { timeout: 180_000 + RUNS * 500 }, async () => {
  const alike = fc.property(cases, async (one) => {
    expect(await play(one, true)).toEqual(await play(one, false))
  })
  await fc.assert(alike, { numRuns: RUNS, endOnFailure: true, plugins: [fc.timeout(30_000)] })
})
