/** Maps between the error codes of the protocol core and gRPC status codes. */
import { ChordError } from '../../chord/errors'
import type { ChordErrorCode } from '../../chord/errors'
import { type Coded, type ReasonCode, reasonCodeOf } from '../../../shared/model/reasons'

/** The status codes of gRPC. Frames carry them on every network, also where gRPC is not loaded. */
export const status = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16
} as const

type Status = (typeof status)[keyof typeof status]

const STATUS_OF: Record<ChordErrorCode, Status> = {
  unavailable: status.UNAVAILABLE,
  timeout: status.DEADLINE_EXCEEDED,
  cancelled: status.CANCELLED,
  full: status.RESOURCE_EXHAUSTED,
  invalid: status.INVALID_ARGUMENT,
  refused: status.FAILED_PRECONDITION,
  'off-ring': status.ABORTED,
  internal: status.INTERNAL
}

/** Statuses that the core never produces. They come from gRPC itself, foreign nodes, or authentication. */
const FOREIGN: Partial<Record<Status, ChordErrorCode>> = {
  [status.OUT_OF_RANGE]: 'invalid',
  [status.NOT_FOUND]: 'refused',
  [status.ALREADY_EXISTS]: 'refused',
  [status.PERMISSION_DENIED]: 'refused',
  [status.UNAUTHENTICATED]: 'refused'
}

const CODE_OF = new Map<number | undefined, ChordErrorCode>(
  Object.entries(FOREIGN).map(([code, chord]) => [Number(code), chord] as const)
)
for (const [chord, code] of Object.entries(STATUS_OF)) CODE_OF.set(code, chord as ChordErrorCode)

/** The gRPC status for a ChordError code. */
export function statusOf(code: ChordErrorCode): Status {
  return STATUS_OF[code]
}

/** The ChordError code for a gRPC status. */
export function errorCodeOf(code: number | undefined): ChordErrorCode {
  return CODE_OF.get(code) ?? 'internal'
}

/** The gRPC client's own errors when there is no reply. Their timestamps and internal notes do not help a user. */
const UNCONNECTED = /^No connection established\. Last error: (.*?)(?: \(\d{4}-[^)]*\))?\. Resolution note:.*$/s
const LATE = /^Deadline exceeded after ([\d.]+)s.*$/s

/** The errors for a certificate from an unexpected authority. Electron's BoringSSL omits OpenSSL's hyphen. */
const FOREIGN_AUTHORITY =
  /(?:Error: )?(?:self[- ]signed certificate in certificate chain|unable to verify the first certificate)/

/** A node renews its certificate long before it expires, so this usually means that one of the clocks is wrong. */
const UNTIMELY = /(?:Error: )?certificate (has expired|is not yet valid)/

/** Rewrites the details of a gRPC status for users. */
export function readableDetails(details: string): string {
  return details
    .replace(UNCONNECTED, 'no connection: $1')
    .replace(FOREIGN_AUTHORITY, 'certificate is for another ring')
    .replace(UNTIMELY, 'certificate of the node $1 by the clock of this machine')
    .replace(LATE, 'no answer in $1 s')
}

/** gRPC's error for an oversized message, which has the same status as a node's full disk. */
const TOO_LARGE = /larger than/

/** gRPC's errors for an address that does not resolve or cannot be reached. */
const NO_LISTENER = /ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|resolution/

/** Whether the gRPC client's error says that it has sent nothing. */
export const isUnconnected = (details: string): boolean => details.startsWith('No connection established')

/** Decodes the gRPC client's error for a call that no server has answered. */
export function connectionFailure(details: string): ReasonCode {
  const readable = readableDetails(details)
  if (readable.includes('ECONNREFUSED')) return 'connection-refused'
  if (NO_LISTENER.test(readable)) return 'no-listener'
  if (!isUnconnected(details)) return 'connection-broke'
  return readable.includes('certificate') ? 'certificate' : 'no-connection'
}

/**
 * Whether a node of 0.9.0 or earlier, which sends no reason codes, has refused a link for its version. Otherwise it would
 * count as dead, and `gone` would give up the folder of a node that still runs.
 */
export const isOtherRelease = (code: number, details: string): boolean =>
  code === status.FAILED_PRECONDITION && details.startsWith('nodes of two releases: ')

/** Converts a gRPC status to a ChordError. */
export function errorOf(code: number, details: string, reasonCode?: ReasonCode): ChordError {
  const message = readableDetails(details)
  if (code === status.RESOURCE_EXHAUSTED && TOO_LARGE.test(details))
    return new ChordError('invalid', message, { reasonCode: 'too-large' })
  if (code === status.UNIMPLEMENTED) return new ChordError('invalid', message, { reasonCode: 'unimplemented' })
  return new ChordError(errorCodeOf(code), message, { reasonCode })
}

/** How a node ends a call or a link that has failed. */
export interface Refusal extends Coded {
  readonly code: Status
  readonly details: string
}

/** Converts a thrown value to a status. */
export function statusObject(cause: unknown): Refusal {
  const error = ChordError.from(cause)
  // A lone surrogate has no UTF-8 encoding, and gRPC would throw while writing the status.
  return { code: statusOf(error.code), details: error.message.toWellFormed(), ...reasonCodeOf(error) }
}
