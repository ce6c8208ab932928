/** Manages the lab's faults and breakpoints: starts and ends them, and keeps the host up to date. */
import { type Condition, isMessage, wordsOf } from '../../shared/model/condition'
import { type Fault, type FaultView, faultWords, isLinkFault, namesOf, nodesOf } from '../../shared/model/fault'
import type { BreakView } from '../../shared/model/held-messages'
import { nodeLabel } from '../../shared/ring/ids'
import { DEAD_STATES, type NodeView } from '../../shared/model/types'
import { type RingFacts, holds } from '../faults/conditions'
import { type FaultRequest, FaultSchedule } from '../faults/schedule'
import { failureOf } from '../host/protocol/failure'
import type { FaultsRequest, WatchRequest } from '../host/protocol/operations'
import type { HostBatch, Touched, WatchHit } from '../host/protocol/batch'
import type { HostClient } from './host-client'
import type { LabModel } from './state/model'

/** Seed for random faults, until the user sets another. */
const FIRST_SEED = 1
/** Minimum interval between updates of the faults' message counts. */
const PUBLISH_EVERY_MS = 500

export class FaultController {
  readonly #model: LabModel
  readonly #host: HostClient
  readonly #schedule: FaultSchedule
  readonly #pauseSlowMotion: (atMs: number) => boolean
  /** The lag of the nodes' time when the faults' times were last updated. */
  #lagMs = 0
  #breakpoints = new Map<string, BreakView>()
  #breakpointCount = 0
  #seedNow = FIRST_SEED
  /** How many messages each fault has affected since it was set. */
  readonly #touched = new Map<string, { messages: number; of: number }>()
  /** Why the host refused the latest crash or hang of a node, or its reversal. */
  readonly refusals = new Map<string, unknown>()
  #publishedAtMs = 0
  #sentSuspended = ''
  /** Resolves when the host has the latest update. */
  #sending: Promise<void> = Promise.resolve()

