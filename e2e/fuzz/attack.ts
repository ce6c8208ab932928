/** Sends seeded hostile input to node ports and to the browser gateway. */
import { connect } from 'node:net'
import { Client, credentials } from '@grpc/grpc-js'
import * as fc from 'fast-check'
import { type Id, SPACE_160 } from '../../src/shared/ring/ids'
import type { NodeRef } from '../../src/shared/model/types'
import { mulberry32 } from '../../src/shared/util/random'
import type { Method } from '../../src/main/chord/messages'
import { arbitraryMessages } from '../../src/main/rpc/test/arbitrary-messages'
import { goAwayAmidCalls, GOAWAY_CODES } from '../../src/main/rpc/test/goaway'
import { encode } from '../../src/main/rpc/wire/codec'
import { FrameWriter } from '../../src/main/rpc/wire/frames'
import { METHODS } from '../../src/main/rpc/wire/messages'
import { asIs, LINK_PATH } from '../../src/main/rpc/wire/protos'
import { idWidth } from '../../src/main/rpc/wire/protobuf'
import { interruptCalls } from '../../src/main/verify/torture/interrupted-calls'
import { type Chance, below, mutate, oneOf, rubbish } from './mutate'
import type { MethodSpec } from '../../src/main/rpc/wire/method-spec'

export interface Target {
  /** The live nodes. */
  nodes: readonly NodeRef[]
  /** Ids of keys that are stored. */
  keyIds: readonly Id[]
  /** Ports that speak HTTP. */
  httpPorts: readonly number[]
}

const NAMES = Object.keys(METHODS) as Method[]
/** Samples per method, generated once per seed because fast-check is slower than the code under test. */
const SAMPLES = 60
const AT_ONCE = 128
/** The timeout of an unanswered call or connection, in ms. */
const TIMEOUT_MS = 500
/** One in this many attempts sends raw bytes. */
const RAW_SHARE = 20
/** One in this many attempts interrupts well-formed calls. */
const INTERRUPTED_SHARE = 40
/** One in this many attempts ends its connection with a GOAWAY frame. */
const GOAWAY_SHARE = 30
/** One in this many attempts uses a link. */
const LINK_SHARE = 8

/** Makes `messages` attempts; resolves with how many each method got. */
export async function attack(target: Target, seed: number, messages: number): Promise<Map<string, number>> {
  const chance = mulberry32(seed)
  const samples = await samplesOf(seed)
  const clients = target.nodes.map(({ address }) => new Client(address, credentials.createInsecure()))
  const counts = new Map<string, number>()
  const count = (what: string): void => void counts.set(what, (counts.get(what) ?? 0) + 1)
  let left = messages
  const worker = async (): Promise<void> => {
    while (left-- > 0) {
      const raw = below(chance, RAW_SHARE) === 0
      if (raw) {
        count('raw bytes')
        await sendRaw(chance, target)
        continue
      }
      if (below(chance, INTERRUPTED_SHARE) === 0) {
        count('interrupted calls')
        await interruptCalls(portOf(oneOf(chance, target.nodes)), { next: chance })
        continue
      }
      if (below(chance, GOAWAY_SHARE) === 0) {
        count('GOAWAY')
        await goAwayAmidCalls(portOf(oneOf(chance, target.nodes)), oneOf(chance, GOAWAY_CODES))
        continue
      }
      const name = oneOf(chance, NAMES)
      const spec = METHODS[name] as unknown as MethodSpec
      const request = withKnown(chance, oneOf(chance, samples.get(name) ?? []), target)
      const message = mutate(chance, encode(SPACE_160, spec.request, request as never))
      const client = oneOf(chance, clients)
      if (below(chance, LINK_SHARE) === 0) {
        count('Link')
        await sendOverLink(chance, client, spec, request, target.nodes)
      } else {
        count(name)
        await sendUnary(client, spec.path, message)
      }
    }
  }
  try {
    await Promise.all(Array.from({ length: AT_ONCE }, worker))
  } finally {
    for (const client of clients) client.close()
  }
  return counts
}

const portOf = ({ address }: NodeRef): number => Number(address.split(':')[1])

async function samplesOf(seed: number): Promise<Map<Method, unknown[]>> {
  const samples = new Map<Method, unknown[]>()
  for (const name of NAMES)
    samples.set(
      name,
      await fc.sample(arbitraryMessages[name].request as fc.Arbitrary<unknown>, { seed, numRuns: SAMPLES })
    )
  return samples
}

