/** Carries reason codes in the statuses of gRPC calls, and decodes the statuses that have none. */
import { Metadata, type StatusObject } from '@grpc/grpc-js'
import { olderReasonCode } from '../../../shared/model/older-texts'
import { nodeReasonCode, type ReasonCode } from '../../../shared/model/reasons'
import type { ChordError } from '../../chord/errors'
import { connectionFailure, errorOf, type Refusal, status } from './status'

/** The trailer with a node's reason code. A node always sends it, so that its text is never taken for an older one's. */
export const REASON_KEY = 'torus-reason'
export const NO_REASON = 'none'

/** The status that a gRPC handler returns. */
export function grpcStatus({ code, details, reasonCode }: Refusal): StatusObject {
  const metadata = new Metadata()
  metadata.set(REASON_KEY, reasonCode ?? NO_REASON)
  return { code, details, metadata }
}

/** Converts the status of a failed call to a ChordError. */
export const errorOfStatus = (failed: StatusObject): ChordError =>
  errorOf(failed.code, failed.details, reasonCodeIn(failed))

/** The reason code that the node sent, or else the one for the text of an older node or of gRPC itself. */
export function reasonCodeIn({ code, details, metadata }: StatusObject): ReasonCode | undefined {
  const [sent] = metadata.get(REASON_KEY)
  if (sent !== undefined) return nodeReasonCode(sent)
  // Only a reply has headers. An "unavailable" that the node itself sent refers to other nodes.
  const isUnreached = code === status.UNAVAILABLE && metadata.get('content-type').length === 0
  return isUnreached ? connectionFailure(details) : olderReasonCode(details)
}
