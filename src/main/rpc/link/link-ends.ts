/** How links end: what is told to the peer, and what the end of a link says of the peer. */
import type { ClientDuplexStream, ServerDuplexStream, StatusObject } from '@grpc/grpc-js'
import { status } from '@grpc/grpc-js'
import { ChordError, Unsent } from '../../chord/errors'
import type { Backpressure } from '../../../shared/util/backpressure'
import type { Link, LinkStream } from './link'
import { NoLinks } from './custom-peers'
import { errorOf, statusObject } from '../wire/status'

/** How grpc-js begins to say that nobody took a connection. */
const NO_CONNECTION = 'No connection established'

/** Ends a link that a peer dialled, and tells it why. */
export function refuse(stream: ServerDuplexStream<Buffer, Buffer>, error: ChordError): void {
  stream.emit('error', statusObject(error))
}

/** The stream of a link that this node dialled; `unread` hears what the peer leaves unread. */
export function watched(stream: ClientDuplexStream<Buffer, Buffer>, unread: Backpressure): LinkStream {
  return {
    write: (message) => {
      unread.sent()
      return stream.write(message, () => unread.taken())
    },
    end: () => stream.end()
  }
}

/** The peer went without a goodbye. */
export function lost(link: Link): ChordError {
  return new ChordError('unavailable', `link lost: ${link.peer?.address ?? 'unknown peer'}`)
}

/**
 * A refused hello means that another node lives there: its peer is gone, and that is certain. A connection that can be
 * made proves nothing then: an id that nobody has would stay on the ring for as long as the address answers.
 */
export function errorOfEnd(link: Link, end: StatusObject): ChordError {
  if (end.code === status.OK || end.code === status.CANCELLED) return lost(link)
  if (end.code === status.UNIMPLEMENTED && !link.open) return new NoLinks(`peer knows no links: ${link.peer?.address}`)
  const { message } = errorOf(end.code, end.details)
  if (!link.open && end.details.startsWith(NO_CONNECTION))
    return new Unsent(`link to ${link.peer?.address}: ${message}`)
  // A node that wants other credentials than ours lives.
  const isAnother = end.code === status.FAILED_PRECONDITION && !link.open
  return new ChordError(isAnother ? 'off-ring' : 'unavailable', `link to ${link.peer?.address} ended: ${message}`)
}
