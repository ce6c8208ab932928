/**
 * What a node does of its own accord: rounds of maintenance, which look after its pointers and then its range, with its
 * fingers beside them, and now and then a look for records that are over.
 */
import type { Id } from '../../shared/ids'
import { ChordError } from './errors'
import type { NodeParts } from './parts'
import type { Cancel } from './ports'
import type { Pace } from './ring/maintenance'
import { FixFingers } from './routing/fix-fingers'
import type { Activity } from './tracing'

/** How often expired records and old tombstones are looked for, ms of protocol time. */
const SWEEP_INTERVAL_MS = 30_000
/** A round that takes longer tells of a busy ring, ms. */
const BUSY_MS = 20

export class Rounds {
  readonly #parts: NodeParts
  readonly #fingers: FixFingers
  #cancelSweep: Cancel = () => {}
  #isOver = false

  constructor(parts: NodeParts) {
    this.#parts = parts
    const neighbour = (): Id | null => (parts.ring.isAlone ? null : parts.ring.head)
    this.#fingers = new FixFingers(parts.fingers, neighbour, (cause) => this.#failed(cause))
  }

  /** Begins; in a `calm` ring as seldom as such a ring needs it. */
  start(calm = false): void {
    if (calm) this.#fingers.settle()
    this.#parts.maintenance.start(calm)
    this.#sweepLater()
  }

  /** Begins with a whole round, and goes on as in a calm ring: nobody knows more than this node did when it was founded. */
  async startAmongFounders(): Promise<void> {
    this.start(true)
    await this.#parts.maintenance.step()
    this.#fingers.settle()
  }

  stop(): void {
    this.#isOver = true
    this.#parts.maintenance.stop()
    this.#cancelSweep()
  }

  /** One round now, with the fingers: for stepping while the clock is paused. */
  async step(): Promise<void> {
    await this.#parts.maintenance.step()
    await this.#fingers.whenDone()
  }

  /** A finger is gone: what took its place is to be checked. */
  fingerDown(): void {
    this.#fingers.unsettle()
  }

  /** One round. Resolves to whether another one should follow at once. */
  async run(pace: Pace): Promise<boolean> {
    const { ring, peers, tracing, fingerInvalidation, environment, emit, self } = this.#parts
    const { clock } = environment
    const startedMs = clock.now()
    const by = tracing.current
    try {
      const { head } = ring
      const changed = await this.#stabilize(pace === 'calm', by)
      const tookMs = clock.now() - startedMs
      tracing.within(by, () => {
        emit({ type: 'stabilized', node: self.id, successor: ring.head, changed, tookMs })
        void fingerInvalidation.spread()
        if (changed || pace === 'hurried') this.#fingers.unsettle()
        else tracing.start('fingers', () => this.#fingers.check(pace, tookMs > BUSY_MS))
      })
      // A new successor has a predecessor to ask about. What changed further down the list is told by nudges.
      return ring.head !== head && !peers.isDown(ring.head)
    } catch (cause) {
      // A round that fails is tried again after the next pause.
      this.#failed(cause)
      return false
    }
  }

  /** The pointers, then the range, then what can wait. Returns whether the list changed and its head may have news. */
  async #stabilize(calm: boolean, by: Activity | null): Promise<boolean> {
    const { membership, tracing, ranges, peers, ring } = this.#parts
    let changed = await membership.stabilize()
    if (!membership.takesPart) return changed
    tracing.within(by, () => ranges.check(calm))
    if (calm && !changed) changed = await tracing.within(by, () => membership.visitLost())
    return changed && !peers.isDown(ring.head)
  }

  #sweepLater(): void {
    // A founder may be stopped before its first round.
    if (this.#isOver) return
    const { environment, storage } = this.#parts
    this.#cancelSweep = environment.clock.schedule(SWEEP_INTERVAL_MS, () => {
      storage.sweep()
      this.#sweepLater()
    })
  }

  /** A peer that vanished in the middle is the usual reason; the rest is a fault of ours. */
  #failed(cause: unknown): void {
    const { code, message } = ChordError.from(cause)
    if (code === 'internal') this.#parts.emit({ type: 'node-error', node: this.#parts.self.id, text: message })
  }
}
