/** Errors of the REST door as Torus writes them: `{code, message, details}` with the number of the gRPC status. */
import type { Failure, FailureCode } from '../../../shared/api/contract'

/** gRPC status numbers that the door answers with. */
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

/** What an error's body says beside its sentence: google.rpc.ErrorInfo, where the lab has a code of its own. */
export interface ErrorInfo {
  '@type': 'type.googleapis.com/google.rpc.ErrorInfo'
  reason: string
  domain: 'torus-lab'
}

export interface ErrorBody {
  code: number
  message: string
  details: ErrorInfo[]
}

/** A request that is turned away; nothing was changed. */
export class RestError extends Error {
  override name = 'RestError'
  /** HTTP status. */
  readonly status: number
  /** gRPC status number. */
  readonly code: number
  readonly reason: FailureCode | null
  /** Headers that the answer needs. */
  readonly headers: Record<string, string>

  constructor(
    status: number,
    code: number,
    message: string,
    { reason = null, headers = {} }: { reason?: FailureCode | null; headers?: Record<string, string> } = {}
  ) {
    super(message)
    this.status = status
    this.code = code
    this.reason = reason
    this.headers = headers
  }

  get body(): ErrorBody {
    const { code, message, reason } = this
    return { code, message, details: reason === null ? [] : [infoOf(reason)] }
  }
}

const badRequest = (message: string): RestError => new RestError(400, GRPC.invalidArgument, message)
const notFound = (message: string): RestError => new RestError(404, GRPC.notFound, message)
const tooLarge = (message: string): RestError =>
  // What is left of the body is not read: the connection ends with the answer.
  new RestError(429, GRPC.resourceExhausted, message, { headers: { connection: 'close' } })
const tooMany = (message: string): RestError => new RestError(429, GRPC.resourceExhausted, message)
const wrongMethod = (method: string, path: string): RestError =>
  new RestError(501, GRPC.unimplemented, `method not allowed: ${method} ${path}`)
const down = (message: string, headers = {}): RestError => new RestError(503, GRPC.unavailable, message, { headers })
const starting = (): RestError => down('ring is starting: try again in a second', { 'retry-after': '1' })

/** Makers of the errors that a route throws itself. */
export const refuse = { badRequest, notFound, tooLarge, tooMany, wrongMethod, down, starting }

/** Status of each code of the contract where the lab's own commands are asked for. */
const OF_COMMANDS: Record<FailureCode, readonly [status: number, code: number]> = {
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

/** A refused command of the lab, with the contract's code in the details. */
export function commandError({ code, message }: Failure): RestError {
  const [status, grpc] = OF_COMMANDS[code]
  return new RestError(status, grpc, message, { reason: code })
}

/** A request for a key that failed, as Torus says it: a ring that cannot answer now is down. */
export function keyError({ code, message }: Failure): RestError {
  if (code === 'conflict' || code === 'timeout' || code === 'cancelled') return down(message)
  const [status, grpc] = OF_COMMANDS[code]
  return new RestError(status, grpc, message)
}

function infoOf(reason: FailureCode): ErrorInfo {
  const upper = reason.toUpperCase().replaceAll('-', '_')
  return { '@type': 'type.googleapis.com/google.rpc.ErrorInfo', reason: upper, domain: 'torus-lab' }
}
