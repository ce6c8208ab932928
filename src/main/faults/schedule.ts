/**
 * Starts and ends faults. A fault starts immediately, after a delay or on a condition, and lasts for a set time or
 * until cleared. The schedule lists all active and waiting faults, and reports every change of that list.
 */
import { exactLabel } from '../../shared/ring/ids'
import { type Condition, isMessage } from '../../shared/model/condition'
import {
  type Fault,
  type FaultView,
  faultWords,
  isLinkFault,
  namesOf,
  nodesOf,
  targetOf
} from '../../shared/model/fault'
import type { Cancel, Clock } from '../chord/ports'
import { type RingFacts, holds } from './conditions'

/** A group of faults to set together. Nodes are given by id. */
export interface FaultRequest {
  readonly faults: readonly Fault[]
  readonly title?: string | undefined
  /** Counted from when the condition became true, if there is one. */
  readonly afterMs?: number | undefined
  readonly when?: Condition | undefined
  readonly forMs?: number | undefined
  readonly flap?: FaultView['flap'] | undefined
}

export interface ScheduleDeps {
  clock: Pick<Clock, 'deadline'>
  /** The time for the timestamps in `views`. */
  atMs: () => number
  /** Called when the list has changed. */
  changed: (faults: FaultView[]) => void
  /** Applies the effects that the fault table cannot: crashing and hanging nodes. */
  begin: (fault: Fault) => Promise<void> | void
  end: (fault: Fault) => Promise<void> | void
  onPhase: (phase: 'set' | 'began' | 'ended' | 'cleared', fault: FaultView) => void
}

interface Entry {
  view: FaultView
  readonly target: string
  readonly afterMs: number
  readonly forMs: number | undefined
  cancel: Cancel
  /** Its nodes are being crashed or hung right now, so their observed state is not meaningful yet. */
  isActing: boolean
}

const WAITING_TIMES = ['startsAtMs'] as const
const RUNNING_TIMES = ['endsAtMs'] as const
const AGEING_TIMES = ['sinceMs', 'endsAtMs'] as const

export class FaultSchedule {
  readonly #deps: ScheduleDeps
  readonly #entries = new Map<string, Entry>()
  #faults = 0
  #groups = 0

  constructor(deps: ScheduleDeps) {
    this.#deps = deps
  }

