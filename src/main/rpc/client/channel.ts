/** How every client of ours connects: options and limits in one place. */
import { Client } from '@grpc/grpc-js'
import type { ChannelOptions } from '@grpc/grpc-js'
import { isIP } from 'node:net'
import { ChordError } from '../../chord/errors'
import { checkAddress, parseAddress } from '../security/address'
import { Credentials } from '../security/credentials'
import { SERVER_NAME } from '../security/ring-tls'

/** Bound of one gRPC message, both ways. */
export const MAX_MESSAGE_BYTES = 4 * 1024 * 1024

const CLIENT_OPTIONS: ChannelOptions = {
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  // A connection is shared by the whole process, and so is its back-off: one failed dial must not keep others waiting.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1000,
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
  'grpc.max_send_message_length': MAX_MESSAGE_BYTES
}

/** A target that names its resolver: an address as it stands could be a scheme of gRPC's (`unix:`), and names need DNS. */
function targetOf(address: string): string {
  const parts = parseAddress(address)
  if (parts === null) throw new ChordError('invalid', `address is not host:port: ${address}`)
  const family = isIP(parts.host)
  return family === 4 ? `ipv4:${address}` : family === 6 ? `ipv6:${address}` : `dns:///${address}`
}

/** A client that others in this process use as well; `release` when it is no longer needed. */
export interface SharedClient {
  readonly client: Client
  release(): void
}

const shared = new Map<string, { client: Client; users: number }>()

/**
 * A client of the server at `address`; it connects at its first call. Making one costs as much as the rest of a link, so
 * all nodes of a process share it, as they share its connection. It ends with its last user: a client of a dead peer would keep dialling it.
 */
export function sharedClientTo(address: string, credentials = Credentials.none): SharedClient {
  checkAddress(address)
  const key = `${credentials.key} ${address}`
  const one = shared.get(key) ?? { client: clientTo(address, credentials), users: 0 }
  shared.set(key, one)
  one.users++
  let released = false
  const release = (): void => {
    if (released) return
    released = true
    if (--one.users > 0) return
    shared.delete(key)
    one.client.close()
  }
  return { client: one.client, release }
}

/** A client of the server at `address` for one user alone; it connects at its first call. */
export function clientTo(address: string, credentials = Credentials.none): Client {
  const { interceptors } = credentials
  const named = { ...CLIENT_OPTIONS, 'grpc.ssl_target_name_override': SERVER_NAME, interceptors }
  return new Client(targetOf(address), credentials.channelTo(address), named)
}
