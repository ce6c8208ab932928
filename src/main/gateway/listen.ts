/** Creates and binds the gateway's HTTP servers, all with the same limits. */
import { type RequestListener, STATUS_CODES, type Server, createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import {
  HALF_MESSAGE_TIMEOUT_MS,
  MAX_GATEWAY_CONNECTIONS,
  MAX_HEADER_BYTES,
  READ_TIMEOUT_MS,
  REQUEST_TIMEOUT_MS
} from '../../shared/ring/limits'

/** A server that disconnects clients that stall while sending or reading, and rejects malformed HTTP. */
export function boundedServer(listener?: RequestListener, maxHeaderSize = MAX_HEADER_BYTES): Server {
  const limits = {
    // Browsers send all cookies of this host, whichever port set them, so allow as many as they store.
    maxHeaderSize,
    headersTimeout: HALF_MESSAGE_TIMEOUT_MS,
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: HALF_MESSAGE_TIMEOUT_MS / 2
  }
  const server = createServer(limits, listener)
  server.maxConnections = MAX_GATEWAY_CONNECTIONS
  // The idle timeout. WebSockets are exempt and have their own timers.
  server.setTimeout(READ_TIMEOUT_MS)
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
    socket.on('error', () => socket.destroy())
    if (error.code === 'ECONNRESET' || !socket.writable) return void socket.destroy()
    const status = error.code === 'HPE_HEADER_OVERFLOW' ? 431 : error.code === 'ERR_HTTP_REQUEST_TIMEOUT' ? 408 : 400
    refuseSocket(socket, status, { error: { status, message: `request is malformed: ${error.code ?? error.message}` } })
  })
  return server
}

/** Writes a JSON response directly to a socket that has no ServerResponse, and closes it. */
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

/** The default handler for internal errors. */
export function complain(fault: string): void {
  process.stderr.write(`torus-lab: ${fault}\n`)
}

/** Binds a server and resolves with its port. Rejects with a message that names the port or address. */
export function listen(server: Server, port: number, host = '127.0.0.1'): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(new Error(listenError(error, port, host))))
    server.listen(port, host, () => resolve((server.address() as AddressInfo).port))
  })
}

function listenError({ code, message }: NodeJS.ErrnoException, port: number, host: string): string {
  if (code === 'EADDRINUSE') return `port in use: ${port}`
  if (code === 'EADDRNOTAVAIL') return `address not of this machine: ${host}`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return `name not known: ${host}`
  return `port not available: ${port}: ${message}`
}
