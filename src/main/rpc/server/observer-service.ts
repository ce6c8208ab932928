/** The observer service on a node's port: authenticates observers and streams to them with back-pressure. */
import { type Metadata, status, type UntypedServiceImplementation } from '@grpc/grpc-js'
import type { ServerErrorResponse, ServiceDefinition } from '@grpc/grpc-js'
import { ChordError } from '../../chord/errors'
import type { Credentials } from '../security/credentials'
import type { Answer } from '../generated/toruslab/Answer'
import type { AskRequest__Output } from '../generated/toruslab/AskRequest'
import type { ObserverDefinition, ObserverHandlers } from '../generated/toruslab/Observer'
import type { ObserveRequest__Output } from '../generated/toruslab/ObserveRequest'
import type { Told } from '../generated/toruslab/Told'
import { protos } from '../wire/protos'
import type { Named } from '../security/ring-tls'
import type { Role } from '../security/roles'
import { grpcStatus } from '../wire/grpc-status'
import type { ReasonCode } from '../../../shared/model/reasons'

/** How often the token of an open stream is checked again. Tokens expire on whole seconds. */
const RECHECK_MS = 1000

/** The source of the observers' stream and the target of their commands. */
export interface Watched {
  /** What callers must present. */
  readonly credentials: Credentials
  /** `wake` is called when a new batch is available. */
  watch(from: ObserveRequest__Output, wake: () => void): Watching
  /** `roles` come from the caller's token and certificate. Each of them must allow the command. */
  call(request: AskRequest__Output, roles: readonly Role[]): Promise<Answer>
}

/** One observer's cursor in the stream. */
export interface Watching {
  /** The next batch, or null if there is none yet. */
  next(): Told | null
  end(): void
}

/** The service definition from proto-loader. */
export function observerDefinition(): ObserverDefinition {
  return protos()['toruslab.Observer'] as unknown as ObserverDefinition & ServiceDefinition
}

/**
 * Implements the service. `watched` returns null if observing is disabled. `named` returns the identity in the
 * certificate of a peer (`host:port`), or undefined without TLS.
 */
export function observerImplementation(
  watched: () => Watched | null,
  named: (peer: string) => Named | null | undefined
): UntypedServiceImplementation {
  const admit = (call: Caller): { watched: Watched; roles: Role[] } => {
    const found = watched()
    if (found === null) throw new Refused(status.PERMISSION_DENIED, 'node was started without a secret for observers')
    const refusal = found.credentials.refusal(call.getPath(), call.metadata)
    if (refusal !== null) throw new Refused(refusal.code, refusal.details, refusal.reasonCode)
    const roles = [found.credentials.roleOf(call.metadata), named(call.getPeer())?.role].filter((role) => role != null)
    if (roles.length === 0) throw new Refused(status.UNAUTHENTICATED, 'token is missing', 'credentials')
    return { watched: found, roles }
  }
  const handlers: ObserverHandlers = {
    Observe: (call) => {
      try {
        const watching = admit(call).watched.watch(call.request, () => pump())
        let isWritable = true
        const pump = (): void => {
          while (isWritable && !call.cancelled) {
            const message = watching.next()
            if (message === null) return
            isWritable = call.write(message)
          }
        }
        const onDrain = (): void => {
          isWritable = true
          pump()
        }
        call.on('drain', onDrain)
        // A stream must not outlive its token.
        const recheck = setInterval(() => {
          try {
            admit(call)
          } catch (cause) {
            end()
            call.emit('error', refusal(cause))
          }
        }, RECHECK_MS).unref()
        const end = (): void => {
          clearInterval(recheck)
          call.off('drain', onDrain)
          watching.end()
        }
        call.on('cancelled', end)
        pump()
      } catch (cause) {
        call.emit('error', refusal(cause))
      }
    },
    Ask: async (call, callback) => {
      let answer: Answer
      try {
        const admitted = admit(call)
        answer = await admitted.watched.call(call.request, admitted.roles)
      } catch (cause) {
        callback(refusal(cause))
        return
      }
      callback(null, answer)
    }
  }
  return handlers
}

interface Caller {
  readonly metadata: Metadata
  getPath(): string
  getPeer(): string
}

class Refused extends Error {
  readonly code: status
  readonly reasonCode: ReasonCode | undefined

  constructor(code: status, message: string, reasonCode?: ReasonCode) {
    super(message)
    this.code = code
    this.reasonCode = reasonCode
  }
}

function refusal(cause: unknown): Partial<ServerErrorResponse> {
  const { code, reasonCode } = cause instanceof Refused ? cause : { code: status.INTERNAL, reasonCode: undefined }
  return grpcStatus({ code, details: ChordError.from(cause).message, reasonCode })
}
