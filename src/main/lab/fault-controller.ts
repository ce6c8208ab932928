/** The lab's faults and breaks: when they begin and end, and what the host of the nodes has to know of them. */
import { type Condition, isMessage, wordsOf } from '../../shared/formats/condition'
import { type Fault, type FaultView, faultWords, isLinkFault, namesOf, nodesOf } from '../../shared/api/fault'
import type { BreakView } from '../../shared/api/held-messages'
import { shortId } from '../../shared/ids'
import type { NodeView } from '../../shared/model'
import { type RingFacts, holds } from '../faults/conditions'
import { type FaultOrder, FaultSchedule } from '../faults/schedule'
import { failureOf } from '../host/failure'
import {
  DEAD_STATES,
  type FaultsRequest,
  type HostBatch,
  type Touched,
  type WatchHit,
  type WatchRequest
} from '../host/protocol'
import type { HostClient } from './host-client'
import type { LabModel } from './state/model'

/** Seed of the chance in faults, until somebody names another one. */
const FIRST_SEED = 1
/** What faults do to messages is told this often at most, ms. */
const TELL_EVERY_MS = 500

export class FaultController {
  readonly #model: LabModel
  readonly #host: HostClient
  readonly #schedule: FaultSchedule
  #breaks = new Map<string, BreakView>()
  #breakCount = 0
  #seedNow = FIRST_SEED
  /** What each fault did since it was set. */
  readonly #touched = new Map<string, { messages: number; of: number }>()
  #toldAtMs = 0
  #toldStill = ''
  /** What the host was told last, and that it is being told. */
  #sending: Promise<void> = Promise.resolve()

