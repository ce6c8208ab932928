/** The end of a link: what the status of its pipe means for the peer's liveness. */
import { ChordError, Unsent } from '../../chord/errors'
import { errorOf, status } from '../wire/status'
import { NoLinks } from './foreign-peers'
import type { Link } from './link'
import type { PipeEnd } from './network'

/** The error for a peer that left without a goodbye. */
export function lost(link: Link): ChordError {
  return new ChordError('unavailable', `link lost: ${link.peer?.address ?? 'unknown peer'}`)
}

/**
 * A refused hello proves that the peer is gone and that another node has its address. A successful connection must not
 * count as liveness then, or the dead id would stay on the ring for as long as the address answers.
 */
export function errorOfEnd(link: Link, end: PipeEnd): ChordError {
  if (end.code === status.OK || end.code === status.CANCELLED) return lost(link)
  if (!link.dialled) return new ChordError('unavailable', `link broke: ${end.details}`)
  if (end.code === status.UNIMPLEMENTED && !link.open) return new NoLinks(`peer has no links: ${link.peer?.address}`)
  const { message } = errorOf(end.code, end.details)
  if (!link.open && end.isUnsent) return new Unsent(`link to ${link.peer?.address}: ${message}`)
  // A node that rejects our credentials is still alive.
  const isAnother = end.code === status.FAILED_PRECONDITION && !link.open
  // The error may reach this node's own caller, who would take any other reason code for this node's.
  const reasonCode = end.reasonCode === 'other-release' ? end.reasonCode : undefined
  return new ChordError(isAnother ? 'off-ring' : 'unavailable', `link to ${link.peer?.address} ended: ${message}`, {
    reasonCode
  })
}
