/** Finds the local address from which this host reaches another node. */
import { connect } from 'node:net'
import { ChordError } from '../../chord/errors'
import { parseAddress } from '../security/address'

/** The IP addresses of the two ends of a connection. */
export interface LocalRoute {
  own: string
  other: string
}

/** Connects briefly to `address` to see the route. Rejects with ChordError if the connection fails or times out. */
export function routeTo(address: string, timeoutMs: number): Promise<LocalRoute> {
  const { host, port } = parseAddress(address) ?? { host: '', port: 0 }
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, timeout: timeoutMs })
    const fail = (why: string): void => {
      socket.destroy()
      reject(new ChordError('unavailable', why))
    }
    socket.on('connect', () => {
      const { localAddress = '', remoteAddress = '' } = socket
      socket.destroy()
      resolve({ own: localAddress, other: remoteAddress })
    })
    socket.on('error', (cause) => fail(cause.message))
    socket.on('timeout', () => fail('no answer'))
  })
}
