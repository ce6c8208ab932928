/** A process with one node, on this machine or another one: a host that is asked over the network. */
import type { ClockOffset } from '../../../shared/api/responses'
import type { LossCounts, NodeState, NodeView } from '../../../shared/model'
import type { Id } from '../../../shared/ids'
import type { ProcessOps } from '../observer/commands'
import {
  DEAD_STATES,
  type Handlers,
  type HostBatch,
  type HostOp,
  type HostRequest,
  type HostResponse,
  type Timed
} from '../protocol'
import type { RemoteNode } from './remote-node'
import type { RingToEnter } from './child-process'

export interface RemoteHostOptions {
  /** Time of day at the zero of lab time, ms since 1970. */
  readonly zeroMs: number
  atMs(): number
  send(batch: HostBatch): void
}

export abstract class RemoteHost<Options extends RemoteHostOptions = RemoteHostOptions> {
  /** A pool holds it beside threads, which are hosts as well. */
  readonly host = this
  /** Until when it has told everything, lab time, ms. */
  reportedUntilMs = -Infinity
  /** The node as it was last seen; null before it is known who it is. */
  abstract view: NodeView | null
  /** Its clock, where another machine may have it. */
  abstract readonly clock: ClockOffset | null
  protected readonly options: Options
  protected line: RemoteNode | null = null
  protected isSilent = false
  protected isClosed = false
  /** The state that the node itself told last. */
  protected reportedState: NodeState = 'running'
  /** What happens to the process itself; all else is asked of its node. */
  readonly #own: Handlers = {
    crash: () => this.crash(),
    crashMany: () => this.crash(),
    hang: async () => ({ node: await this.suspend() }),
    resume: async () => ({ node: await this.resume() }),
    leave: ({ abandonKeys }) => this.leave(abandonKeys),
    rpcs: async (request) => {
      if (!this.answers) return { rows: [] }
      const [{ rows }, use] = await Promise.all([this.callProcess('rpcs', request), this.callProcess('use', {})])
      return { rows, use: this.clock === null ? use : { ...use, clock: this.clock } }
    }
  }

  constructor(options: Options) {
    this.options = options
  }

  /** Whether it answers commands at this moment. */
  get answers(): boolean {
    return this.line !== null && !this.isSilent && !DEAD_STATES.includes(this.view?.state ?? 'starting')
  }

  /** How far the times that it tells may be off from ours, ms. */
  get errorMs(): number {
    return this.line?.errorMs ?? 0
  }

  /** Stands before the names that the node gives to messages in hand. */
  get prefix(): string {
    return `${this.view?.id.slice(0, 8) ?? ''}.`
  }

  /** Rejects with LabFailure, also where it does not answer. */
  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    const own = this.#own[op] as ((request: HostRequest<O>) => Promise<HostResponse<O>>) | undefined
    return own?.(request) ?? (this.callProcess(op as keyof ProcessOps, request as never) as Promise<never>)
  }

  /** Nothing is told of it any more. */
  async close(): Promise<void> {
    this.isClosed = true
    this.line?.close()
  }

  /** The process stands still, or goes on as it was: then it tells nothing by itself, because nothing has changed for it. */
  protected silence(isSilent: boolean): void {
    if (this.view === null || DEAD_STATES.includes(this.view.state)) return
    this.isSilent = isSilent
    if (isSilent) this.enter('hung', 'no answer: its process is silent')
    else if (this.view.state === 'hung') this.enter(this.reportedState)
  }

  /** Passes a batch of the node on, with its view as `seen` from here. */
  protected onBatch(batch: HostBatch, missed: number, seen: Partial<NodeView>): void {
    if (this.isClosed || this.view === null) return
    const { id } = this.view
    const node = batch.nodes.at(-1)
    this.reportedState = node?.state ?? this.reportedState
    if (node !== undefined) this.view = { ...node, ...seen }
    const atMs = this.options.atMs()
    const gap: Timed[] =
      missed === 0 ? [] : [{ type: 'error', text: `batches of ${id} missed: ${missed}`, nodes: [id], atMs }]
    this.options.send({ ...batch, nodes: node === undefined ? [] : [this.view], events: [...batch.events, ...gap] })
  }

  /** Tells of a state that is seen from here, and that the node cannot tell. `isFirst`: it is new on the list. */
  protected enter(state: NodeState, reason?: string, isFirst = false): void {
    if (this.view === null || this.isClosed || (this.view.state === state && !isFirst)) return
    const { reason: _, ...view } = this.view
    const atMs = this.options.atMs()
    const why = reason === undefined ? {} : { reason }
    const copies = view.views === undefined ? {} : { views: [], copies: 0 }
    const none = DEAD_STATES.includes(state) ? { keys: 0, rpcPerSecond: 0, servedFrom: null, ...copies } : {}
    this.view = { ...view, state, sinceMs: atMs, ...why, ...none }
    const before = isFirst ? null : view.state
    const { id: node, address, keys } = view
    const events: Timed[] = [{ type: 'node-state', node, address, before, after: state, atMs, ...why }]
    // With one copy, the number that it told last is all that is known of what went with it.
    if ((state !== 'crashed' && state !== 'hung') || view.views !== undefined || keys === 0) return this.emit(events)
    this.emit([...events, { type: 'keys-lost', node, cause: state, keys, sample: [], atMs }], { [state]: keys })
  }

  protected emit(events: Timed[], losses: LossCounts = {}): void {
    if (this.view === null) return
    const none = { removed: [], tasks: [], droppedPulses: 0, rpcs: 0, starting: null, losses }
    const counts = DEAD_STATES.includes(this.view.state) ? { keys: 0, density: [] } : {}
    this.options.send({ ...none, atMs: this.options.atMs(), nodes: [this.view], events, ...counts })
  }

  abstract start(order: NodeOrder): Promise<NodeView>
  protected abstract crash(): Promise<HostResponse<'crash'>>
  protected abstract suspend(): Promise<NodeView>
  protected abstract resume(): Promise<NodeView>
  protected abstract leave(abandonKeys: boolean): Promise<HostResponse<'leave'>>
  protected abstract callProcess<O extends keyof ProcessOps>(
    op: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']>
}

/** What a process is to know before its first word. */
export interface NodeOrder {
  id: Id | null
  port: number
  /** Addresses of nodes whose ring it joins; none to begin one. */
  contacts: readonly string[]
  /** The ring asks its nodes for something. */
  ring?: RingToEnter | undefined
}
