/**
 * A node of a process that is none of this lab's. Where it takes our token it is observed and commanded like one of ours;
 * else it is seen from outside: its neighbours are known, and nothing else is guessed.
 */
import type { ClockOffset } from '../../../shared/api/responses'
import type { NodeRef, NodeView } from '../../../shared/model'
import type { Neighbours } from '../../chord/messages'
import type { Credentials } from '../../rpc/security/credentials'
import { failureOf, LabFailure } from '../failure'
import type { ProcessOps } from '../observer/commands'
import { DEAD_STATES, type HostResponse } from '../protocol'
import { RemoteHost, type RemoteHostOptions } from './remote-host'
import { RemoteNode } from './remote-node'

export interface AttachedNodeOptions extends RemoteHostOptions {
  readonly credentials: Credentials
}

export class AttachedNode extends RemoteHost<AttachedNodeOptions> {
  readonly ref: NodeRef
  view: NodeView

  /** `first`: what it answered to whoever asked from outside. */
  constructor(ref: NodeRef, first: Neighbours, options: AttachedNodeOptions) {
    super(options)
    this.ref = ref
    const atMs = options.atMs()
    const port = Number(ref.address.slice(ref.address.lastIndexOf(':') + 1))
    const times = { sinceMs: atMs, startedAtMs: atMs }
    const unknown = { fingers: [], keys: 0, rpcPerSecond: 0, outside: true as const }
    this.view = { ...ref, port, state: 'running', ...times, ...beliefsOf(first), ...unknown }
  }

  get clock(): ClockOffset | null {
    return this.line?.clock ?? null
  }

  /** Begins to observe it; resolves when its first view has come, or when it refuses and stays seen from outside. */
  async open(): Promise<void> {
    const { credentials, zeroMs } = this.options
    const line = new RemoteNode({
      address: this.ref.address,
      credentials,
      zeroMs,
      batch: (batch, missed) => {
        this.isSilent = false
        // Where we found it is where it can be reached from here.
        this.onBatch(batch, missed, { address: this.ref.address, port: this.view.port })
      },
      cut: (why) => this.silent(why.message),
      silence: (isSilent) => this.silence(isSilent)
    })
    this.line = line
    try {
      await line.ready()
    } catch {
      line.close()
      this.line = null
      this.enter('running', undefined, true)
    }
  }

  /** What it answered to whoever asked from outside. */
  see(answer: Neighbours): void {
    if (this.line !== null || this.isClosed) return
    const seen = beliefsOf(answer)
    const { state, predecessor, successors, servedFrom } = this.view
    const isSame = JSON.stringify(seen) === JSON.stringify({ predecessor, successors, servedFrom })
    if (isSame && state === 'running') return
    this.view = { ...this.view, ...seen }
    if (state === 'running') this.emit([])
    else this.enter('running')
  }

  /** It does not answer, and why. A refused connection is proof that nobody is there; of anything else nobody knows. */
  silent(why: string): void {
    const { state } = this.view
    if (this.isClosed || DEAD_STATES.includes(state)) return
    this.isSilent = true
    const isGone = /ECONNREFUSED|stream ended/.test(why)
    this.enter(isGone ? (state === 'leaving' ? 'left' : 'crashed') : 'hung', `no answer: ${why}`)
  }

  async crash(): Promise<HostResponse<'crash'>> {
    // With copies elsewhere, nobody here can say which of its records were the last.
    const keysLost = this.view.views === undefined ? this.view.keys : 0
    await this.callProcess('crash', { node: this.ref.id }).catch((cause: unknown) => {
      // The line may break before the answer has left: that is what was asked for.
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
      new LabFailure('conflict', `process is none of this lab, which cannot start it: ${this.ref.id}`)
    )
  }

  callProcess<O extends keyof ProcessOps>(
    op: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']> {
    if (this.line !== null) return this.line.call(op, request)
    return Promise.reject(
      new LabFailure('conflict', `node is seen from outside, and takes no commands: ${this.ref.id}`)
    )
  }
}

function beliefsOf({
  predecessor,
  successors,
  servedFrom
}: Neighbours): Pick<NodeView, 'predecessor' | 'successors' | 'servedFrom'> {
  const named = successors.filter(({ address }) => address !== '')
  return { predecessor: predecessor.id, successors: named.map(({ id }) => id), servedFrom }
}

/** A failure of a first look as a sentence that names the address. */
export function noRingAt(address: string, cause: unknown): LabFailure {
  const { message } = failureOf(cause)
  const width = /id is not \d+ bytes: (\d+)/.exec(message)?.[1]
  if (width !== undefined)
    return new LabFailure('conflict', `ring with another id width: ${address} has ids of ${width} bytes`)
  if (message.startsWith('no node answers at')) return new LabFailure('unavailable', message)
  const refuses = /^(?:token |role may not |certificate |it speaks )/.test(message)
  return new LabFailure(
    'unavailable',
    `${refuses ? 'node refuses:' : 'no node of a ring answers at'} ${address}: ${message}`
  )
}
