/** Keeps the system from assigning a down node's port to another program, so that the node can restart on it. */
import { connect } from 'node:net'

/**
 * Binds `port` on 127.0.0.1 without listening, so connections are still refused. Node.js has no bare `bind`; a socket
 * that connects to itself has the same effect. Where the system does not allow that, the port stays free. Returns a
 * function that releases the port.
 */
export function reservePort(port: number): () => void {
  const host = '127.0.0.1'
  const socket = connect({ host, port, localAddress: host, localPort: port })
  socket.on('error', () => undefined).unref()
  return () => void socket.destroy()
}