  get views(): FaultView[] {
    return [...this.#entries.values()].map(({ view }) => view)
  }

  /** Sets faults, replacing those of the same kind and target. Resolves once the immediate ones have started. */
  async set(request: FaultRequest): Promise<FaultView[]> {
    const group = `g${++this.#groups}`
    const targets = new Set(request.faults.map(targetOf))
    const replaced = [...this.#entries.values()].filter(({ target }) => targets.has(target))
    // Do not end their effects here: the replacements continue them without a gap.
    for (const entry of replaced) this.#drop(entry, 'cleared')
    const entries = request.faults.map((fault) => this.#enter(fault, group, request))
    const begun = request.when === undefined && request.afterMs === undefined ? entries : []
    await Promise.all(begun.map((entry) => this.#begin(entry)))
    if (request.when === undefined && request.afterMs !== undefined) for (const entry of entries) this.#wait(entry)
    this.#changed()
    const acted = replaced.filter(({ view }) => view.state === 'on' && !entries.some((one) => sameAct(one.view, view)))
    await Promise.all(acted.map(({ view }) => this.#deps.end(view.what)))
    return entries.map(({ view }) => view)
  }

  /** Clears the faults that match `which`. Resolves to their number once they have ended. */
  async clear(which: (fault: FaultView) => boolean): Promise<number> {
    const entries = [...this.#entries.values()].filter(({ view }) => which(view))
    for (const entry of entries) this.#drop(entry, 'cleared')
    if (entries.length > 0) this.#changed()
    const acted = entries.filter(({ view }) => view.state === 'on')
    await Promise.all(acted.map(({ view }) => this.#deps.end(view.what)))
    return entries.length
  }

  /** Triggers the faults whose conditions now hold. */
  check(facts: RingFacts): void {
    for (const { view } of this.#entries.values())
      if (view.state === 'waiting' && view.when !== null && view.startsAtMs === null && !isMessage(view.when))
        if (holds(view.when, facts)) this.comeTrue(view.group)
  }

  /** Triggers a group whose condition became true. Resolves when its faults have started. */
  async comeTrue(group: string): Promise<void> {
    const due = [...this.#entries.values()].filter(
      ({ view }) => view.group === group && view.state === 'waiting' && view.startsAtMs === null
    )
    if (due.length === 0) return
    const now = due.filter(({ afterMs }) => afterMs === 0)
    for (const entry of due) if (entry.afterMs > 0) this.#wait(entry)
    await Promise.all(now.map((entry) => this.#begin(entry)))
    this.#changed()
  }

  /** Ends a fault that has run its course. Returns whether it existed. */
  end(fault: string): boolean {
    const entry = this.#entries.get(fault)
    if (entry !== undefined) void this.#end(entry)
    return entry !== undefined
  }

  /** Removes the nodes that match `isOver` from their faults, and faults left without nodes. Undoes nothing. */
  forget(isOver: (node: string, fault: FaultView) => boolean): void {
    let hasChanged = false
    for (const entry of this.#entries.values()) {
      const { view } = entry
      if (entry.isActing || !nodesOf(view.what).some((node) => isOver(node, view))) continue
      hasChanged = true
      const what = without(view.what, (node) => isOver(node, view))
      if (what === null) this.#drop(entry, 'ended')
      else entry.view = { ...view, what }
    }
    if (hasChanged) this.#changed()
  }

  /**
   * Moves the shown times for a clock that lags: pending starts and ends, and the start that a drift or a flap is
   * computed from. Returns whether there were any.
   */
  postpone(ms: number): boolean {
    let isChanged = false
    for (const entry of this.#entries.values()) {
      const { state, what, flap } = entry.view
      const ages = flap !== null || (what.kind === 'clock' && what.driftPpm !== 0)
      const fields = state === 'waiting' ? WAITING_TIMES : ages ? AGEING_TIMES : RUNNING_TIMES
      for (const field of fields) {
        const atMs = entry.view[field]
        if (atMs === null) continue
        entry.view = { ...entry.view, [field]: atMs + ms }
        isChanged = true
      }
    }
    return isChanged
  }

  /** Drops all faults, because their ring is gone. */
  reset(): void {
    const hadAny = this.#entries.size > 0
    for (const entry of this.#entries.values()) this.#drop(entry, 'ended')
    if (hadAny) this.#changed()
  }

  /** Cancels all timers without reporting anything. */
  close(): void {
    for (const entry of this.#entries.values()) entry.cancel()
  }

  #enter(what: Fault, group: string, request: FaultRequest): Entry {
    const { title, when = null, afterMs = 0, forMs, flap = null } = request
    const fault = `f${++this.#faults}`
    const view: FaultView = {
      fault,
      group,
      title: title ?? faultWords(what, (node) => exactLabel(node).slice(0, 8)),
      what,
      state: 'waiting',
      setAtMs: this.#deps.atMs(),
      sinceMs: null,
      startsAtMs: null,
      endsAtMs: null,
      when,
      flap
    }
    const entry: Entry = { view, target: targetOf(what), afterMs, forMs, cancel: () => undefined, isActing: false }
    this.#entries.set(fault, entry)
    this.#deps.onPhase('set', view)
    return entry
  }

  #wait(entry: Entry): void {
    const { afterMs } = entry
    entry.view = { ...entry.view, startsAtMs: this.#deps.atMs() + afterMs }
    entry.cancel = this.#deps.clock.deadline(afterMs, () => void this.#begin(entry).then(() => this.#changed()))
  }

  async #begin(entry: Entry): Promise<void> {
    const { forMs, view } = entry
    const nowMs = this.#deps.atMs()
    entry.view = { ...view, state: 'on', sinceMs: nowMs, endsAtMs: forMs === undefined ? null : nowMs + forMs }
    if (forMs !== undefined) entry.cancel = this.#deps.clock.deadline(forMs, () => void this.#end(entry))
    this.#deps.onPhase('began', entry.view)
    entry.isActing = true
    await this.#deps.begin(view.what)
    entry.isActing = false
  }

  async #end(entry: Entry): Promise<void> {
    this.#drop(entry, 'ended')
    this.#changed()
    await this.#deps.end(entry.view.what)
  }

  #drop(entry: Entry, phase: 'ended' | 'cleared'): void {
    entry.cancel()
    this.#entries.delete(entry.view.fault)
    this.#deps.onPhase(phase, entry.view)
  }

  #changed(): void {
    this.#deps.changed(this.views)
  }
}

/** Whether a newly started fault has the same effect on its nodes as a cleared one. */
function sameAct(begun: FaultView, before: FaultView): boolean {
  return begun.state === 'on' && targetOf(begun.what) === targetOf(before.what)
}

/** The fault without some of its nodes; null if that leaves an end without nodes. */
function without(fault: Fault, isOver: (node: string) => boolean): Fault | null {
  const left = (names: string | string[] | null): string[] | null =>
    names === null ? null : namesOf(names).filter((node) => !isOver(node))
  if (!isLinkFault(fault)) {
    const nodes = left(fault.nodes) as string[]
    return nodes.length === 0 ? null : { ...fault, nodes }
  }
  const [from, to] = [left(fault.from), left(fault.to)]
  return from?.length === 0 || to?.length === 0 ? null : { ...fault, from, to }
}
