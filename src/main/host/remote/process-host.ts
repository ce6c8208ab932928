/**
 * A node in a process of its own as a host of one node. What happens to a process happens to it for real: a crash is
 * SIGKILL, a hang is SIGSTOP. It stays on the list when its process has ended, and can be started again.
 */
import type { Id } from '../../../shared/ids'
import type { ClockView, LabSettings, NodeView } from '../../../shared/model'
import { Credentials } from '../../rpc/security/credentials'
import { RingTls } from '../../rpc/security/ring-tls'
import { LabFailure } from '../failure'
import type { ProcessOps } from '../observer/commands'
import type { FaultsRequest, HostBatch, HostResponse } from '../protocol'
import { RemoteHost, type RemoteHostOptions, type NodeOrder } from './remote-host'
import { type Listening, NodeChild, type NodeProgram } from './child-process'
import { RemoteNode } from './remote-node'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../real-timer'

/** A joiner is no longer waited for after this, ms: a paused ring moves no ranges. */
const READY_TIMEOUT_MS = 10_000
/** How long a process may take until it says where it is, ms. */
const SPAWN_TIMEOUT_MS = 60_000

export interface ProcessHostOptions extends RemoteHostOptions {
  readonly program: NodeProgram
  /** What holds for all nodes at this moment. */
  known(): { settings: LabSettings; clock?: ClockView; faults?: FaultsRequest }
  /** Whether the ring has a node of this id. */
  isTaken(id: Id): boolean
}

/** The id that a process came up with belongs to another node; another port may have another one. */
export class TakenId extends LabFailure {
  constructor(id: Id) {
    super('conflict', `duplicate id: ${id}`)
  }
}

export class ProcessHost extends RemoteHost<ProcessHostOptions> {
  /** It is of this machine, whose clock is ours. */
  readonly clock = null
  view: NodeView | null = null
  #child: NodeChild | null = null

