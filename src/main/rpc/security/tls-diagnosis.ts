/** Diagnoses a failed TLS connection on the client side: a node reports the reason only to its own operator. */
import { connect } from 'node:tls'
import { parseAddress } from './address'
import { namedBy, type RingTls, SERVER_NAME } from './ring-tls'

/**
 * Attempts a handshake with the node at `address`, presenting `tls`. Resolves with a message if TLS is the problem, and
 * with null if it is not or if the listener is not a node.
 */
export function secureRefusal(address: string, tls: RingTls | null, timeoutMs: number): Promise<string | null> {
  const hostPort = parseAddress(address)
  if (hostPort === null) return Promise.resolve(null)
  return new Promise((resolve) => {
    // No data is sent on this connection, so it is safe to inspect the certificate after the handshake.
    const trust = { rejectUnauthorized: false, servername: SERVER_NAME, ALPNProtocols: ['h2'] }
    const socket = connect({ ...hostPort, ...trust, ...(tls === null ? {} : { secureContext: tls.context }) })
    let shown: RingTls | null = null
    const finish = (why: string | null): void => {
      socket.destroy()
      resolve(why)
    }
    socket.setTimeout(timeoutMs, () => finish(null))
    socket.on('secureConnect', () => {
      if (namedBy(socket.getPeerCertificate()) === null) finish(null)
      else if (tls === null) finish('it uses TLS, but no certificate was presented')
      else shown = tls
    })
    // A node that accepts the certificate sends first.
    socket.on('data', () => finish(null))
    const hungUp = (): void => finish(shown === null ? null : `certificate is not accepted: ${shown.serial}`)
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (tls !== null && code === 'ERR_SSL_WRONG_VERSION_NUMBER')
        finish('it does not use TLS, but a certificate was presented')
      else hungUp()
    })
    socket.on('close', hungUp)
  })
}
