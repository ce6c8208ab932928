/** Carries reason codes in the statuses of gRPC calls, and decodes the statuses that have none. */
import { Metadata, type StatusObject } from '@grpc/grpc-js'
import { nodeReasonCode, type ReasonCode } from '../../../shared/model/reasons'
import type { ChordError } from '../../chord/errors'
import { connectionFailure, errorOf, isOtherRelease, type Refusal, status } from './status'

/** The trailer with a node's reason code. */
const REASON_KEY = 'torus-reason'

/** The status that a gRPC handler returns. */
export function grpcStatus({ code, details, reasonCode }: Refusal): StatusObject {
  const metadata = new Metadata()
  if (reasonCode !== undefined) metadata.set(REASON_KEY, reasonCode)
  return { code, details, metadata }
}

/** Converts the status of a failed call to a ChordError. */
export const errorOfStatus = (failed: StatusObject): ChordError =>
  errorOf(failed.code, failed.details, reasonCodeIn(failed))

/** The reason code that the node sent, or else the one for a failure of the connection. */
export function reasonCodeIn({ code, details, metadata }: StatusObject): ReasonCode | undefined {
  const [sent] = metadata.get(REASON_KEY)
  if (sent !== undefined) return nodeReasonCode(sent)
  if (isOtherRelease(code, details)) return 'other-release'
  // Only a reply has headers. An "unavailable" that the node itself sent refers to other nodes.
  const isUnreached = code === status.UNAVAILABLE && metadata.get('content-type').length === 0
  return isUnreached ? connectionFailure(details) : undefined
}
