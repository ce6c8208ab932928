/** Serves a single-node host through the observer service on the node's port. */
import { performance } from 'node:perf_hooks'
import type { ProcessUse } from '../../../shared/api/responses'
import type { Answer } from '../../rpc/generated/toruslab/Answer'
import type { AskRequest__Output } from '../../rpc/generated/toruslab/AskRequest'
import type { ObserveRequest__Output } from '../../rpc/generated/toruslab/ObserveRequest'
import type { Credentials } from '../../rpc/security/credentials'
import type { Watched, Watching } from '../../rpc/server/observer-service'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { Host } from '../../host/host'
import type { HostRequest, HostResponse } from '../../host/protocol/operations'
import type { Role } from '../../rpc/security/roles'
import { isPassed, mayCall, type ProcessOps } from './commands'
import type { Enrolled } from '../../host/platform/enrollment'
import type { Journal } from './journal'
import { ChunkedReplies } from './chunked-replies'

export interface ObservedHostOptions {
  readonly credentials: Credentials
  readonly host: Host
  readonly journal: Journal
  /** Exits the process at once, losing its data. */
  crash(): HostResponse<'crash'>
  /** Hands off the node's keys. The process exits after sending the reply. */
  leave(request: HostRequest<'leave'>): Promise<HostResponse<'leave'>>
  /** Issues credentials for a node of the observer's lab. Omitted if the ring does not authenticate its nodes. */
  enroll?: Enroll | undefined
}

/** Throws if the node cannot issue credentials. */
export type Enroll = (request: ProcessOps['enroll']['request']) => Promise<Enrolled>

export class ObservedHost implements Watched {
  readonly credentials: Credentials
  readonly #options: ObservedHostOptions
  readonly #replies = new ChunkedReplies()

  constructor(options: ObservedHostOptions) {
    this.#options = options
    this.credentials = options.credentials
  }

  watch(from: ObserveRequest__Output, wake: () => void): Watching {
    return this.#options.journal.watch(from, wake)
  }

  async call({ command, request }: AskRequest__Output, roles: readonly Role[]): Promise<Answer> {
    const { journal } = this.#options
    const stamps = (): Answer => ({ number: journal.number, wallMs: performance.timeOrigin + performance.now() })
    try {
      const role = roles.find((one) => !mayCall(one, command))
      if (role !== undefined) throw new LabFailure('conflict', `role may not ask for ${command.slice(0, 64)}: ${role}`)
      const args = parsed(command, request)
      const part = command === 'rest' ? this.#replies.next(args) : this.#replies.begin(await this.#run(command, args))
      return { ...part, ...stamps() }
    } catch (cause) {
      return { ...failureOf(cause), ...stamps() }
    }
  }

  #run(command: string, request: object): unknown {
    const { host, crash, leave, enroll } = this.#options
    if (isPassed(command)) return host.call(command, request as never)
    if (command === 'use') return processUse()
    if (command === 'crash') return crash()
    if (command === 'leave') return leave(request as HostRequest<'leave'>)
    if (command === 'enroll') return enroll?.(request) ?? { token: '' }
    throw new LabFailure('invalid', `unknown command: ${command.slice(0, 64)}`)
  }
}

function parsed(command: string, text: string): object {
  try {
    const request = JSON.parse(text) as unknown
    if (typeof request === 'object' && request !== null) return request
  } catch {
    // Reported below.
  }
  throw new LabFailure('invalid', `request of ${command.slice(0, 64)} is not a JSON object: ${text.slice(0, 64)}`)
}

let last = { cpuMs: 0, upMs: 0 }

function processUse(): ProcessUse {
  const { user, system } = process.cpuUsage()
  const cpuMs = (user + system) / 1000
  const upMs = process.uptime() * 1000
  const cpuShare = (cpuMs - last.cpuMs) / Math.max(1, upMs - last.upMs)
  last = { cpuMs, upMs }
  return { pid: process.pid, cpuMs, upMs, cpuShare, rssBytes: process.memoryUsage.rss() }
}
