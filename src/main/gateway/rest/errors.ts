/** REST errors in Torus's format: `{code, message, details}`, where `code` is the gRPC status. */
import type { Failure, FailureCode } from '../../../shared/api/contract'
import type { ReasonCode } from '../../../shared/model/reasons'

/** The gRPC status codes that the API uses. */
export const GRPC = {
  cancelled: 1,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16
} as const

/** A google.rpc.ErrorInfo detail that carries the lab's failure code, and its reason code if it has one. */
export interface ErrorInfo {
  '@type': 'type.googleapis.com/google.rpc.ErrorInfo'
  reason: string
  domain: 'torus-lab'
  metadata?: { reasonCode: ReasonCode }
}

export interface ErrorBody {
  code: number
  message: string
  details: ErrorInfo[]
}

/** A refused request. */
export class RestError extends Error {
  override name = 'RestError'
  /** HTTP status. */
  readonly status: number
  /** gRPC status number. */
  readonly code: number
  readonly details: ErrorInfo[]
  /** Extra response headers. */
  readonly headers: Record<string, string>

  constructor(
    status: number,
    code: number,
    message: string,
    { details = [], headers = {} }: { details?: ErrorInfo[]; headers?: Record<string, string> } = {}
  ) {
    super(message)
    this.status = status
    this.code = code
    this.details = details
    this.headers = headers
  }

  get body(): ErrorBody {
    const { code, message, details } = this
    return { code, message, details }
  }
}

const badRequest = (message: string): RestError => new RestError(400, GRPC.invalidArgument, message)
const notFound = (message: string): RestError => new RestError(404, GRPC.notFound, message)
const tooLarge = (message: string): RestError =>
  // The client may abandon the rest of the body, so the connection cannot be reused.
  new RestError(429, GRPC.resourceExhausted, message, { headers: { connection: 'close' } })
const tooMany = (message: string): RestError => new RestError(429, GRPC.resourceExhausted, message)
const wrongMethod = (method: string, path: string): RestError =>
  new RestError(501, GRPC.unimplemented, `method not allowed: ${method} ${path}`)
const down = (message: string, headers = {}): RestError => new RestError(503, GRPC.unavailable, message, { headers })
const starting = (): RestError => down('ring is starting: try again in a second', { 'retry-after': '1' })

/** Factories for the errors that routes throw. */
export const refuse = { badRequest, notFound, tooLarge, tooMany, wrongMethod, down, starting }

/** The HTTP and gRPC status for each failure code of the contract. */
const STATUSES: Record<FailureCode, readonly [status: number, code: number]> = {
  invalid: [400, GRPC.invalidArgument],
  'not-found': [404, GRPC.notFound],
  conflict: [409, GRPC.failedPrecondition],
  confirm: [428, GRPC.failedPrecondition],
  cancelled: [409, GRPC.aborted],
  unavailable: [503, GRPC.unavailable],
  timeout: [504, GRPC.deadlineExceeded],
  'in-doubt': [504, GRPC.deadlineExceeded],
  internal: [500, GRPC.internal]
}

/** The error for a failed lab command, with the contract's code in the details. */
export function commandError(failure: Failure): RestError {
  const [status, grpc] = STATUSES[failure.code]
  return new RestError(status, grpc, failure.message, { details: [infoOf(failure)] })
}

/**
 * The error for a failed key request. Like Torus, it reports a ring that cannot answer now as unavailable. Torus sends no
 * details, so only a reason code adds one.
 */
export function keyError(failure: Failure): RestError {
  const { code, message, reasonCode } = failure
  const isDown = code === 'conflict' || code === 'timeout' || code === 'cancelled'
  const [status, grpc] = STATUSES[isDown ? 'unavailable' : code]
  return new RestError(status, grpc, message, { details: reasonCode === undefined ? [] : [infoOf(failure)] })
}

function infoOf({ code, reasonCode }: Failure): ErrorInfo {
  return {
    '@type': 'type.googleapis.com/google.rpc.ErrorInfo',
    reason: code.toUpperCase().replaceAll('-', '_'),
    domain: 'torus-lab',
    ...(reasonCode !== undefined && { metadata: { reasonCode } })
  }
}
