/** The end of a link: the status sent to the peer, and what the status received means for the peer's liveness. */
import type { ClientDuplexStream, ServerDuplexStream, StatusObject } from '@grpc/grpc-js'
import { status } from '@grpc/grpc-js'
import { ChordError, Unsent } from '../../chord/errors'
import type { Backpressure } from '../../../shared/util/backpressure'
import type { Link, LinkStream } from './link'
import { NoLinks } from './custom-peers'
import { errorOf, statusObject } from '../wire/status'

/** The prefix of grpc-js's error for a failed connection attempt. */
const NO_CONNECTION = 'No connection established'

/** Ends an accepted link and sends the peer the reason. */
export function refuse(stream: ServerDuplexStream<Buffer, Buffer>, error: ChordError): void {
  stream.emit('error', statusObject(error))
}

/** Wraps the stream of a dialled link so that `unread` tracks the writes that the peer has not read. */
export function watched(stream: ClientDuplexStream<Buffer, Buffer>, unread: Backpressure): LinkStream {
  return {
    write: (message) => {
      unread.sent()
      return stream.write(message, () => unread.taken())
    },
    end: () => stream.end()
  }
}

/** The error for a peer that left without a goodbye. */
export function lost(link: Link): ChordError {
  return new ChordError('unavailable', `link lost: ${link.peer?.address ?? 'unknown peer'}`)
}

/**
 * A refused hello proves that the peer is gone and that another node has its address. A successful connection must not
 * count as liveness then, or the dead id would stay on the ring for as long as the address answers.
 */
export function errorOfEnd(link: Link, end: StatusObject): ChordError {
  if (end.code === status.OK || end.code === status.CANCELLED) return lost(link)
  if (end.code === status.UNIMPLEMENTED && !link.open) return new NoLinks(`peer has no links: ${link.peer?.address}`)
  const { message } = errorOf(end.code, end.details)
  if (!link.open && end.details.startsWith(NO_CONNECTION))
    return new Unsent(`link to ${link.peer?.address}: ${message}`)
  // A node that rejects our credentials is still alive.
  const isAnother = end.code === status.FAILED_PRECONDITION && !link.open
  return new ChordError(isAnother ? 'off-ring' : 'unavailable', `link to ${link.peer?.address} ended: ${message}`)
}
