/** Watches a lab on virtual time, and checks every frame of its captions, close-ups and status against the truth. */
import { expect, onTestFinished } from 'vitest'
import type { KeyRow } from '../../../../shared/api/responses'
import type { Recorded } from '../../../../shared/model/events'
import type { Narration } from '../../../../shared/model/schemas/narration'
import type { FlightView, SlowView } from '../../../../shared/model/schemas/slow-motion'
import type { Batch } from '../../../../shared/model/schemas/stream'
import type { HealthView, LabSettings, LabState } from '../../../../shared/model/types'
import { narrationCaption } from '../../../../shared/narration/caption'
import { closeUpOf } from '../../../../shared/narration/close-up'
import type { CloseUp } from '../../../../shared/narration/close-up-types'
import type { Id } from '../../../../shared/ring/ids'
import { disksOf, summaryCaption } from '../../../../shared/summary/caption'
import { NO_SUMMARIES, type Summaries, summariesAfter } from '../../../../shared/summary/fold'
import { VirtualLab } from '../../virtual-lab'
import { ok } from '../testing'
import { arrowErrors, type Context, isTrueOfRange, lossErrors, rangeErrors } from './narration-rules'
import { statusErrors, summaryErrors } from './summary-rules'
import { isPublishedEarly, statementsOf, Truth } from './truth'
import { foldBatch } from '../../../../shared/model/lab-state'
import { isSettled } from '../../../../shared/model/settled'

/** What the window showed from `atMs` on. `roles` has a word for each column. */
export interface Frame {
  readonly atMs: number
  readonly narration: Narration
  readonly caption: string
  readonly closeUp: CloseUp
  readonly roles: string
  readonly isMoving: boolean
}

/** The speed of the slow clock under a drawn message, by default. */
const EVEN_SPEED = 1 / 16

export class Watcher {
  readonly lab: VirtualLab
  /** The nodes at the start, in ring order. */
  readonly ids: Id[]
  frames: Frame[] = []
  readonly events: Recorded[] = []
  readonly errors = new Set<string>()
  /** The ring after all events. */
  readonly present: Truth
  /** The ring at the start. */
  readonly newTruth: () => Truth
  /** The ring at the moment that the close-up shows, after `#cursor` events. Frames come in order, so it never goes back. */
  readonly shown: Truth
  readonly #sampled = new Set<Recorded>()
  /** The transfers that had begun when a batch omitted writes. They may commit in a later batch. */
  readonly #beforeGap = new Set<string>()
  #cursor = 0
  /** Those of a window that has just opened, and of one that knows each owner because it saw the ring start. */
  #summaries: Summaries[]
  #state: LabState
  #slow: SlowView | undefined
  /** How many actions had happened when the user last acted on a ring at rest. */
  #actionsAtRest: number | undefined

