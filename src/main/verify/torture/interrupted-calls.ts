/** A gRPC client that gives up: it cancels its calls, leaves them half sent, or drops its connection. */
import { connect, constants } from 'node:http2'
import { connect as connectTcp } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Random } from '../../chord/ports'
import { encode } from '../../rpc/wire/codec'
import { METHODS } from '../../rpc/wire/messages'

const CALLS_PER_CONNECTION = 4
/** How many keys the calls use. Their writes may or may not take effect, so no other client reads these keys. */
const KEYS = 16
/** The longest time between a request and its interruption, ms. */
const GIVE_UP_MS = 20
/** How long a connection stays open afterwards, so that the resets reach the node, ms. */
const LINGER_MS = 30

/** Opens a connection to a node without TLS, and interrupts every call on it. Resolves to the number of calls. */
export async function interruptCalls(port: number, random: Random): Promise<number> {
  const below = (limit: number): number => Math.floor(random.next() * limit)
  const socket = connectTcp(port, '127.0.0.1')
  const session = connect(`http://127.0.0.1:${port}`, { createConnection: () => socket })
  // The node may have been killed.
  session.on('error', () => undefined)
  const call = async (): Promise<void> => {
    const [path, request] = requestOf(below)
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' }
    const stream = session.request(headers).on('error', () => undefined)
    if (below(2) === 0) stream.end(request)
    else stream.write(request.subarray(0, below(request.length + 1)))
    await pause(below(GIVE_UP_MS))
    const how = below(3)
    if (how === 0) stream.close(constants.NGHTTP2_CANCEL)
    else if (how === 1) stream.destroy(new Error('the caller gave up'))
    // Otherwise the call ends with the connection.
  }
  await Promise.all(Array.from({ length: CALLS_PER_CONNECTION }, call))
  await pause(below(LINGER_MS))
  if (below(2) === 0) session.destroy()
  else socket.destroy()
  return CALLS_PER_CONNECTION
}

/** The path and the framed message of a random client call. */
function requestOf(below: (limit: number) => number): [path: string, request: Buffer] {
  const at = { key: `interrupted:${below(KEYS)}`, consistency: 'quorum' } as const
  const calls: [string, Buffer][] = [
    [METHODS.put.path, encode(SPACE_160, METHODS.put.request, { ...at, value: Buffer.of(below(256)), ttlMs: 0 })],
    [METHODS.get.path, encode(SPACE_160, METHODS.get.request, at)],
    [METHODS.delete.path, encode(SPACE_160, METHODS.delete.request, at)],
    [METHODS.lookup.path, encode(SPACE_160, METHODS.lookup.request, { id: '0'.repeat(40) })]
  ]
  const [path, message] = calls[below(calls.length)] as [string, Buffer]
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(message.length, 1)
  return [path, Buffer.concat([prefix, message])]
}
