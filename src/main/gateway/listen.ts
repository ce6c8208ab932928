/** HTTP servers of this room: bounded all alike, and deaf to what is no HTTP. */
import { type RequestListener, STATUS_CODES, type Server, createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import {
  HALF_MESSAGE_TIMEOUT_MS,
  MAX_GATEWAY_CONNECTIONS,
  MAX_HEADER_BYTES,
  READ_TIMEOUT_MS,
  REQUEST_TIMEOUT_MS
} from '../../shared/limits'

/** A server that lets go of who keeps a request half open or leaves an answer unread, and answers 400 to what is no HTTP. */
export function boundedServer(listener?: RequestListener): Server {
  const limits = {
    // All cookies of this host come along, whichever port set them: as many as a browser keeps, and ours among them.
    maxHeaderSize: MAX_HEADER_BYTES,
    headersTimeout: HALF_MESSAGE_TIMEOUT_MS,
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: HALF_MESSAGE_TIMEOUT_MS / 2
  }
  const server = createServer(limits, listener)
  server.maxConnections = MAX_GATEWAY_CONNECTIONS
  // Nothing went either way for so long. WebSockets are taken out, and have timers of their own.
  server.setTimeout(READ_TIMEOUT_MS)
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
    socket.on('error', () => socket.destroy())
    if (error.code === 'ECONNRESET' || !socket.writable) return void socket.destroy()
    const status = error.code === 'HPE_HEADER_OVERFLOW' ? 431 : error.code === 'ERR_HTTP_REQUEST_TIMEOUT' ? 408 : 400
    refuseSocket(socket, status, { error: { status, message: `request is malformed: ${error.code ?? error.message}` } })
  })
  return server
}

/** Answers with JSON over a socket that no response stands for, and ends it. */
export function refuseSocket(socket: Duplex, status: number, body: object, headers: Record<string, string> = {}): void {
  const text = `${JSON.stringify(body)}\n`
  const all = {
    'content-type': 'application/json',
    ...headers,
    connection: 'close',
    'content-length': Buffer.byteLength(text)
  }
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`)
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Refused'}\r\n${lines.join('')}\r\n${text}`)
}

/** Where failures go that nobody else is told of. */
export function complain(fault: string): void {
  process.stderr.write(`torus-lab: ${fault}\n`)
}

/** Binds a server and resolves with its port. Rejects with a sentence that names the port or the address. */
export function listen(server: Server, port: number, host = '127.0.0.1'): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(new Error(sentence(error, port, host))))
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port))
  })
}

function sentence({ code, message }: NodeJS.ErrnoException, port: number, host: string): string {
  if (code === 'EADDRINUSE') return `port in use: ${port}`
  if (code === 'EADDRNOTAVAIL') return `address not of this machine: ${host}`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return `name not known: ${host}`
  return `port not available: ${port}: ${message}`
}
