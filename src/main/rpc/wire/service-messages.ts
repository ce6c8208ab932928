/** Field tables for the messages of proto/services.proto. */
import type { ServiceMethod } from '../../chord/services/methods'
import type { Reading } from '../../chord/services/time/messages'
import { empty, id, idOrEmpty, many, message, nodeRef, one, uint } from './fields'
import { raft } from './raft-messages'
import type { Row } from './method-spec'

/** The RPCs of the services that run beside the ring. */
export const services: { [M in ServiceMethod]: Row<M> } = {
  ...raft,
  time: [
    60,
    empty<Record<string, never>>(),
    message<Reading>({ receivedMs: uint(1), sentMs: uint(2), shownMs: uint(3), follows: idOrEmpty(4) })
  ],
  findClosest: [
    70,
    message({ id: id(1), node: one(2, nodeRef) }),
    message({ nodes: many(1, nodeRef), suspects: many(2, nodeRef) })
  ]
}
