/** Creates gRPC clients. All channel options and limits are set here. */
import { Client } from '@grpc/grpc-js'
import type { ChannelOptions } from '@grpc/grpc-js'
import { isIP } from 'node:net'
import { ChordError } from '../../chord/errors'
import { checkAddress, isLoopback, parseAddress } from '../security/address'
import { Credentials } from '../security/credentials'
import { SERVER_NAME } from '../security/ring-tls'
import { MAX_MESSAGE_BYTES } from '../link/network'

const CLIENT_OPTIONS: ChannelOptions = {
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  // The whole process shares a connection and its back-off, so one failed dial must not delay other callers.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1000,
  // A node may return under its name at another IP address. The default is 30 s.
  'grpc.dns_min_time_between_resolutions_ms': 1000,
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
  'grpc.max_send_message_length': MAX_MESSAGE_BYTES
}

/** Names the resolver explicitly: a bare address could be read as a gRPC scheme (`unix:`), and host names need DNS. */
function targetOf(address: string): string {
  const parts = parseAddress(address)
  if (parts === null) throw new ChordError('invalid', `address is not host:port: ${address}`)
  const family = isIP(parts.host)
  return family === 4 ? `ipv4:${address}` : family === 6 ? `ipv6:${address}` : `dns:///${address}`
}

/** A reference-counted client, shared within the process. Call `release` when done. */
export interface SharedClient {
  readonly client: Client
  release(): void
}

const shared = new Map<string, { client: Client; users: number }>()

const keyOf = (address: string, credentials: Credentials): string => `${credentials.key} ${address}`

/**
 * Returns a client for `address` that connects on its first call. Creating one costs as much as the rest of a link, so
 * all nodes of a process share it. The last release closes it, because it would keep dialling a dead peer.
 */
export function sharedClientTo(address: string, credentials = Credentials.none): SharedClient {
  checkAddress(address)
  const key = keyOf(address, credentials)
  const one = shared.get(key) ?? { client: clientTo(address, credentials), users: 0 }
  shared.set(key, one)
  one.users++
  let released = false
  const release = (): void => {
    if (released) return
    released = true
    if (--one.users > 0) return
    if (shared.get(key) === one) shared.delete(key)
    one.client.close()
  }
  return { client: one.client, release }
}

/**
 * Leaves the shared client for `address` to its current users, so that the next user gets a new connection. Returns
 * false for a loopback address: its node is only hung or busy, and more connections would add to its load.
 */
export function stopSharing(address: string, credentials = Credentials.none): boolean {
  if (isLoopback(address)) return false
  shared.delete(keyOf(address, credentials))
  return true
}

/** Returns an unshared client for `address` that connects on its first call. */
export function clientTo(address: string, credentials = Credentials.none): Client {
  const { interceptors } = credentials
  // A client of another machine must not inherit a connection that has stopped answering.
  const pool = { 'grpc.use_local_subchannel_pool': isLoopback(address) ? 0 : 1 }
  const named = { ...CLIENT_OPTIONS, ...pool, 'grpc.ssl_target_name_override': SERVER_NAME, interceptors }
  return new Client(targetOf(address), credentials.channelTo(address), named)
}
