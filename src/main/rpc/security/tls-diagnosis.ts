/** Why a port hangs up on a client: a ring that speaks TLS says so to its own operator alone. */
import { connect } from 'node:tls'
import { parseAddress } from './address'
import { namedBy, type RingTls, SERVER_NAME } from './ring-tls'

/**
 * Shakes hands with the node at `address`, showing `tls`. Resolves with a sentence where that is the fault, and with null where
 * it is not, or where something else than a node listens.
 */
export function secureRefusal(address: string, tls: RingTls | null, timeoutMs: number): Promise<string | null> {
  const place = parseAddress(address)
  if (place === null) return Promise.resolve(null)
  return new Promise((resolve) => {
    // Nothing is sent over this connection; whose certificate it is stands in the answer.
    const trust = { rejectUnauthorized: false, servername: SERVER_NAME, ALPNProtocols: ['h2'] }
    const socket = connect({ ...place, ...trust, ...(tls === null ? {} : { secureContext: tls.context }) })
    let shown: RingTls | null = null
    const finish = (why: string | null): void => {
      socket.destroy()
      resolve(why)
    }
    socket.setTimeout(timeoutMs, () => finish(null))
    socket.on('secureConnect', () => {
      if (namedBy(socket.getPeerCertificate()) === null) finish(null)
      else if (tls === null) finish('it speaks TLS, and no certificate was shown')
      else shown = tls
    })
    // A node that takes the certificate speaks first.
    socket.on('data', () => finish(null))
    const hungUp = (): void => finish(shown === null ? null : `certificate is not taken: ${shown.serial}`)
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (tls !== null && code === 'ERR_SSL_WRONG_VERSION_NUMBER')
        finish('it speaks no TLS, and was shown a certificate')
      else hungUp()
    })
    socket.on('close', hungUp)
  })
}
