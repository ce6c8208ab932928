/**
 * A node of a process that is none of this lab's. Where it takes our token it is observed and commanded like one of ours;
 * else it is seen from outside: its neighbours are known, and nothing else is guessed.
 */
import type { ClockOffset } from '../../../shared/answers'
import type { NodeRef, NodeState, NodeView } from '../../../shared/model'
import type { Neighbours } from '../../chord/messages'
import type { Credentials } from '../../rpc/credentials'
import { failureOf, LabFailure } from '../failure'
import type { ProcessOps } from '../observed/commands'
import { DEAD_STATES, type HostBatch, type HostResponse, type Timed } from '../protocol'
import { RemoteHost } from './remote-host'
import { RemoteNode } from './remote-node'

export interface AttachedNodeOptions {
  readonly credentials: Credentials
  readonly zeroMs: number
  atMs(): number
  send(batch: HostBatch): void
}

export class AttachedNode extends RemoteHost {
  readonly ref: NodeRef
  private readonly options: AttachedNodeOptions
  private line: RemoteNode | null = null
  private row: NodeView
  private isClosed = false
  private isSilent = false
  /** The state that the node itself told last. */
  private toldState: NodeState = 'running'

  /** `first`: what it answered to whoever asked from outside. */
  constructor(ref: NodeRef, first: Neighbours, options: AttachedNodeOptions) {
    super()
    this.ref = ref
    this.options = options
    const atMs = options.atMs()
    const port = Number(ref.address.slice(ref.address.lastIndexOf(':') + 1))
    const times = { sinceMs: atMs, startedAtMs: atMs }
    const unknown = { fingers: [], keys: 0, rpcPerSecond: 0, outside: true as const }
    this.row = { ...ref, port, state: 'running', ...times, ...beliefsOf(first), ...unknown }
  }

  get view(): NodeView {
    return this.row
  }

  get answers(): boolean {
    return this.line !== null && !this.isSilent
  }

  get clock(): ClockOffset | null {
    return this.line?.clock ?? null
  }

  get errorMs(): number {
    return this.line?.errorMs ?? 0
  }

  /** Begins to observe it; resolves when its first view has come, or when it refuses and stays seen from outside. */
  async open(): Promise<void> {
    const { credentials, zeroMs } = this.options
    const line = new RemoteNode({
      address: this.ref.address,
      credentials,
      zeroMs,
      batch: (batch, missed) => this.heard(batch, missed),
      cut: (why) => this.silent(why.message),
      silence: (isSilent) => (isSilent ? this.silent('its process is silent') : this.answersAgain())
    })
    this.line = line
    try {
      await line.ready()
    } catch {
      line.close()
      this.line = null
      this.tell([this.changeOf(null, 'running')])
    }
  }

  /** What it answered to whoever asked from outside. */
  see(answer: Neighbours): void {
    if (this.line !== null || this.isClosed) return
    const seen = beliefsOf(answer)
    const { state, predecessor, successors, servedFrom } = this.row
    const isSame = JSON.stringify(seen) === JSON.stringify({ predecessor, successors, servedFrom })
    if (isSame && state === 'running') return
    const { reason: _, ...row } = this.row
    this.row = { ...row, ...seen, state: 'running' }
    this.tell(state === 'running' ? [] : [this.changeOf(state, 'running')])
  }

  /** It does not answer, and why. A refused connection is proof that nobody is there; of anything else nobody knows. */
  silent(why: string): void {
    const { state } = this.row
    if (this.isClosed || DEAD_STATES.includes(state)) return
    this.isSilent = true
    const isGone = /ECONNREFUSED|stream ended/.test(why)
    const now = isGone ? (state === 'leaving' ? 'left' : 'crashed') : 'hung'
    if (now !== state) this.enter(now, `no answer: ${why}`)
  }

  /** The node goes on as it was: it tells nothing by itself, because nothing has changed for it. */
  private answersAgain(): void {
    this.isSilent = false
    if (this.row.state === 'hung') this.enter(this.toldState)
  }

  async crash(): Promise<HostResponse<'crash'>> {
    const { keys } = this.row
    const answer = await this.ask('crash', { node: this.ref.id }).catch((cause: unknown) => {
      // The line may break before the answer has left: that is what was asked for.
      if (['cancelled', 'unavailable'].includes(failureOf(cause).code)) return { keysLost: keys }
      throw cause
    })
    this.enter('crashed')
    return { node: this.row, keysLost: answer.keysLost }
  }

  async suspend(): Promise<NodeView> {
    await this.ask('hang', { node: this.ref.id })
    return this.row
  }

  async resume(): Promise<NodeView> {
    await this.ask('resume', { node: this.ref.id })
    return this.row
  }

  async leave(abandonKeys: boolean): Promise<HostResponse<'leave'>> {
    const answer = await this.ask('leave', { node: this.ref.id, abandonKeys })
    if (answer.unfinished === undefined) this.enter('left')
    return { ...answer, node: this.row }
  }

  start(): Promise<NodeView> {
    return Promise.reject(
      new LabFailure('conflict', `process is none of this lab, which cannot start it: ${this.ref.id}`)
    )
  }

  ask<O extends keyof ProcessOps>(op: O, request: ProcessOps[O]['request']): Promise<ProcessOps[O]['response']> {
    if (this.line !== null) return this.line.ask(op, request)
    return Promise.reject(
      new LabFailure('conflict', `node is seen from outside, and takes no commands: ${this.ref.id}`)
    )
  }

  async close(): Promise<void> {
    this.isClosed = true
    this.line?.close()
  }

  private heard(batch: HostBatch, missed: number): void {
    this.isSilent = false
    const [node] = batch.nodes.slice(-1)
    this.toldState = node?.state ?? this.toldState
    // Where we found it is where it can be reached from here.
    if (node !== undefined) this.row = { ...node, address: this.ref.address, port: this.row.port }
    const { id } = this.ref
    const atMs = this.options.atMs()
    const gap: Timed[] =
      missed === 0 ? [] : [{ type: 'error', text: `batches of ${id} missed: ${missed}`, nodes: [id], atMs }]
    this.options.send({ ...batch, nodes: node === undefined ? [] : [this.row], events: [...batch.events, ...gap] })
  }

  private enter(state: NodeState, reason?: string): void {
    const before = this.row.state
    if (before === state) return
    const { reason: _, ...row } = this.row
    const why = reason === undefined ? {} : { reason }
    this.row = { ...row, state, sinceMs: this.options.atMs(), ...why }
    this.tell([{ ...this.changeOf(before, state), ...why }])
  }

  private changeOf(before: NodeState | null, after: NodeState): Extract<Timed, { type: 'node-state' }> {
    const { id: node, address } = this.ref
    return { type: 'node-state', node, address, before, after, atMs: this.options.atMs() }
  }

  private tell(events: Timed[]): void {
    const none = { removed: [], tasks: [], droppedPulses: 0, rpcs: 0, starting: null, losses: {} }
    const counts = DEAD_STATES.includes(this.row.state) ? { keys: 0, density: [] } : {}
    this.options.send({ ...none, atMs: this.options.atMs(), nodes: [this.row], events, ...counts })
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