  /**
   * `onDelayedStart` is called when a fault starts after waiting for a time or a condition. `pauseSlowMotion` returns
   * false outside slow motion.
   */
  constructor(
    model: LabModel,
    host: HostClient,
    onDelayedStart: (fault: FaultView) => void,
    pauseSlowMotion: (atMs: number) => boolean = () => false
  ) {
    this.#pauseSlowMotion = pauseSlowMotion
    this.#model = model
    this.#host = host
    this.#schedule = new FaultSchedule({
      clock: model.nodeTime,
      atMs: model.atMs,
      changed: () => {
        this.#publish()
        void this.send()
      },
      begin: (fault) => this.#act(fault, 'begin'),
      end: (fault) => this.#act(fault, 'end'),
      onPhase: (phase, fault) => {
        model.emit(eventOf(phase, fault))
        const hasWaited = fault.when !== null || fault.startsAtMs !== null
        if (phase === 'began' && hasWaited) onDelayedStart(fault)
      }
    })
    model.observe({ onHostBatch: (batch) => this.#onHostBatch(batch), onHealthCheck: (facts) => this.#check(facts) })
  }

  get seed(): number {
    return this.#seedNow
  }

  get breakViews(): BreakView[] {
    return [...this.#breakpoints.values()]
  }

  /** Schedules faults. Resolves once those that start now are in effect. */
  async set(order: FaultRequest): Promise<FaultView[]> {
    const views = await this.#schedule.set(order)
    await this.#sending
    this.#prune()
    this.#checkNow()
    return views
  }

  /** Clears the faults that match `which`. Resolves to their number once they are no longer in effect. */
  async clear(which: (fault: FaultView) => boolean): Promise<number> {
    const count = await this.#schedule.clear(which)
    await this.#sending
    return count
  }

  /** Restarts all random choices from `seed`. */
  async setSeed(seed: number): Promise<void> {
    this.#seedNow = seed
    await this.send()
  }

  async setBreak(when: Condition, hold: boolean): Promise<BreakView> {
    const name = `b${++this.#breakpointCount}`
    const view: BreakView = { name, when, hold, state: 'armed', hitAtMs: null, text: null }
    this.#putBreakpoint(view)
    await this.send()
    this.#checkNow()
    return this.#breakpoints.get(name) ?? view
  }

  /** Clears one breakpoint, or all. Resolves to the number cleared. */
  async clearBreaks(name: string | undefined): Promise<number> {
    const names = name === undefined ? [...this.#breakpoints.keys()] : this.#breakpoints.has(name) ? [name] : []
    for (const one of names) this.#breakpoints.delete(one)
    if (names.length > 0) this.#model.setBreaks(this.breakViews)
    await this.send()
    return names.length
  }

  /** Sends the current faults and breakpoints to the host, if one is running. */
  send(): Promise<void> {
    this.#sending = this.#host.callIfUp('faults', this.request()).then(
      () => undefined,
      (cause: unknown) => this.#model.emit({ type: 'error', text: `faults: ${failureOf(cause).message}`, nodes: [] })
    )
    return this.#sending
  }

  /** The faults and breakpoints in the form that a host takes. */
  request(): FaultsRequest {
    const on = this.#schedule.views.filter(({ state, what }) => state === 'on' && (!isAct(what) || isSilent(what)))
    const faults = on.map(({ fault, what, flap }) => ({ fault, what, flap }))
    return { faults, seed: this.#seedNow, watches: this.#watches(), still: this.#suspendedTraces() }
  }

  get isEmpty(): boolean {
    return this.#schedule.views.length === 0 && this.#breakpoints.size === 0 && this.#seedNow === FIRST_SEED
  }

  /** Faults are timed on the nodes' clock, so slow motion keeps postponing the lab times of their starts and ends. */
  retime(): void {
    const before = this.#lagMs
    this.#lagMs = this.#model.nodeTime.lagMs
    if (this.#lagMs !== before && this.#schedule.postpone(this.#lagMs - before)) this.#publish()
  }

  hostEnded(): void {
    this.#prune()
  }

  /** Drops all faults and breakpoints, because their ring is gone. */
  reset(): void {
    this.#breakpoints.clear()
    this.refusals.clear()
    this.#schedule.reset()
    this.#model.setBreaks([])
  }

  close(): void {
    this.#schedule.close()
  }

  /** Requests whose messages are held with their deadlines suspended. Nodes in other threads must wait for them too. */
  #suspendedTraces(): number[] {
    const { held } = this.#model
    return [...new Set(held.flatMap(({ frozen, trace }) => (frozen && trace?.kind === 'request' ? [trace.trace] : [])))]
  }

  #watches(): WatchRequest[] {
    const found: WatchRequest[] = []
    for (const { group, when, state, startsAtMs } of this.#schedule.views)
      if (when !== null && isMessage(when) && state === 'waiting' && startsAtMs === null)
        if (!found.some(({ name }) => name === group))
          found.push({ name: group, message: when, pauses: false, holds: true })
    for (const { name, when, hold, state } of this.#breakpoints.values())
      if (isMessage(when) && state === 'armed') found.push({ name, message: when, pauses: true, holds: hold })
    return found
  }

  /** Removes nodes from the faults that do not affect them, or no longer do. */
  #prune(): void {
    const { nodes } = this.#model
    this.#schedule.forget((id, fault) => isOver(fault, nodes.get(id)?.state))
  }

  /** Publishes the fault list, with each fault's message counts. */
  #publish(): void {
    const { views } = this.#schedule
    for (const fault of this.#touched.keys()) if (!views.some((one) => one.fault === fault)) this.#touched.delete(fault)
    this.#publishedAtMs = this.#model.atMs()
    this.#model.setFaults(
      views.map((view) => {
        const touched = this.#touched.get(view.fault)
        return touched === undefined ? view : { ...view, touched }
      })
    )
  }

  #count(touched: readonly Touched[]): void {
    for (const { fault, messages, of } of touched) {
      const before = this.#touched.get(fault) ?? { messages: 0, of: 0 }
      this.#touched.set(fault, { messages: before.messages + messages, of: before.of + of })
    }
    if (touched.length > 0 && this.#model.atMs() - this.#publishedAtMs >= PUBLISH_EVERY_MS) this.#publish()
  }

  #onHostBatch({ nodes, removed, hits = [], touched = [], held }: HostBatch): void {
    this.#count(touched)
    if (held !== undefined && String(this.#suspendedTraces()) !== this.#sentSuspended) {
      this.#sentSuspended = String(this.#suspendedTraces())
      void this.send()
    }
    if (nodes.length + removed.length > 0 && this.#schedule.views.length > 0) {
      const gone = new Set(removed)
      const states = new Map(nodes.map((node) => [node.id, node.state]))
      this.#schedule.forget((id, fault) => gone.has(id) || isOver(fault, states.get(id)))
    }
    for (const hit of hits) void this.#hit(hit)
  }

  /** Handles a watched message that is about to be sent. The host holds it if the watch says so. */
  async #hit({ name, from, to, method, atMs }: WatchHit): Promise<void> {
    if (this.#schedule.end(name)) return
    const text = `${nodeLabel(from)} is about to send ${method} to ${nodeLabel(to)}`
    const found = this.#breakpoints.get(name)
    if (found !== undefined) return this.#hitBreakpoint(found, atMs, text)
    await this.#schedule.comeTrue(name)
    await this.#sending
    // Release the message, so that it meets the fault that it triggered.
    const caught = this.#model.held.filter(({ caughtBy }) => caughtBy === name)
    if (caught.length > 0)
      await this.#host.callIfUp('decide', { held: caught.map(({ held }) => held), decision: 'deliver', ms: 0 })
  }

  #hitBreakpoint(view: BreakView, atMs: number, text: string): void {
    const model = this.#model
    this.#putBreakpoint({ ...view, state: 'hit', hitAtMs: atMs, text })
    model.emit({ type: 'break', name: view.name, text, nodes: [] })
    // For a message breakpoint the host has already paused its clock; otherwise this pauses it.
    if (!this.#pauseSlowMotion(atMs) && !model.clock.paused) {
      const clock = { ...model.clock, paused: true }
      model.setClock(clock)
      void this.#host.callIfUp('clock', clock).catch(() => undefined)
    }
  }

  #check(facts: RingFacts): void {
    this.#schedule.check(facts)
    for (const view of this.#breakpoints.values())
      if (view.state === 'armed' && holds(view.when, facts))
        this.#hitBreakpoint(view, this.#model.atMs(), wordsOf(view.when, nodeLabel))
  }

  #checkNow(): void {
    if (this.#schedule.views.some(({ state }) => state === 'waiting') || this.#breakpoints.size > 0)
      this.#check(this.#model.facts())
  }

  #putBreakpoint(view: BreakView): void {
    this.#breakpoints.set(view.name, view)
    this.#model.setBreaks(this.breakViews)
  }

  /** Crashes or hangs nodes, or undoes that. Skips nodes whose state does not allow it. */
  async #act(fault: Fault, phase: 'begin' | 'end'): Promise<void> {
    if (!isAct(fault)) return
    // Update the fault table first, so that peers do not see the node's connections close.
    if (isSilent(fault)) await this.send()
    const model = this.#model
    const act = ACTS[fault.kind][phase]
    const suits = (id: string): boolean => {
      const state = model.nodes.get(id)?.state
      return state !== undefined && act.from(state)
    }
    const nodes = namesOf(fault.nodes).filter(suits)
    for (const node of nodes) this.refusals.delete(node)
    await Promise.all(
      nodes.map((node) =>
        this.#host.call(act.op, { node }).catch((cause: unknown) => {
          this.refusals.set(node, cause)
          const text = `${act.op} ${nodeLabel(node)}: ${failureOf(cause).message}`
          model.emit({ type: 'error', text, nodes: [node] })
        })
      )
    )
  }
}

