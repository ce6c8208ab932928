/** The real network: gRPC over TCP. */
import { randomBytes } from 'node:crypto'
import { REAL_TIME } from '../../util/timers'
import { stopSharing } from '../client/channel'
import { reservePort } from '../server/reserve-port'
import { RingServer } from '../server/server'
import { flusher } from './flush-soon'
import { dialStream } from './grpc-pipes'
import type { Network } from './network'
import { probeAddress } from './probe'

const NONCE_BYTES = 16

export const GRPC_NETWORK: Network = {
  listen: (options) => RingServer.bind(options),
  reserve: reservePort,
  dial: dialStream,
  reconnect: stopSharing,
  probe: probeAddress,
  newNonce: () => randomBytes(NONCE_BYTES).toString('base64url'),
  flushSoon: flusher(REAL_TIME)
}
