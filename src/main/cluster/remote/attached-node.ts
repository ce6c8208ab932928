/**
 * A node in a process that this lab did not start. If it accepts our token, the lab observes and controls it like its
 * own nodes. Otherwise the lab sees it only from outside: it knows the node's neighbours and guesses nothing else.
 */
import { isDeepStrictEqual } from 'node:util'
import { exactLabel } from '../../../shared/ring/ids'
import type { ClockOffset } from '../../../shared/api/responses'
import { DEAD_STATES, type NodeRef, type NodeView } from '../../../shared/model/types'
import { blankView, portOf } from '../../../shared/model/node-view'
import { type Coded, isWaiting, type Problem } from '../../../shared/model/reasons'
import type { Neighbours } from '../../chord/messages'
import type { Credentials } from '../../rpc/security/credentials'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { ProcessOps } from '../observer/commands'
import type { HostResponse } from '../../host/protocol/operations'
import { RemoteHost, type RemoteHostOptions } from './remote-host'
import { RemoteNode } from './remote-node'

export interface AttachedNodeOptions extends RemoteHostOptions {
  readonly credentials: Credentials
}

export class AttachedNode extends RemoteHost<AttachedNodeOptions> {
  ref: NodeRef
  view: NodeView
  /** Whether it refuses even polls, because the token has expired. Each further one would only add a line to its log. */
  refusesPolls = false
  #hasAnswered: boolean
  /** The problem of a node that has found the lab's token expired. It lasts until the lab attaches again. */
  #expiry: Problem | undefined

  /** `first`: its reply to the `neighbours` call that discovered it; null if other nodes report it as silent. */
  constructor(ref: NodeRef, first: Neighbours | null, options: AttachedNodeOptions) {
    super(options)
    this.ref = ref
    this.view = { ...blankView(ref, 'running', options.atMs()), ...(first && beliefsOf(first)), outside: true }
    this.#hasAnswered = first !== null
  }

  get clock(): ClockOffset | null {
    return this.connection?.clock ?? null
  }

  /** Whether the lab has lost contact with its process. */
  get isUnreachable(): boolean {
    return !this.answers && (this.view.state === 'hung' || DEAD_STATES.includes(this.view.state))
  }

  /** Starts observing. Resolves on the first view, or when the node refuses and stays visible only from outside. */
  async open(): Promise<void> {
    if (!this.#hasAnswered) return this.enter('hung', { reason: 'no answer: its peers find it silent' }, true)
    const { credentials, zeroMs } = this.options
    const connection = new RemoteNode({
      address: this.ref.address,
      credentials,
      zeroMs,
      batch: (batch, missed) => {
        this.isSilent = false
        // Keep the address that we reached it at.
        this.onBatch(batch, missed, { address: this.ref.address, port: this.view.port })
      },
      cut: (why) => this.silent(why),
      silence: (isSilent) => this.silence(isSilent),
      expired: (why) => this.#onExpired(why)
    })
    this.connection = connection
    try {
      await connection.ready()
    } catch {
      connection.close()
      this.connection = null
      this.enter('running', undefined, true)
    }
  }

  /**
   * Applies its reply to a `neighbours` poll at `address`, which is new if the node has restarted elsewhere. `problem` is
   * what it reports in the reply to a ping.
   */
  async see(address: string, answer: Neighbours, problem?: Problem): Promise<void> {
    if (this.isClosed) return
    if (address !== this.ref.address) {
      this.ref = { id: this.ref.id, address }
      this.view = { ...this.view, address, port: portOf(address) }
    }
    if (this.connection !== null) {
      if (!this.answers) this.connection.reconnect(address)
      return
    }
    this.#seeFromOutside(beliefsOf(answer), problem ?? this.#expiry)
    if (this.#hasAnswered) return
    this.#hasAnswered = true
    await this.open()
  }

  /** Replaces the view with what can be known from outside, and reports any change. */
  #seeFromOutside({ predecessor, successors, servedFrom }: Beliefs, problem: Problem | undefined): void {
    const { state, sinceMs, startedAtMs } = this.view
    const seen = { startedAtMs, predecessor, successors, servedFrom }
    const view: NodeView = { ...blankView(this.ref, state, sinceMs), ...seen, outside: true, ...problem }
    if (state === 'running' && isDeepStrictEqual(view, this.view)) return
    this.view = view
    if (state === 'running') this.emit([])
    else this.enter('running', problem)
  }

  /** The node is alive, but from now on the lab sees it at most from outside. */
  #onExpired(why: string): void {
    if (this.isClosed) return
    this.connection?.close()
    this.connection = null
    this.#expiry ??= { reason: `${why} (attach again with a new token)`, reasonCode: 'token-expired' }
    this.#seeFromOutside(this.view, this.#expiry)
  }

  /** The node runs again, and waits for other nodes. */
  #onWaiting(problem: Problem): void {
    if (this.view.state !== 'starting') return this.enter('starting', problem)
    if (this.isClosed || this.view.reason === problem.reason) return
    this.view = { ...this.view, ...problem }
    this.emit([])
  }

  /** Marks the node as unresponsive. A refused connection proves that it is gone; any other error is inconclusive. */
  silent(why: Coded & { message: string }): void {
    const { message, reasonCode } = why
    this.refusesPolls = reasonCode === 'token-expired'
    if (this.refusesPolls) return this.#onExpired(message)
    if (isWaiting(why)) return this.#onWaiting({ reason: message, reasonCode })
    const { state } = this.view
    if (this.isClosed || DEAD_STATES.includes(state)) return
    this.isSilent = true
    const isGone = reasonCode === 'connection-refused' || reasonCode === 'stream-ended'
    this.enter(isGone ? (state === 'leaving' ? 'left' : 'crashed') : 'hung', { reason: `no answer: ${message}` })
  }

  async crash(): Promise<HostResponse<'crash'>> {
    // With replication, the lab cannot tell which of its records were the last replicas.
    const keysLost = this.view.views === undefined ? this.view.keys : 0
    await this.callProcess('crash', { node: this.ref.id }).catch((cause: unknown) => {
      // The connection may break before the reply is sent, which means that the crash worked.
      if (this.isSilent || !['cancelled', 'unavailable'].includes(failureOf(cause).code)) throw cause
    })
    this.enter('crashed')
    return { node: this.view, keysLost }
  }

  async suspend(): Promise<NodeView> {
    await this.callProcess('hang', { node: this.ref.id })
    return this.view
  }

  async resume(): Promise<NodeView> {
    await this.callProcess('resume', { node: this.ref.id })
    return this.view
  }

  async leave(abandonKeys: boolean): Promise<HostResponse<'leave'>> {
    const answer = await this.callProcess('leave', { node: this.ref.id, abandonKeys })
    if (answer.unfinished === undefined) this.enter('left')
    return { ...answer, node: this.view }
  }

  start(): Promise<NodeView> {
    return Promise.reject(
      new LabFailure('conflict', `external process cannot be started by this lab: ${exactLabel(this.ref.id)}`)
    )
  }

  callProcess<O extends keyof ProcessOps>(
    op: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']> {
    if (this.connection !== null) return this.connection.call(op, request)
    return Promise.reject(
      new LabFailure('conflict', `node is only visible from outside and takes no commands: ${exactLabel(this.ref.id)}`)
    )
  }
}

type Beliefs = Pick<NodeView, 'predecessor' | 'successors' | 'servedFrom'>

function beliefsOf({ predecessor, successors, servedFrom }: Neighbours): Beliefs {
  const named = successors.filter(({ address }) => address !== '')
  return { predecessor: predecessor.id, successors: named.map(({ id }) => id), servedFrom }
}