  /** `onDelayedStart` is called when a fault starts after waiting for a time or a condition. */
  constructor(model: LabModel, host: HostClient, onDelayedStart: (fault: FaultView) => void) {
    this.#model = model
    this.#host = host
    this.#schedule = new FaultSchedule({
      clock: { deadline: timer },
      atMs: model.atMs,
      changed: () => {
        this.#tell()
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
    model.observe({ onHostBatch: (batch) => this.#absorbed(batch), onHealthCheck: (facts) => this.#look(facts) })
  }

  get seed(): number {
    return this.#seedNow
  }

  get breakViews(): BreakView[] {
    return [...this.#breaks.values()]
  }

  /** Sets faults off; resolves when the nodes suffer those that begin now. */
  async set(order: FaultOrder): Promise<FaultView[]> {
    const views = await this.#schedule.set(order)
    await this.#sending
    this.#prune()
    this.#lookNow()
    return views
  }

  /** Takes back what `which` accepts; resolves to how many when the nodes suffer them no more. */
  async clear(which: (fault: FaultView) => boolean): Promise<number> {
    const count = await this.#schedule.clear(which)
    await this.#sending
    return count
  }

  /** Starts all chance anew. */
  async setSeed(seed: number): Promise<void> {
    this.#seedNow = seed
    await this.send()
  }

  async setBreak(when: Condition, hold: boolean): Promise<BreakView> {
    const name = `b${++this.#breakCount}`
    const view: BreakView = { name, when, hold, state: 'armed', hitAtMs: null, text: null }
    this.#putBreak(view)
    await this.send()
    this.#lookNow()
    return this.#breaks.get(name) ?? view
  }

  /** Takes back a break, or all; resolves to how many there were. */
  async clearBreaks(name: string | undefined): Promise<number> {
    const names = name === undefined ? [...this.#breaks.keys()] : this.#breaks.has(name) ? [name] : []
    for (const one of names) this.#breaks.delete(one)
    if (names.length > 0) this.#model.setBreaks(this.breakViews)
    await this.send()
    return names.length
  }

  /** Tells a host that has just been started, or all of them. */
  send(): Promise<void> {
    this.#sending = this.#host.callIfUp('faults', this.request()).then(
      () => undefined,
      (cause: unknown) => this.#model.emit({ type: 'error', text: `faults: ${failureOf(cause).message}`, nodes: [] })
    )
    return this.#sending
  }

  /** What a host has to know. */
  request(): FaultsRequest {
    const on = this.#schedule.views.filter(({ state, what }) => state === 'on' && (!isAct(what) || isSilent(what)))
    const faults = on.map(({ fault, what, flap }) => ({ fault, what, flap }))
    return { faults, seed: this.#seedNow, watches: this.#watches(), still: this.#still() }
  }

  get isEmpty(): boolean {
    return this.#schedule.views.length === 0 && this.#breaks.size === 0 && this.#seedNow === FIRST_SEED
  }

  /** Every node went down with its host. */
  hostEnded(): void {
    this.#prune()
  }

  /** The ring that it was about is gone. */
  reset(): void {
    this.#breaks.clear()
    this.#schedule.reset()
    this.#model.setBreaks([])
  }

  /** No timer is left behind. */
  close(): void {
    this.#schedule.close()
  }

  /** Requests whose messages are in hand with their deadlines standing still: nodes in other threads wait for them as well. */
  #still(): number[] {
    const { held } = this.#model
    return [...new Set(held.flatMap(({ frozen, trace }) => (frozen && trace?.kind === 'request' ? [trace.trace] : [])))]
  }

  #watches(): WatchRequest[] {
    const found: WatchRequest[] = []
    for (const { group, when, state, startsAtMs } of this.#schedule.views)
      if (when !== null && isMessage(when) && state === 'waiting' && startsAtMs === null)
        if (!found.some(({ name }) => name === group))
          found.push({ name: group, message: when, pauses: false, holds: true })
    for (const { name, when, hold, state } of this.#breaks.values())
      if (isMessage(when) && state === 'armed') found.push({ name, message: when, pauses: true, holds: hold })
    return found
  }

  /** Drops the nodes that do not suffer their faults, or not any more. */
  #prune(): void {
    const { nodes } = this.#model
    this.#schedule.forget((id, fault) => isOver(fault, nodes.get(id)?.state))
  }

  /** The list as everybody sees it, with what each fault did so far. */
  #tell(): void {
    const { views } = this.#schedule
    for (const fault of this.#touched.keys()) if (!views.some((one) => one.fault === fault)) this.#touched.delete(fault)
    this.#toldAtMs = this.#model.atMs()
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
    if (touched.length > 0 && this.#model.atMs() - this.#toldAtMs >= TELL_EVERY_MS) this.#tell()
  }

  #absorbed({ nodes, removed, hits = [], touched = [], held }: HostBatch): void {
    this.#count(touched)
    if (held !== undefined && String(this.#still()) !== this.#toldStill) {
      this.#toldStill = String(this.#still())
      void this.send()
    }
    if (nodes.length + removed.length > 0 && this.#schedule.views.length > 0) {
      const gone = new Set(removed)
      const states = new Map(nodes.map((node) => [node.id, node.state]))
      this.#schedule.forget((id, fault) => gone.has(id) || isOver(fault, states.get(id)))
    }
    for (const hit of hits) void this.#hit(hit)
  }

  /** A message that somebody waited for is about to be sent, and waits in the tray if it is wanted there. */
  async #hit({ name, from, to, method, atMs }: WatchHit): Promise<void> {
    if (this.#schedule.end(name)) return
    const text = `${shortId(from)} is about to send ${method} to ${shortId(to)}`
    const found = this.#breaks.get(name)
    if (found !== undefined) return this.#hitBreak(found, atMs, text)
    await this.#schedule.comeTrue(name)
    await this.#sending
    // It goes on its way, and meets what it set off.
    const mine = this.#model.held.filter(({ caughtBy }) => caughtBy === name)
    if (mine.length > 0)
      await this.#host.callIfUp('decide', { held: mine.map(({ held }) => held), decision: 'deliver', ms: 0 })
  }

  #hitBreak(view: BreakView, atMs: number, text: string): void {
    const model = this.#model
    this.#putBreak({ ...view, state: 'hit', hitAtMs: atMs, text })
    model.emit({ type: 'break', name: view.name, text, nodes: [] })
    // The host stopped its clock at that moment, or is told now.
    if (!model.clock.paused) {
      const clock = { ...model.clock, paused: true }
      model.setClock(clock)
      void this.#host.callIfUp('clock', clock).catch(() => undefined)
    }
  }

  #look(facts: RingFacts): void {
    this.#schedule.check(facts)
    for (const view of this.#breaks.values())
      if (view.state === 'armed' && holds(view.when, facts))
        this.#hitBreak(view, this.#model.atMs(), wordsOf(view.when, shortId))
  }

  #lookNow(): void {
    if (this.#schedule.views.some(({ state }) => state === 'waiting') || this.#breaks.size > 0)
      this.#look(this.#model.facts())
  }

  #putBreak(view: BreakView): void {
    this.#breaks.set(view.name, view)
    this.#model.setBreaks(this.breakViews)
  }

  /** Crashes and hangs nodes, or takes that back; of nodes that it does not suit, nothing is done. */
  async #act(fault: Fault, phase: 'begin' | 'end'): Promise<void> {
    if (!isAct(fault)) return
    // The others must not hear how its connections end.
    if (isSilent(fault)) await this.send()
    const model = this.#model
    const act = ACTS[fault.kind][phase]
    const suits = (id: string): boolean => {
      const state = model.nodes.get(id)?.state
      return state !== undefined && act.from(state)
    }
    const nodes = namesOf(fault.nodes).filter(suits)
    await Promise.all(
      nodes.map((node) =>
        this.#host.call(act.op, { node }).catch((cause: unknown) => {
          const text = `${act.op} ${shortId(node)}: ${failureOf(cause).message}`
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

/** A crash of which only the table can keep the news from the others. */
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

/** Whether a node is out of its fault by some other way: somebody restarted or resumed it. */
function isOver(fault: FaultView, state: NodeView['state'] | undefined): boolean {
  if (state === undefined || fault.state !== 'on') return false
  if (fault.what.kind === 'hang') return state !== 'hung'
  return fault.what.kind === 'crash' && !isDead(state)
}

function eventOf(phase: 'set' | 'began' | 'ended' | 'cleared', { fault, group, title, what }: FaultView) {
  const text = faultWords(what, shortId)
  const nodes = isLinkFault(what) && nodesOf(what).length > 8 ? [] : [...nodesOf(what)]
  return { type: 'fault', phase, fault, group, title, kind: what.kind, text, nodes } as const
}

function timer(delayMs: number, task: () => void): () => void {
  const handle = setTimeout(task, delayMs)
  handle.unref()
  return () => clearTimeout(handle)
}
