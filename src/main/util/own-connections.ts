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

let table: Uint16Array | undefined

/**
 * For each port of a client, the ports that it has connected to. Threads share the table if their parent calls this
 * before it starts them.
 */
export function ownConnections(): Uint16Array {
  if (table !== undefined) return table
  const inherited = getEnvironmentData(KEY) as Uint16Array | undefined
  table = inherited ?? new Uint16Array(new SharedArrayBuffer(PORTS * SLOTS * Uint16Array.BYTES_PER_ELEMENT))
  setEnvironmentData(KEY, table)
  // grpc-js hides its sockets. This listener is the first, so the entry exists before the client sends a byte.
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { socket: Socket }
    socket.once('connect', () => {
      if (!isOnLoopback(socket)) return
      const { localPort = 0, remotePort = 0 } = socket
      if (replace(localPort, 0, remotePort)) socket.once('close', () => replace(localPort, remotePort, 0))
    })
  })
  return table
}

/** Whether this process opened an accepted connection. Ask once, after its first bytes have arrived. */
export function isOwnConnection(socket: Socket): boolean {
  // Taking the entry out keeps it from vouching for a later connection between the same ports.
  return isOnLoopback(socket) && replace(socket.remotePort ?? 0, socket.localPort ?? 0, 0)
}

const isOnLoopback = (socket: Socket): boolean => socket.remoteAddress === LOOPBACK && socket.localAddress === LOOPBACK

function replace(clientPort: number, before: number, after: number): boolean {
  for (let slot = clientPort * SLOTS; slot < (clientPort + 1) * SLOTS; slot++)
    if (Atomics.compareExchange(ownConnections(), slot, before, after) === before) return true
  return false
}
