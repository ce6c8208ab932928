/** Connects the lab to a host's fault table: applies the lab's faults and watches, and reports what the table sees. */
import type { Decision } from '../../../shared/model/held-messages'
import type { SlowView } from '../../../shared/model/schemas/slow-motion'
import { FLIGHT_MS } from '../../../shared/model/slow-motion'
import type { FaultableMessage } from '../../faults/message'
import type { FaultTable } from '../../faults/table'
import { Lifetime } from '../time/lifetime'
import type { NodeFactory } from './node-factory'
import type { ClockRequest, FaultsRequest, WatchRequest } from '../protocol/operations'
import type { HostBatch, WatchHit } from '../protocol/batch'
import { HostSlowMotion, type SlowMotionDeps } from '../time/slow-motion'

export class HostFaults {
  readonly slowMotion: HostSlowMotion
  readonly #factory: Pick<NodeFactory, 'faults' | 'clock'>
  readonly #clockAtMs: () => number
  readonly #changed: () => void
  #watched = new Set<string>()
  #hits: WatchHit[] = []
  /** Ends when slow motion begins. */
  #untilSlowed = new Lifetime()

  constructor(factory: Pick<NodeFactory, 'faults' | 'clock'>, deps: Omit<SlowMotionDeps, 'faults' | 'clock'>) {
    const { clockAtMs, changed } = deps
    this.slowMotion = new HostSlowMotion({ ...deps, faults: factory.faults, clock: factory.clock })
    this.#factory = factory
    this.#clockAtMs = clockAtMs
    this.#changed = changed
    this.#table.heldMessages.zeroMs = clockAtMs
    this.#table.heldMessages.onChange = changed
    this.#table.onSpent = (fault, message) => this.#hit(fault, message)
  }

  get #table(): FaultTable {
    return this.#factory.faults
  }

  set({ faults, seed, watches, still = [] }: FaultsRequest): void {
    this.#table.set(faults, seed)
    this.#table.heldMessages.standStill(still)
    const wanted = new Set(watches.map(({ name }) => name))
    for (const name of this.#watched) if (!wanted.has(name)) this.#table.unwatch(name)
    for (const watch of watches) if (!this.#watched.has(watch.name)) this.#watch(watch)
    this.#watched = wanted
  }

  /** Sets the nodes' clock. */
  setClock(request: ClockRequest): void {
    const { rate, paused, slow = request.slowMessages && this.#atFullSpeed() } = request
    if (slow !== undefined) {
      this.slowMotion.follow(slow, request)
      return this.#untilSlowed.end('slow motion has begun')
    }
    this.slowMotion.end()
    this.#factory.clock.setRate(rate, paused)
    if (this.#untilSlowed.isOver) this.#untilSlowed = new Lifetime()
  }

  /** Slow motion at full speed: the nodes see its delays and timeouts, but their clock is not slowed. */
  #atFullSpeed(): SlowView {
    const atMs = this.#factory.clock.now() + this.#clockAtMs()
    return { messageMs: FLIGHT_MS, automatic: false, sinceMs: atMs, atMs, slowMs: 0, speed: 1 }
  }

  /** Settles like `work`, but rejects with LabFailure `cancelled` once slow motion holds it up. */
  unlessSlowed<T>(work: Promise<T>): Promise<T> {
    return this.#untilSlowed.unlessOver(work)
  }

  /** Applies a decision to held messages, and returns how many it found. */
  decide(held: string[] | null, decision: Decision, ms: number): number {
    const { heldMessages } = this.#table
    return heldMessages.decide(held ?? heldMessages.views.map((view) => view.held), decision, ms)
  }

  takeChanges(): Pick<HostBatch, 'held' | 'slow' | 'hits' | 'touched'> {
    const hits = this.#hits
    this.#hits = []
    const touched = this.#table.takeTouched()
    return {
      held: this.#table.heldMessages.takeChanges(),
      slow: this.slowMotion.takeChanges(),
      hits: hits.length === 0 ? undefined : hits,
      touched: touched.length === 0 ? undefined : touched
    }
  }

  /** All held messages. */
  whole(): Pick<HostBatch, 'held'> {
    return { held: { added: [...this.#table.heldMessages.views], gone: [] } }
  }

  #watch({ name, message, pauses, holds }: WatchRequest): void {
    this.#table.watch({
      name,
      message,
      seen: (message) => {
        const { clock } = this.#factory
        // Pause right here, rather than when the lab learns of the hit.
        if (pauses && this.slowMotion.isOn) this.slowMotion.brake()
        else if (pauses) clock.setRate(clock.rate, true)
        this.#hit(name, message)
        return holds
      }
    })
  }

  #hit(name: string, { from, to, method }: FaultableMessage): void {
    this.#hits.push({ name, from, to, method, atMs: this.#factory.clock.now() + this.#clockAtMs() })
    this.#changed()
  }
}
