/**
 * A simulated world for Raft alone: nodes with disks, a network that drops and delays messages, and hooks for faults.
 */
import { SPACE_160 } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import type { RaftView } from '../../../../shared/model/services/raft'
import type { EventFields } from '../../../../shared/model/services/words'
import { ChordError, Unsent } from '../../../chord/errors'
import { RaftGroup } from '../../../chord/services/raft/group'
import type { RaftMethods } from '../../../chord/services/raft/messages'
import type { RaftContext } from '../../../chord/services/raft/driver'
import type { PersistentState } from '../../../chord/services/raft/state'
import { RaftInvariants } from '../../../chord/services/raft/invariants'
import type { BrokenPredicate } from '../../../chord/services/service'
import { DisciplinedClock } from '../../../chord/disciplined-clock'
import { bytesOf } from '../../../faults/message'
import { SimClock } from '../../../sim/clock'
import { SimRandom } from '../../../sim/random'

export interface SimNode {
  ref: NodeRef
  disk: { readonly name: string; saved: PersistentState | null }
  /** Null while it is down. */
  service: RaftGroup | null
  /** Tasks that wait for it to resume; null while it runs. */
  paused: (() => void)[] | null
  /** Limits the bandwidth of the requests to it. They queue until `freeAtMs`. */
  link?: { readonly bytesPerSecond: number; freeAtMs: number }
}

/** The network and disk conditions of a run. */
export interface NetworkConditions {
  readonly latencyMs: number
  readonly loss: number
  /** Fraction of requests that are duplicated. */
  readonly duplicates: number
  /** 0 for a disk that writes synchronously. */
  readonly writeMs: number
}

/** The longest delay of a duplicate request, ms. */
const LATEST_MS = 3_000

export class RaftWorld {
  readonly clock = new SimClock()
  readonly random: SimRandom
  readonly nodes: readonly SimNode[]
  readonly #conditions: NetworkConditions
  readonly #invariants = new RaftInvariants()
  readonly #views = new Map<string, RaftView>()
  readonly broken: BrokenPredicate[] = []
  /** One side of a partition: no message passes between these nodes and the others. */
  apart: ReadonlySet<string> = new Set()
  /** Whether the link from one node to another is cut. */
  isCut = (_from: SimNode, _to: SimNode): boolean => false
  /** Models a lab that stays paused: protocol timers that are set from now on never fire. */
  isPaused = false
  /** The number of leaders elected. */
  elections = 0
  /** Called for each event that a node emits. */
  onEvent = (_node: SimNode, _what: string, _facts: EventFields): void => {}
  #disks = 0

