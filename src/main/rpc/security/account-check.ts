/** Keeps the other accounts of this machine away from a node that has no credentials. */
import type { Socket } from 'node:net'
import { ownClientOf, ownConnections } from '../../util/own-connections'
import { type Caller, callerOf, distrustfulAccountAt } from '../../util/socket-accounts'
import { isLoopback, parseAddress } from './address'

/** Calls `accept` for a connection of this account or root, and destroys any other. */
export type AccountCheck = (socket: Socket, accept: () => void) => void

/** Creates the check of one server. `log` is called for each refused account, until it returns true. */
export function accountCheck(log: (why: string, peer: string) => boolean): AccountCheck {
  ownConnections()
  const logged = new Set<Caller>()
  const check = async (socket: Socket, accept: () => void): Promise<void> => {
    const peer = `${socket.remoteAddress}:${socket.remotePort}`
    const caller = await callerOf(socket)
    if (socket.destroyed) return
    if (caller === 'trusted') return accept()
    socket.destroy()
    if (caller === 'closed' || logged.has(caller)) return
    const who = caller === 'unknown' ? 'account of the caller is unknown' : `caller is another account: uid ${caller}`
    if (log(`${who} (--allow-anyone accepts it)`, peer)) logged.add(caller)
  }
  // A gRPC client speaks first. A probe closes without a word, and needs no check.
  return (socket, accept) =>
    socket.once('readable', () => {
      const own = ownClientOf(socket)
      if (own === 'closed' || socket.readableLength === 0) socket.destroy()
      else if (own === 'open') accept()
      else void check(socket, accept)
    })
}

/** For a caller whose connection was closed without a reply: the message if this check may be the cause, or else null. */
export function accountRefusal(address: string): string | null {
  const uid = isLoopback(address) ? distrustfulAccountAt(parseAddress(address)?.port ?? 0) : null
  if (uid === null) return null
  return `port belongs to another account: ${address} (a node of uid ${uid} serves you only if started with --allow-anyone)`
}
