/** Keeps the clock of a node near that of another one, or near the mean of many: asks them every second, and corrects by the quickest answers. */
import type { Id } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'
import type { OrderAnswer, OrderOf, PlacedOrder } from '../../../../shared/services'
import type { TimeView } from '../../../../shared/services/time'
import { ChordError } from '../../errors'
import type { Cancel } from '../../ports'
import type { ServiceContext, Service } from '../service'
import type { Reading, TimeMethods } from './messages'
import { type Goal, meanOf, quickest, type OffsetSample, sampleOf, withinAt, withSample } from './samples'

type TimeOrder = PlacedOrder<OrderOf<'time'>>

/** Whom a node compares its clock with. It goes on after a crash. */
export interface Task {
  readonly does: 'follow' | 'agree'
  readonly nodes: readonly NodeRef[]
}

/** The steps that can be wrong: mutants have others. */
export const TIME_STEPS = { sampleOf, withSample, quickest, meanOf, withinAt }
export type TimeSteps = typeof TIME_STEPS

/** Between two comparisons, ms. */
const PERIOD_MS = 1000
/** Questions at the beginning, one after the other: one of them will be quick. */
const FIRST_QUESTIONS = 4
/** How long an answer may take, ms. */
const ANSWER_MS = 1000

export class TimeService implements Service<TimeMethods, TimeView, TimeOrder, OrderAnswer> {
  readonly answers = { time: (): Reading => this.#reading(this.#seat.clock.uncorrectedWall()) }
  readonly #seat: ServiceContext<TimeMethods, Task | null>
  readonly #steps: TimeSteps
  readonly #samples = new Map<Id, readonly OffsetSample[]>()
  #task: Task | null
  #goal: (Goal & { readonly atMs: number }) | null = null
  #cancel: Cancel = () => {}

  constructor(seat: ServiceContext<TimeMethods, Task | null>, steps = TIME_STEPS) {
    this.#seat = seat
    this.#steps = steps
    this.#task = seat.durable.read()
    if (this.#task !== null) this.#wait()
  }

  view(): TimeView | null {
    const task = this.#task
    const { clock } = this.#seat
    const { steeredMs } = clock
    if (task === null && steeredMs === 0) return null
    const { does, nodes } = task ?? { does: 'nothing' as const, nodes: [] }
    const goal = task === null ? null : this.#goal
    const agoMs = goal === null ? 0 : clock.now() - goal.atMs
    // What is still to be corrected is known to be wrong.
    const leftMs = Math.abs(clock.goalMs - steeredMs)
    const withinMs = goal === null ? null : this.#steps.withinAt(goal, clock.now()) + leftMs
    return { does, nodes: nodes.map(({ id }) => id), withinMs, agoMs, steeredMs }
  }

  async order(order: TimeOrder): Promise<OrderAnswer> {
    if (order.do === 'follow' || order.do === 'agree') await this.#begin(order)
    else if (order.do === 'compare') await this.#compare()
    else await this.#set(null)
    const { withinMs = null, steeredMs = 0 } = this.view() ?? {}
    return { withinMs, steeredMs }
  }

  halt(): void {
    this.#cancel()
  }

  async #begin({ do: does, nodes: named }: TimeOrder & { do: Task['does'] }): Promise<void> {
    const { id } = this.#seat.self
    const nodes = named.filter((one) => one.id !== id)
    if (nodes.length === 0) throw new ChordError('invalid', `a clock cannot be compared with itself: ${id}`)
    const found = await Promise.all(nodes.map((one) => this.#ask(one, does)))
    const missing = nodes.find((_, i) => found[i] === null)
    if (missing !== undefined) throw new ChordError('unavailable', `clock does not answer: ${missing.id}`)
    // Clocks that follow each other in a circle keep to nobody, and add up their errors.
    const followed = found[0]?.follows ?? ''
    if (does === 'follow' && followed !== '')
      throw new ChordError('invalid', `clock follows another one itself: ${nodes[0]?.id} follows ${followed}`)
    this.#samples.clear()
    await this.#set({ does, nodes })
    for (let i = 0; i < FIRST_QUESTIONS; i++) await this.#compare()
  }

  async #set(task: Task | null): Promise<void> {
    await this.#seat.durable.write(task)
    this.#task = task
    this.#goal = null
    this.#seat.emit(task?.does ?? 'stop', { nodes: task?.nodes.map(({ id }) => id) ?? [] })
    this.#wait()
  }

  #wait(): void {
    this.#cancel()
    if (this.#task === null) return
    this.#cancel = this.#seat.clock.schedule(PERIOD_MS, () => {
      void this.#compare().finally(() => this.#wait())
    })
  }

  async #compare(): Promise<void> {
    const task = this.#task
    if (task === null) throw new ChordError('refused', `clock is compared with no other: ${this.#seat.self.id}`)
    await Promise.all(task.nodes.map((node) => this.#ask(node, task.does)))
    // Another order may have come meanwhile.
    if (task === this.#task) this.#correct(task)
  }

  #correct({ does, nodes }: Task): void {
    const { clock } = this.#seat
    const nowMs = clock.now()
    const { quickest: best, meanOf: mean } = this.#steps
    const samples = nodes.flatMap(({ id }) => best(this.#samples.get(id) ?? [], nowMs) ?? [])
    const [first] = samples
    if (first !== undefined) {
      const goal = does === 'follow' ? first : { ...mean(samples, nowMs), atMs: nowMs }
      this.#goal = goal
      const beforeMs = clock.steeredMs
      if (clock.steer(goal.aheadMs)) this.#seat.emit('step', { byMs: goal.aheadMs - beforeMs })
    }
    this.#seat.changed()
  }

  /** Asks a node for its clock; null when it does not answer. */
  async #ask(node: NodeRef, does: Task['does']): Promise<Reading | null> {
    const { clock } = this.#seat
    const [sentMs, atMs] = [clock.uncorrectedWall(), clock.now()]
    try {
      const reading = await this.#seat.call(node, 'time', {}, ANSWER_MS)
      const question = { sentMs, gotMs: clock.uncorrectedWall(), atMs, tookMs: clock.now() - atMs }
      // Somebody turned the clock while it asked.
      if (Math.abs(question.gotMs - sentMs - question.tookMs) > 2) return reading
      const sample = this.#steps.sampleOf(question, reading, does === 'follow')
      this.#samples.set(node.id, this.#steps.withSample(this.#samples.get(node.id) ?? [], sample))
      return reading
    } catch {
      return null
    }
  }

  #reading(receivedMs: number): Reading {
    const { clock } = this.#seat
    const task = this.#task
    const follows = task?.does === 'follow' ? (task.nodes[0]?.id ?? '') : ''
    const { floor } = Math
    return {
      receivedMs: floor(receivedMs),
      sentMs: floor(clock.uncorrectedWall()),
      shownMs: floor(clock.wall()),
      follows
    }
  }
}