  constructor(seed: string, size: number, conditions: NetworkConditions) {
    this.random = new SimRandom(seed)
    this.#conditions = conditions
    this.nodes = Array.from({ length: size }, (_, i) => {
      const ref = { id: `${i}`.repeat(4), address: `n${i}` }
      return { ref, disk: this.#emptyDisk(), service: null, paused: null }
    })
    for (const node of this.nodes) this.start(node)
  }

  start(node: SimNode): void {
    node.service = new RaftGroup(this.#context(node))
    this.#check(node)
  }

  crash(node: SimNode): void {
    this.thaw(node)
    node.service?.halt()
    node.service = null
    this.#views.delete(node.ref.id)
  }

  wipe(node: SimNode): void {
    node.disk = this.#emptyDisk()
  }

  pause(node: SimNode): void {
    node.paused ??= []
  }

  thaw(node: SimNode): void {
    const waiting = node.paused ?? []
    node.paused = null
    for (const task of waiting) task()
  }

  /** The node that considers itself leader; undefined if there is none, or several. */
  leader(): SimNode | undefined {
    const leaders = this.nodes.filter((one) => one.service?.view()?.role === 'leader')
    return leaders.length === 1 ? leaders[0] : undefined
  }

  #emptyDisk(): SimNode['disk'] {
    return { name: `disk${this.#disks++}`, saved: null }
  }

  /** Wraps a task so that it runs only in this incarnation of the node, and waits while the node is paused. */
  #in(node: SimNode, service: RaftGroup | null, task: () => void): () => void {
    return () => {
      if (node.service !== service) return
      if (node.paused === null) task()
      else node.paused.push(this.#in(node, service, task))
    }
  }

  #context(node: SimNode): RaftContext {
    const later = (delayMs: number, task: () => void) => {
      // The service may still be under construction, so read `node.service` when the timer fires.
      let cancel = (): void => {}
      cancel = this.clock.schedule(delayMs, () => this.#in(node, node.service, task)())
      return () => cancel()
    }
    const clock = new DisciplinedClock({
      now: () => this.clock.now(),
      wall: () => this.clock.wall(),
      schedule: (delayMs, task) => (this.isPaused ? () => {} : later(delayMs, task)),
      deadline: later
    })
    const { disk } = node
    return {
      self: node.ref,
      clock,
      random: this.random,
      space: SPACE_160,
      hash: (text) => text,
      keep: () => (work) => work(),
      durable: { disk: disk.name, read: () => disk.saved, write: (state) => this.#write(node, disk, state) },
      peers: () => this.nodes.map((one) => one.ref),
      call: (to, method, request, timeoutMs) => this.#call(node, to, method, request, timeoutMs),
      emit: (what, facts) => {
        if (what === 'role' && facts.role === 'leader') this.elections++
        this.onEvent(node, what, facts)
        this.broken.push(...this.#invariants.onEvent(node.ref.id, what, facts))
      },
      changed: () => this.#check(node)
    }
  }

  #check(node: SimNode): void {
    const view = node.service?.view() ?? null
    if (view === null) this.#views.delete(node.ref.id)
    else this.#views.set(node.ref.id, view)
    this.broken.push(...this.#invariants.check(this.#views))
  }

  #write(node: SimNode, disk: SimNode['disk'], state: PersistentState): Promise<void> | null {
    const { writeMs } = this.#conditions
    if (writeMs === 0) {
      disk.saved = state
      return null
    }
    const { service } = node
    return new Promise((resolve) => {
      // All writes take equally long, so they complete in order.
      this.clock.schedule(writeMs, () => {
        if (node.service !== service) return
        disk.saved = state
        this.#in(node, service, resolve)()
      })
    })
  }

  #call<M extends keyof RaftMethods>(
    from: SimNode,
    ref: NodeRef,
    method: M,
    request: RaftMethods[M]['request'],
    timeoutMs: number
  ): Promise<RaftMethods[M]['response']> {
    const to = this.nodes.find((one) => one.ref.id === ref.id) as SimNode
    const { service } = from
    return new Promise((resolve, reject) => {
      const settle = (end: () => void): (() => void) =>
        this.#in(from, service, () => {
          cancel()
          end()
        })
      const back = (end: () => void): void => this.#travel(to, from, settle(end))
      const fail = (cause: unknown): void => back(() => reject(ChordError.from(cause)))
      const late = (): void => reject(new ChordError('timeout', `no answer in ${timeoutMs} ms: ${method}`))
      const cancel = this.clock.schedule(timeoutMs, settle(late))
      const arrive = (): void => {
        const callee = to.service
        if (callee === null || to.ref.address !== ref.address) return fail(new Unsent(`no listener: ${ref.address}`))
        const answer = async (): Promise<RaftMethods[M]['response']> => callee.answers[method](request, timeoutMs)
        this.#in(to, callee, () => void answer().then((response) => back(() => resolve(response)), fail))()
      }
      if (to.link === undefined) this.#travel(from, to, arrive)
      else {
        const nowMs = this.clock.now()
        to.link.freeAtMs = Math.max(nowMs, to.link.freeAtMs) + (1000 * bytesOf(request)) / to.link.bytesPerSecond
        this.clock.schedule(to.link.freeAtMs - nowMs, () => this.#travel(from, to, arrive))
      }
      // Client commands are rare among the messages, and their duplicates can do the most harm.
      if (!this.random.chance(this.#conditions.duplicates * (method === 'raftAsk' ? 5 : 1))) return
      // Late enough for other clients to have written in between.
      this.clock.schedule(this.random.magnitude(1, LATEST_MS), () => this.#travel(from, to, arrive))
    })
  }

  #travel(from: SimNode, to: SimNode, arrive: () => void): void {
    const { latencyMs, loss } = this.#conditions
    const isLost = this.random.chance(loss)
    this.clock.schedule(latencyMs * (0.5 + this.random.next() ** 4 * 4), () => {
      if (!isLost && !this.isCut(from, to) && this.apart.has(from.ref.id) === this.apart.has(to.ref.id)) arrive()
    })
  }
}