  /** Starts the process; resolves when its node serves. Rejects with LabFailure and the last that the process said. */
  async start(order: NodeOrder): Promise<NodeView> {
    if (this.isClosed) throw new LabFailure('cancelled', 'lab was reset')
    if (this.#child !== null) throw new LabFailure('conflict', `node is starting: ${order.id}`)
    const { options } = this
    const child = new NodeChild(options.program, argsOf(order, options.known().settings), undefined, order.ring)
    this.#child = child
    const isFirst = this.view === null
    const self = await soon(child, (id) => isFirst && options.isTaken(id)).catch((cause: unknown) => {
      child.kill()
      this.#child = null
      throw cause
    })
    this.view = { ...(this.view ?? newRow(self, options.atMs())), process: { pid: child.pid } }
    this.reportedState = 'starting'
    this.enter('starting', undefined, isFirst)
    const line = new RemoteNode({
      address: self.address,
      credentials: Credentials.showing(child.token, order.ring?.tls && new RingTls(order.ring.tls)),
      zeroMs: options.zeroMs,
      batch: (batch, missed) => this.#heardOf(child, batch, missed),
      silence: (isSilent) => this.silence(isSilent)
    })
    this.line = line
    const over = child.ended.then((how) => {
      this.#ended(child, how)
      throw new LabFailure('unavailable', child.why(how))
    })
    over.catch(() => undefined)
    await Promise.race([over, this.#join(child, line)])
    return this.#seen()
  }

  /** Each thing is looked up when it is told: it may have changed while the process started. */
  async #join(child: NodeChild, line: RemoteNode): Promise<void> {
    const { known } = this.options
    await line.ready()
    await line.call('feed', { threads: 2 })
    await line.call('settings', { settings: known().settings })
    for (const op of ['clock', 'faults'] as const) {
      const request = known()[op]
      if (request !== undefined) await line.call(op, request)
    }
    await withTimeout(REAL_TIMER, child.running, READY_TIMEOUT_MS)
    // This answer comes after all that the node did until then.
    await this.callProcess('sync', {})
  }

  /** SIGKILL. Resolves when the process is gone; the index of the ring knows what was lost. */
  async crash(): Promise<HostResponse<'crash'>> {
    const child = this.#up()
    child.kill()
    await child.ended
    return { node: this.#seen(), keysLost: 0 }
  }

  /** SIGSTOP. */
  async suspend(): Promise<NodeView> {
    this.#up().suspend()
    this.isSilent = true
    this.enter('hung')
    return this.#seen()
  }

  /** SIGCONT. Resolves when it answers again. */
  async resume(): Promise<NodeView> {
    this.#up().resume()
    await this.callProcess('sync', {})
    this.silence(false)
    return this.#seen()
  }

  /** The process ends when its keys are in other hands; it stays when nobody takes them. */
  async leave(abandonKeys: boolean): Promise<HostResponse<'leave'>> {
    const child = this.#up()
    const { id } = this.#seen()
    const answer = await this.callProcess('leave', { node: id, abandonKeys })
    if (answer.unfinished === undefined) await child.ended
    return { ...answer, node: this.#seen() }
  }

  /** Leaves, or goes on leaving: Ctrl+C in a terminal reaches the process too. */
  async handOver(): Promise<void> {
    const { ended } = this.#up()
    await this.leave(false).catch(() => ended)
  }

  /** Rejects with LabFailure where the process does not answer. */
  callProcess<O extends keyof ProcessOps>(
    op: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']> {
    if (this.line === null) return Promise.reject(this.#notUp())
    return this.line.call(op, request)
  }

  /** Ends the process at once, and tells nobody. */
  override async close(): Promise<void> {
    void super.close()
    this.#child?.kill()
    await this.#child?.ended
  }

  #seen(): NodeView {
    if (this.view === null) throw new LabFailure('internal', 'process has not said who it is')
    return this.view
  }

  #up(): NodeChild {
    if (this.#child === null || this.line === null) throw this.#notUp()
    return this.#child
  }

  #notUp(): LabFailure {
    return new LabFailure('conflict', `node is ${this.view?.state ?? 'starting'}: ${this.view?.id ?? ''}`)
  }

  #heardOf({ pid }: NodeChild, batch: HostBatch, missed: number): void {
    if (!this.isSilent) return this.onBatch(batch, missed, { process: { pid } })
    // What it says while it is being stopped was true before.
    const { state, sinceMs } = this.#seen()
    const events = batch.events.filter(({ type }) => type !== 'node-state')
    this.onBatch({ ...batch, events }, missed, { state, sinceMs, process: { pid } })
  }

  /** The process is gone, whoever ended it. */
  #ended(child: NodeChild, how: string): void {
    this.line?.close()
    this.line = null
    this.#child = null
    this.isSilent = false
    const { state } = this.#seen()
    if (how === 'exit code 0') this.enter('left')
    else this.enter(state === 'starting' || state === 'joining' ? 'failed' : 'crashed', child.why(how))
  }
}

/** Where the process listens. Rejects when it ended before, says nothing, or has the id of another node. */
async function soon(child: NodeChild, isTaken: (id: Id) => boolean): Promise<Listening> {
  const found = await withTimeout(REAL_TIMER, child.listening, SPAWN_TIMEOUT_MS)
  if (found === null) throw new LabFailure('timeout', child.why(`it said nothing in ${SPAWN_TIMEOUT_MS / 1000} s`))
  if (isTaken(found.id)) throw new TakenId(found.id)
  return found
}

function argsOf({ id, port, contacts }: NodeOrder, settings: LabSettings): string[] {
  const { bits, successors, stabilizeIntervalMs, replicas = 1 } = settings
  return [
    ...['--listen', String(port), '--bits', String(bits), '--successors', String(successors)],
    ...['--stabilize', `${stabilizeIntervalMs}ms`, '--replicas', String(replicas)],
    ...(id === null ? [] : ['--id', id]),
    ...(contacts.length === 0 ? [] : ['--join', ...contacts])
  ]
}

function newRow({ id, address }: Listening, atMs: number): NodeView {
  const port = Number(address.slice(address.lastIndexOf(':') + 1))
  const beliefs = { predecessor: id, successors: [], fingers: [], servedFrom: null }
  return {
    id,
    address,
    port,
    state: 'starting',
    sinceMs: atMs,
    startedAtMs: atMs,
    ...beliefs,
    keys: 0,
    rpcPerSecond: 0
  }
}
