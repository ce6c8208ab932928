/**
 * Recognizes the connections that this process opens to itself, from any thread. A ring opens thousands as it starts,
 * and the system's tables (socket-accounts.ts) take too long to read for each.
 */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

const KEY = 'own-connections'
const LOOPBACK = '127.0.0.1'
const PORTS = 65_536
/** Connections to different servers may share their own port. One that finds no free slot is merely not recognized. */
const SLOTS = 4
/** Added to an entry whose client has given up before its busy server looked at the connection. */
const CLOSED = PORTS
const KEEP_CLOSED_MS = 30_000

let table: Uint32Array | undefined

/**
 * For each port of a client, the ports that it has connected to. Threads share the table if their parent calls this
 * before it starts them.
 */
export function ownConnections(): Uint32Array {
  if (table !== undefined) return table
  const inherited = getEnvironmentData(KEY) as Uint32Array | undefined
  table = inherited ?? new Uint32Array(new SharedArrayBuffer(PORTS * SLOTS * Uint32Array.BYTES_PER_ELEMENT))
  setEnvironmentData(KEY, table)
  // grpc-js hides its sockets. This listener is the first, so the entry exists before the client sends a byte.
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { socket: Socket }
    socket.once('connect', () => {
      if (!isOnLoopback(socket)) return
      const { localPort = 0, remotePort = 0 } = socket
      if (replace(localPort, 0, remotePort)) socket.once('close', () => markClosed(localPort, remotePort))
    })
  })
  return table
}

/**
 * The state of our end of an accepted connection, or null if another process opened it. Ask once, after its first bytes
 * or its end have arrived.
 */
export function ownClientOf(socket: Socket): 'open' | 'closed' | null {
  if (!isOnLoopback(socket)) return null
  const { remotePort: clientPort = 0, localPort: serverPort = 0 } = socket
  // Taking the entry out keeps it from applying to a later connection between the same ports.
  if (replace(clientPort, serverPort, 0)) return 'open'
  return replace(clientPort, serverPort + CLOSED, 0) ? 'closed' : null
}

/** Another account may now use the same ports, so the entry must no longer admit anyone. */
function markClosed(clientPort: number, serverPort: number): void {
  if (!replace(clientPort, serverPort, serverPort + CLOSED)) return
  setTimeout(() => replace(clientPort, serverPort + CLOSED, 0), KEEP_CLOSED_MS).unref()
}

const isOnLoopback = (socket: Socket): boolean => socket.remoteAddress === LOOPBACK && socket.localAddress === LOOPBACK

function replace(clientPort: number, before: number, after: number): boolean {
  for (let slot = clientPort * SLOTS; slot < (clientPort + 1) * SLOTS; slot++)
    if (Atomics.compareExchange(ownConnections(), slot, before, after) === before) return true
  return false
}
