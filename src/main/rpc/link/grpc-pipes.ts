/** Pipes over gRPC: each is one bidirectional stream. */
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

/** Opens a stream to the server at `address`. */
export function dialStream(address: string, listener: DialListener, { credentials, readMs }: DialOptions): Pipe {
  const { client, release } = sharedClientTo(address, credentials)
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(LINK_PATH, asIs, asIs)
  const unread = new Backpressure(readMs, listener.stalled)
  const taken = (): void => unread.taken()
  stream.on('data', listener.message)
  stream.on('drain', listener.drained)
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
      return stream.write(message, taken)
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
  return {
    named,
    write: (message) => stream.write(message),
    end: () => stream.end(),
    abort: (error) => stream.emit('error', statusObject(error)),
    listen: ({ message, drained, finished, closed }) => {
      stream.on('data', message)
      stream.on('drain', drained)
      stream.on('end', finished)
      stream.on('error', (cause) => closed({ code: status.UNAVAILABLE, details: cause.message, isUnsent: false }))
      stream.on('cancelled', () => closed({ code: status.CANCELLED, details: '', isUnsent: false }))
    }
  }
}
