/** The one table between the errors of the protocol core and the status codes of gRPC. */
import { status } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import type { ChordErrorCode } from '../../chord/errors'

const STATUS_OF: Record<ChordErrorCode, status> = {
  unavailable: status.UNAVAILABLE,
  timeout: status.DEADLINE_EXCEEDED,
  cancelled: status.CANCELLED,
  full: status.RESOURCE_EXHAUSTED,
  invalid: status.INVALID_ARGUMENT,
  refused: status.FAILED_PRECONDITION,
  'off-ring': status.ABORTED,
  internal: status.INTERNAL
}

/** Codes that stand for no error of the core: of gRPC itself, of foreign nodes, and of ports that ask for credentials. */
const FOREIGN: Partial<Record<status, ChordErrorCode>> = {
  [status.OUT_OF_RANGE]: 'invalid',
  [status.UNIMPLEMENTED]: 'invalid',
  [status.NOT_FOUND]: 'refused',
  [status.ALREADY_EXISTS]: 'refused',
  [status.PERMISSION_DENIED]: 'refused',
  [status.UNAUTHENTICATED]: 'refused'
}

const CODE_OF = new Map<number, ChordErrorCode>(
  Object.entries(FOREIGN).map(([code, chord]) => [Number(code), chord] as const)
)
for (const [chord, code] of Object.entries(STATUS_OF)) CODE_OF.set(code, chord as ChordErrorCode)

/** The gRPC status code of an error of ours. */
export function statusOf(code: ChordErrorCode): status {
  return STATUS_OF[code]
}

/** What gRPC's client itself says when there was no answer: moments and notes on its own workings belong to nobody's sentence. */
const UNCONNECTED = /^No connection established\. Last error: (.*?)(?: \(\d{4}-[^)]*\))?\. Resolution note:.*$/s
const LATE = /^Deadline exceeded after ([\d.]+)s.*$/s

/** OpenSSL of a certificate whose authority is not the one that was expected. */
const FOREIGN_AUTHORITY =
  /(?:Error: )?(?:self-signed certificate in certificate chain|unable to verify the first certificate)/

/** A node makes a new certificate long before the old one ends: mostly one of the two clocks is wrong. */
const UNTIMELY = /(?:Error: )?certificate (has expired|is not yet valid)/

/** The details of a gRPC status, in words for people. */
export function readableDetails(details: string): string {
  return details
    .replace(UNCONNECTED, 'no connection: $1')
    .replace(FOREIGN_AUTHORITY, 'certificate is of another ring')
    .replace(UNTIMELY, 'certificate of the node $1 by the clock of this machine')
    .replace(LATE, 'no answer in $1 s')
}

/** What gRPC itself says of a message, with the status that a node has for a full disk. */
export const TOO_LARGE = /larger than/

/** The error of ours that a gRPC status stands for. */
export function errorOf(code: number, details: string): ChordError {
  if (code === status.RESOURCE_EXHAUSTED && TOO_LARGE.test(details))
    return new ChordError('invalid', readableDetails(details))
  return new ChordError(CODE_OF.get(code) ?? 'internal', readableDetails(details))
}

/** What a gRPC handler answers for whatever was thrown. */
export function statusObject(cause: unknown): { code: status; details: string } {
  const error = ChordError.from(cause)
  // A half of a surrogate pair has no UTF-8; gRPC would throw while it writes the status.
  return { code: statusOf(error.code), details: wholeText(error.message) }
}

function wholeText(text: string): string {
  return Buffer.from(text).toString()
}