type ActFault = Extract<Fault, { kind: 'crash' | 'hang' }>

function isAct(fault: Fault): fault is ActFault {
  return fault.kind === 'crash' || fault.kind === 'hang'
}

/** A crash that the fault table must hide from the other nodes. */
const isSilent = (fault: ActFault): boolean => fault.kind === 'crash' && fault.silent === true

const isDead = (state: NodeView['state']): boolean => DEAD_STATES.includes(state)

const ACTS = {
  crash: { begin: { op: 'crash', from: (state) => !isDead(state) }, end: { op: 'restart', from: isDead } },
  hang: {
    begin: { op: 'hang', from: (state) => state === 'running' || state === 'joining' },
    end: { op: 'resume', from: (state) => state === 'hung' }
  }
} as const satisfies Record<
  ActFault['kind'],
  Record<'begin' | 'end', { op: 'crash' | 'restart' | 'hang' | 'resume'; from: (state: NodeView['state']) => boolean }>
>

/** Whether the node's fault has ended by other means: it was restarted or resumed. */
function isOver(fault: FaultView, state: NodeView['state'] | undefined): boolean {
  if (state === undefined || fault.state !== 'on') return false
  if (fault.what.kind === 'hang') return state !== 'hung'
  return fault.what.kind === 'crash' && !isDead(state)
}

function eventOf(phase: 'set' | 'began' | 'ended' | 'cleared', { fault, group, title, what }: FaultView) {
  const text = faultWords(what, nodeLabel)
  const nodes = isLinkFault(what) && nodesOf(what).length > 8 ? [] : [...nodesOf(what)]
  return { type: 'fault', phase, fault, group, title, kind: what.kind, text, nodes } as const
}
