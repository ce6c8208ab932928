/** A caller that ends its connection with a GOAWAY frame while the node has replies to send. */
import { connect } from 'node:net'
import { SPACE_160 } from '../../../shared/ring/ids'
import { encode } from '../wire/codec'
import { METHODS } from '../wire/messages'

/** The error codes of HTTP/2, and one that it does not define. */
export const GOAWAY_CODES: readonly number[] = Array.from({ length: 15 }, (_, code) => code)

const FRAME = { data: 0, headers: 1, settings: 4, goaway: 7, unknown: 99 } as const
const END_STREAM = 1
const END_HEADERS = 4
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
/** Ignored frames that fill one read of 64 KiB. Node then reads again at once, before it has sent all earlier replies. */
const PADDING = Array.from({ length: 4 }, () => frame(FRAME.unknown, 0, 0, Buffer.alloc(16_384)))
const CALLS = 12
/** One method that grpc-js serves, and one that bypasses it. Neither changes the ring. */
const REQUESTS = [
  { path: METHODS.ping.path, request: Buffer.alloc(0) },
  { path: METHODS.get.path, request: encode(SPACE_160, METHODS.get.request, { key: 'goaway', consistency: 'one' }) }
]

/** Sends calls and a GOAWAY with `code` to a node without TLS. Resolves when the connection has closed. */
export function goAwayAmidCalls(port: number, code: number): Promise<void> {
  const calls = Array.from({ length: CALLS }, (_, i) => call(2 * i + 1, REQUESTS[i % REQUESTS.length]!))
  const reason = Buffer.alloc(8)
  reason.writeUInt32BE(code, 4)
  const frames = calls.toSpliced(CALLS / 2, 0, ...PADDING).concat(frame(FRAME.goaway, 0, 0, reason))
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.write(Buffer.concat([PREFACE, frame(FRAME.settings, 0, 0, Buffer.alloc(0))]))
    socket.once('data', () => socket.end(Buffer.concat(frames)))
    socket.on('error', () => undefined).on('close', () => resolve())
  })
}

function call(stream: number, { path, request }: { path: string; request: Buffer }): Buffer {
  const headers = {
    ':method': 'POST',
    ':scheme': 'http',
    ':authority': 'node',
    ':path': path,
    'content-type': 'application/grpc'
  }
  // HPACK's literal form, for texts of less than 127 bytes.
  const literals = Object.entries(headers).flatMap(([name, value]) => [
    Buffer.of(0, name.length, ...Buffer.from(name)),
    Buffer.of(value.length, ...Buffer.from(value))
  ])
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(request.length, 1)
  return Buffer.concat([
    frame(FRAME.headers, END_HEADERS, stream, Buffer.concat(literals)),
    frame(FRAME.data, END_STREAM, stream, Buffer.concat([prefix, request]))
  ])
}

function frame(type: number, flags: number, stream: number, body: Buffer): Buffer {
  const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0)
  head.writeUIntBE(body.length, 0, 3)
  head.writeUInt32BE(stream, 5)
  return Buffer.concat([head, body])
}