/** Replaces some generated values with live nodes and the ids of stored keys. */
function withKnown(chance: Chance, value: unknown, target: Target): unknown {
  if (Array.isArray(value)) return value.map((one) => withKnown(chance, one, target))
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return value
  const entries = Object.entries(value).map(([name, one]) => [name, withKnown(chance, one, target)])
  const copy = Object.fromEntries(entries) as Record<string, unknown>
  if ('address' in copy && chance() < 0.5) Object.assign(copy, oneOf(chance, target.nodes))
  for (const name of ['id', 'end', 'keyId'])
    if (name in copy && !('address' in copy) && chance() < 0.5)
      copy[name] = chance() < 0.5 ? oneOf(chance, target.nodes).id : oneOf(chance, target.keyIds)
  return copy
}

function sendUnary(client: Client, path: string, message: Buffer): Promise<void> {
  return new Promise((resolve) => {
    client.makeUnaryRequest(path, asIs, asIs, message, { deadline: Date.now() + TIMEOUT_MS }, () => resolve())
  })
}

function sendOverLink(
  chance: Chance,
  client: Client,
  spec: MethodSpec,
  request: unknown,
  nodes: readonly NodeRef[]
): Promise<void> {
  const frames = new FrameWriter(idWidth(SPACE_160))
  frames.hello(oneOf(chance, nodes), oneOf(chance, nodes).id, { nonce: 'guessed' })
  frames.request(1 + below(chance, 5), spec, 1000, request as never)
  if (chance() < 0.3) frames.reply(below(chance, 5), spec.request, request as never)
  if (chance() < 0.3) frames.error(below(chance, 5), below(chance, 20), 'no')
  if (chance() < 0.3) frames.goodbye()
  const message = frames.take()
  return new Promise((resolve) => {
    const call = client.makeBidiStreamRequest(LINK_PATH, asIs, asIs, { deadline: Date.now() + TIMEOUT_MS })
    call.on('data', () => call.cancel())
    call.on('error', () => undefined)
    call.on('status', () => resolve())
    call.write(mutate(chance, message))
    if (chance() < 0.5) call.end()
    else setTimeout(() => call.cancel(), 20)
  })
}

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const SETTINGS = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0])
const TARGETS = [
  '/',
  '//[',
  'http://[',
  '//:99999999/',
  '//%',
  '/door',
  '/session',
  '/?token=x',
  '*',
  '/api/keys',
  '/%ff',
  '/../..'
]

/** Writes raw bytes to a socket: intact, truncated or corrupted. */
function sendRaw(chance: Chance, { nodes, httpPorts }: Target): Promise<void> {
  const toHttp = chance() < 0.5
  const port = toHttp ? oneOf(chance, httpPorts) : portOf(oneOf(chance, nodes))
  const bytes = toHttp ? httpBytes(chance, port) : Buffer.concat([PREFACE, SETTINGS, frame(chance), frame(chance)])
  const sent = chance() < 0.3 ? mutate(chance, bytes) : chance() < 0.2 ? rubbish(chance, 2000) : bytes
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      if (chance() < 0.5) socket.end(sent)
      else socket.write(sent)
    })
    const timer = setTimeout(() => socket.destroy(), 20 + below(chance, 50))
    socket.on('data', () => undefined)
    socket.on('error', () => undefined)
    socket.on('close', () => {
      clearTimeout(timer)
      resolve()
    })
  })
}

/** An HTTP/2 frame of a random type, usually with the correct length. */
function frame(chance: Chance): Buffer {
  const body = rubbish(chance, 100)
  const head = Buffer.alloc(9)
  head.writeUIntBE(chance() < 0.2 ? below(chance, 2 ** 24) : body.length, 0, 3)
  head[3] = below(chance, 12)
  head[4] = below(chance, 256)
  head.writeUInt32BE(below(chance, 6), 5)
  return Buffer.concat([head, body])
}

function httpBytes(chance: Chance, port: number): Buffer {
  const host = `127.0.0.1:${port}`
  const lines = [
    `${oneOf(chance, ['GET', 'POST', 'PUT', 'HEAD', 'CONNECT', 'OPTIONS', 'X'])} ${oneOf(chance, TARGETS)} HTTP/1.1`,
    `Host: ${host}`,
    ...(chance() < 0.2 ? ['Host: evil.example'] : []),
    ...(chance() < 0.7 ? [`Origin: http://${host}`] : []),
    ...(chance() < 0.5 ? ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Version: 13'] : []),
    ...(chance() < 0.5
      ? ['Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', 'Sec-WebSocket-Protocol: torus-lab, secret.x']
      : []),
    ...(chance() < 0.3 ? [`Cookie: torus_lab_${port}=x; torus_lab_${port}=y`] : []),
    ...(chance() < 0.3 ? [`Content-Length: ${oneOf(chance, ['0', '10', '99999999999', '-1', 'x'])}`] : []),
    '',
    chance() < 0.3 ? String(rubbish(chance, 200)) : ''
  ]
  return Buffer.from(lines.join('\r\n'), 'latin1')
}
