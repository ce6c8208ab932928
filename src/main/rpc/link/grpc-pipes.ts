/** Pipes over gRPC: each is one bidirectional stream. */
import type { Socket } from 'node:net'
import type { Writable } from 'node:stream'
import type { ClientDuplexStream, ServerDuplexStream, ServiceError, StatusObject } from '@grpc/grpc-js'
import { status } from '@grpc/grpc-js'
import { Backpressure } from '../../../shared/util/backpressure'
import { sharedClientTo } from '../client/channel'
import { isLoopback } from '../security/address'
import type { Named } from '../security/ring-tls'
import { asIs, LINK_PATH } from '../wire/protos'
import { isUnconnected, statusObject } from '../wire/status'
import type { AcceptedPipe, DialListener, DialOptions, Pipe } from './network'
import { grpcStatus, reasonCodeIn } from '../wire/grpc-status'

/**
 * grpc-js hides a client's socket, so a call of this method, which no server has, stands in for an HTTP/2 ping. The call
 * and its refusal are only headers, which overtake the rest of a large message.
 */
const PING_PATH = '/toruslab.Connection/Ping'

/** A link counts its bytes only while it is told to wait. A stream alone would take 16 messages of any size first. */
const HIGH_WATER_BYTES = 64 * 1024

/** Returns `Pipe.write` for a stream. `onTaken` is called for each message that has left the stream's queue. */
function writerTo(stream: Writable, onDrained: () => void, onTaken?: () => void): Pipe['write'] {
  let queuedBytes = 0
  let mustWait = false
  return (message) => {
    const { length } = message
    queuedBytes += length
    const takesMore = stream.write(message, () => {
      onTaken?.()
      queuedBytes -= length
      if (queuedBytes > 0 || !mustWait) return
      mustWait = false
      onDrained()
    })
    mustWait ||= !takesMore || queuedBytes > HIGH_WATER_BYTES
    return !mustWait
  }
}

/** Opens a stream to the server at `address`. */
export function dialStream(address: string, listener: DialListener, { credentials, readMs }: DialOptions): Pipe {
  const { client, release } = sharedClientTo(address, credentials)
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(LINK_PATH, asIs, asIs)
  const unread = new Backpressure(readMs, listener.stalled)
  const write = writerTo(stream, listener.drained, () => unread.taken())
  let ping: ClientDuplexStream<Buffer, Buffer> | undefined
  let isAnswered = false
  stream.on('data', listener.message)
  // A status event follows every error. Without a listener, the error would crash the process.
  stream.on('error', () => undefined)
  stream.on('status', (end: StatusObject) => {
    const { code, details } = end
    unread.end()
    ping?.cancel()
    listener.closed({ code, details, reasonCode: reasonCodeIn(end), isUnsent: isUnconnected(details) })
    release()
  })
  return {
    write: (message) => {
      unread.sent()
      return write(message)
    },
    end: () => stream.end(),
    abort: () => {
      unread.end()
      stream.cancel()
      release()
    },
    hasProgressed: () => {
      const wasAnswered = isAnswered
      isAnswered = false
      // A link to a loopback address is never replaced, and pings would add to the load of a busy process.
      if (!isLoopback(address))
        ping ??= client
          .makeBidiStreamRequest<Buffer, Buffer>(PING_PATH, asIs, asIs)
          .on('error', ({ code }: ServiceError) => {
            ping = undefined
            isAnswered = code === status.UNIMPLEMENTED
          })
      return wasAnswered
    }
  }
}

/** Wraps a stream that a server has accepted. */
export function acceptedStream(
  stream: ServerDuplexStream<Buffer, Buffer>,
  connection?: { readonly named: Named | null | undefined; readonly socket: Socket }
): AcceptedPipe {
  let onDrained: (() => void) | undefined
  let bytesRead: number | undefined
  return {
    named: connection?.named,
    // This covers both directions, because a peer that receives data sends window updates.
    hasProgressed: () => bytesRead !== (bytesRead = connection?.socket.bytesRead),
    write: writerTo(stream, () => onDrained?.()),
    end: () => stream.end(),
    abort: (error) => stream.emit('error', grpcStatus(statusObject(error))),
    listen: ({ message, drained, finished, closed }) => {
      stream.on('data', message)
      onDrained = drained
      stream.on('end', finished)
      stream.on('error', (cause) => closed({ code: status.UNAVAILABLE, details: cause.message, isUnsent: false }))
      stream.on('cancelled', () => closed({ code: status.CANCELLED, details: '', isUnsent: false }))
    }
  }
}