  private constructor(lab: VirtualLab, state: LabState, rows: readonly KeyRow[]) {
    this.lab = lab
    this.#state = state
    this.ids = state.nodes.map(({ id }) => id).sort()
    this.newTruth = () => new Truth(state, rows, this.#sampled)
    this.present = this.newTruth()
    this.shown = this.newTruth()
    const served = this.present.views.map(({ start, end, members }) => ({ start, end, node: members[0]! }))
    this.#summaries = [NO_SUMMARIES, { ...NO_SUMMARIES, served }]
    lab.subscribe((update) => {
      this.#state = update.kind === 'batch' ? foldBatch(this.#state, update) : update.state
      if (update.kind === 'batch') this.#take(update)
    })
  }

  /** Begins to watch a lab whose ring is at rest. */
  static async of(lab: VirtualLab): Promise<Watcher> {
    const { rows } = await ok(lab, 'key.list', { limit: 1000 })
    lab.model.flush()
    return new Watcher(lab, lab.model.state(), rows)
  }

  static async start(
    count: number,
    keys: number,
    settings: Partial<LabSettings> = {},
    seed = 1,
    places = 1
  ): Promise<Watcher> {
    const lab = new VirtualLab({ seed, settings: { replicas: 3, ...settings } })
    onTestFinished(() => lab.close())
    await ok(lab, 'lab.start', { count, places, sampleKeys: keys, spaced: places === 1 })
    await lab.time.pass(places === 1 ? 4000 : 20_000)
    return Watcher.of(lab)
  }

  /** Plays an action in automatic slow motion. Returns its duration and the close-up's longest stillness, in seconds. */
  async play(act: () => unknown): Promise<{ seconds: number; stillSeconds: number }> {
    const { lab } = this
    this.frames = []
    const lostBefore = lostKeysOf(lab.model.health)
    await ok(lab, 'clock.slow', { automatic: true, paced: true })
    const fromMs = lab.model.atMs()
    await act()
    await this.until(() => lab.model.clock.slow === undefined)
    const toMs = lab.model.atMs()
    expect([...this.errors], this.transcript).toEqual([])
    const last = this.frames.at(-1)
    // The narration of a single action always ends with its losses.
    if (last?.narration.isOverlapping !== true)
      expect(
        / (is|are) lost|keys? was lost/.test(last?.caption ?? ''),
        `${lab.model.health.sentence}, under: ${last?.caption}`
      ).toBe(lostKeysOf(lab.model.health) > lostBefore)
    const changes = this.frames.filter(
      (frame, i) =>
        frame.isMoving || this.frames[i - 1]?.isMoving !== false || !isSamePicture(frame, this.frames[i - 1]!)
    )
    const stills = changes.map(({ atMs, isMoving }, i) => (isMoving ? 0 : (changes[i + 1]?.atMs ?? toMs) - atMs))
    return { seconds: (toMs - fromMs) / 1000, stillSeconds: Math.max(...stills) / 1000 }
  }

  /** Notes whether the next action has the ring to itself, and must then be explained in full. */
  beforeAction(): void {
    const { present, lab } = this
    const isWhole = present.cuts.size === 0 && ![...present.nodes.keys()].some(present.is('hung'))
    const isAtRest =
      isWhole && present.live.length > 0 && this.#slow === undefined && isSettled(lab.model.state(), 'all')
    if (isAtRest) this.#actionsAtRest = present.actions.length
  }

  async until(isDone: () => boolean): Promise<void> {
    expect(await this.lab.time.until(isDone, 180_000)).toBe(true)
  }

  /** Waits for a message that the narration draws. */
  async drawn(method: string): Promise<FlightView> {
    const { model } = this.lab
    const find = () =>
      model.flights.find((one) => one.method === method && model.clock.slow?.narration?.drawn.includes(one.flight))
    await this.until(() => find() !== undefined)
    return find()!
  }

  /** The captions so far, without repetitions, one on each line. */
  get transcript(): string {
    return this.frames
      .map(({ caption }) => caption)
      .filter((caption, i, all) => caption !== all[i - 1])
      .join('\n')
  }

  #advanceTo(count: number): void {
    while (this.#cursor < count) this.shown.apply(this.events[this.#cursor++]!)
  }

  #take({ events, flights, clock, health, atMs, droppedPulses }: Batch): void {
    const known = this.events.length
    this.events.push(...events)
    if (droppedPulses > 0) for (const one of this.events) if (one.type === 'transfer') this.#beforeGap.add(one.transfer)
    for (const event of events)
      if (droppedPulses > 0 || (event.type === 'transfer' && this.#beforeGap.has(event.transfer)))
        this.#sampled.add(event)
    const requests = (flights?.added ?? []).filter((one) => !one.isAnswer && (one.method !== 'resolve' || one.isLost))
    if (requests.length > 0) this.shown.flights = [...this.shown.flights, ...requests].slice(-4000)
    for (const event of events) this.present.apply(event)
    this.present.atMs = atMs
    this.#summaries = this.#summaries.map((one) => summariesAfter(one, events))
    // After Esc, the next action begins slow motion again, on a ring that is not at rest.
    if (clock !== undefined && clock.slow === undefined && this.#slow !== undefined) this.#actionsAtRest = undefined
    if (clock !== undefined) this.#slow = clock.slow
    // After a false frame, the oracle no longer knows which moment the window shows.
    if (this.errors.size > 0) return
    if (health !== undefined)
      this.#report(statusErrors(health.sentence, health.lostKeys, this.present), `status: ${health.sentence}`)
    const { narration, speed = 0 } = this.#slow ?? {}
    if (narration === undefined) return this.#checkSummary(!events.some(({ type }) => type === 'lookup'))
    // The lab publishes what it makes of one batch with the next. A stopped clock may show an earlier moment.
    if (speed > 0) this.#advanceTo(known)
    if (clock !== undefined || (speed > 0 && events.length > 0))
      this.#checkFrame(narration, speed, atMs, clock !== undefined)
  }

  #report(errors: readonly string[], where: string): void {
    for (const error of errors) this.errors.add(`${error} | ${where}`)
  }

  /** The events that led to the end of a request can come with the next batch. */
  #checkSummary(isComplete: boolean): void {
    if (!isComplete) return
    for (const summary of this.#summaries.flatMap(({ all }) => all.slice(-1))) {
      const { what, why, follows } = summaryCaption(summary, disksOf(this.#state))
      const caption = [what, why, follows].filter((part) => part !== '').join(' ')
      this.#report(summaryErrors(caption, summary, this.present), `summary: ${caption}`)
    }
  }

  /** The whole frame must be true at one moment, which is not before that of the previous frame. */
  #checkFrame(narration: Narration, speed: number, atMs: number, isNew: boolean): void {
    const closeUp = closeUpOf(narration)
    const parts = narrationCaption(narration)
    const roles = closeUp.columns.map(({ role }) => role).join('|')
    const caption = parts.join(' ').trim()
    if (isNew) this.frames.push({ atMs, narration, caption, closeUp, roles, isMoving: narration.drawn.length > 0 })
    const context = contextOf(narration, speed === 0 || speed > EVEN_SPEED)
    const errorsNow = () => frameErrors(parts, closeUp, context, this.shown)
    let fewest = errorsNow()
    while (fewest.length > 0) {
      const event = this.events[this.#cursor]
      if (event === undefined && this.shown.atMs >= atMs) break
      // A key can expire between two events.
      if (event === undefined || (!isPublishedEarly(event) && event.atMs > this.shown.atMs))
        this.shown.atMs = event?.atMs ?? atMs
      else this.#advanceTo(this.#cursor + 1)
      const errors = errorsNow()
      if (errors.length <= fewest.length) fewest = errors
    }
    if (narration.isOverlapping === true && this.present.actions.length - 1 === this.#actionsAtRest)
      fewest = [...fewest, 'a single action is told as overlapping ones']
    this.#report(fewest, `frame at ${Math.round(atMs)} ms: ${caption} [${roles}]`)
  }
}

export const contextOf = ({ kind, start, subject, actor, beat, nodes }: Narration, isFast: boolean): Context => ({
  start,
  subject,
  actor: beat.node,
  columns: nodes.map(({ id }) => id),
  isFast,
  cause: kind === 'partition' || kind === 'heal' ? null : (actor ?? subject)
})

/** What is false in a caption and its close-up. */
export const frameErrors = (caption: readonly string[], closeUp: CloseUp, context: Context, truth: Truth): string[] => [
  ...statementsOf(caption).filter((statement) => !isTrueOfRange(statement, context, truth)),
  ...lossErrors(caption.join(' '), closeUp, truth),
  ...rangeErrors(closeUp, context, truth),
  ...arrowErrors(closeUp, truth)
]

const lostKeysOf = ({ lostKeys, lostBy }: HealthView) => lostKeys - (lostBy?.hung ?? 0)

const isSamePicture = (a: Frame, b: Frame): boolean => JSON.stringify(a.closeUp) === JSON.stringify(b.closeUp)
