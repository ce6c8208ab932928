/** Pipes over gRPC: each is one bidirectional stream. */
import type { Writable } from 'node:stream'
import type { ServerDuplexStream, StatusObject } from '@grpc/grpc-js'
import { status } from '@grpc/grpc-js'
import { Backpressure } from '../../../shared/util/backpressure'
import { sharedClientTo } from '../client/channel'
import type { Named } from '../security/ring-tls'
import { asIs, LINK_PATH } from '../wire/protos'
import { statusObject } from '../wire/status'
import type { AcceptedPipe, DialListener, DialOptions, Pipe } from './network'

/** The prefix of grpc-js's error for a failed connection attempt. */
const NO_CONNECTION = 'No connection established'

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
  stream.on('data', listener.message)
  // A status event follows every error. Without a listener, the error would crash the process.
  stream.on('error', () => undefined)
  stream.on('status', ({ code, details }: StatusObject) => {
    unread.end()
    listener.closed({ code, details, isUnsent: details.startsWith(NO_CONNECTION) })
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
    }
  }
}

/** Wraps a stream that a server has accepted. */
export function acceptedStream(stream: ServerDuplexStream<Buffer, Buffer>, named?: Named | null): AcceptedPipe {
  let onDrained: (() => void) | undefined
  return {
    named,
    write: writerTo(stream, () => onDrained?.()),
    end: () => stream.end(),
    abort: (error) => stream.emit('error', statusObject(error)),
    listen: ({ message, drained, finished, closed }) => {
      stream.on('data', message)
      onDrained = drained
      stream.on('end', finished)
      stream.on('error', (cause) => closed({ code: status.UNAVAILABLE, details: cause.message, isUnsent: false }))
      stream.on('cancelled', () => closed({ code: status.CANCELLED, details: '', isUnsent: false }))
    }
  }
}
