/** Watches the narrations of a lab on virtual time, and checks every frame against the truth and the status. */
import { expect, onTestFinished } from 'vitest'
import type { FlightView, SlowView } from '../../../shared/model/schemas/slow-motion'
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { HealthView, LabSettings } from '../../../shared/model/types'
import { narrationCaption } from '../../../shared/narration/caption'
import { closeUpOf } from '../../../shared/narration/close-up'
import { servingOwner } from '../../../shared/narration/frame'
import type { CloseUp } from '../../../shared/narration/close-up-types'
import { VirtualLab } from '../virtual-lab'
import { Truth } from './narration-truth'
import { ok } from './testing'

/** What the window showed from `atMs` on. `roles` has a word for each column. */
export interface Frame {
  readonly atMs: number
  readonly narration: Narration
  readonly caption: string
  readonly closeUp: CloseUp
  readonly roles: string
  readonly isMoving: boolean
}

export class Watcher {
  readonly lab: VirtualLab
  ids: Id[] = []
  frames: Frame[] = []
  readonly events: Recorded[] = []
  readonly errors = new Set<string>()
  #truth!: Truth
  /** How many of `events` the truth has applied. Frames show moments in order, so it never goes back. */
  #cursor = 0
  #health!: HealthView
  #slow: SlowView | undefined

  private constructor(lab: VirtualLab) {
    this.lab = lab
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
    const watcher = new Watcher(lab)
    watcher.ids = (await ok(lab, 'lab.start', { count, places, sampleKeys: keys, spaced: places === 1 })).nodes.sort()
    await lab.time.pass(places === 1 ? 4000 : 20_000)
    const { rows } = await ok(lab, 'key.list', { limit: 1000 })
    watcher.#truth = new Truth(lab.model.state(), rows)
    watcher.#health = lab.model.health
    lab.subscribe((update) => (update.kind === 'batch' ? watcher.#take(update) : undefined))
    return watcher
  }

  /** Plays an action in automatic slow motion. Returns its duration and the close-up's longest stillness, in seconds. */
  async play(act: () => unknown): Promise<{ seconds: number; stillSeconds: number }> {
    const { lab } = this
    this.frames = []
    this.#advanceTo(this.events.length)
    this.#truth.restart()
    const lostBefore = lostKeysOf(lab.model.health)
    await ok(lab, 'clock.slow', { automatic: true, paced: true })
    const fromMs = lab.model.atMs()
    await act()
    await this.until(() => lab.model.clock.slow === undefined)
    const toMs = lab.model.atMs()
    expect([...this.errors], this.transcript).toEqual([])
    const last = this.frames.at(-1)?.caption ?? ''
    expect(/ (is|are) lost/.test(last), `${lab.model.health.sentence}, under: ${last}`).toBe(
      lostKeysOf(lab.model.health) > lostBefore
    )
    const changes = this.frames.filter(
      (frame, i) =>
        frame.isMoving || this.frames[i - 1]?.isMoving !== false || !isSamePicture(frame, this.frames[i - 1]!)
    )
    const stills = changes.map(({ atMs, isMoving }, i) => (isMoving ? 0 : (changes[i + 1]?.atMs ?? toMs) - atMs))
    return { seconds: (toMs - fromMs) / 1000, stillSeconds: Math.max(...stills) / 1000 }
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
    while (this.#cursor < count) this.#truth.apply(this.events[this.#cursor++]!)
  }

  /** The lab publishes what it makes of one batch with the next. A stopped clock may show an earlier moment. */
  #take({ events, flights, clock, health, atMs }: Batch): void {
    const [known, status] = [this.events.length, this.#health]
    this.events.push(...events)
    this.#health = health ?? status
    const requests = (flights?.added ?? []).filter((one) => !one.isAnswer && one.method !== 'resolve')
    this.#truth.flights = [...this.#truth.flights, ...requests].slice(-400)
    if (clock !== undefined) this.#slow = clock.slow
    const { narration, speed = 0 } = this.#slow ?? {}
    if (narration === undefined || (clock === undefined && speed === 0)) return
    const closeUp = closeUpOf(narration)
    const parts = narrationCaption(narration)
    const roles = closeUp.columns.map(({ role }) => role).join('|')
    const caption = parts.join(' ').trim()
    if (clock !== undefined)
      this.frames.push({ atMs, narration, caption, closeUp, roles, isMoving: narration.drawn.length > 0 })
    if (speed > 0) this.#advanceTo(known)
    let fewest = this.#truth.errors(narration, parts, closeUp)
    while (fewest.length > 0 && this.#cursor < this.events.length) {
      this.#advanceTo(this.#cursor + 1)
      const errors = this.#truth.errors(narration, parts, closeUp)
      if (errors.length < fewest.length) fewest = errors
    }
    for (const error of fewest) this.errors.add(`${error} | at: ${caption}`)
    const isGreen = ({ sentence }: HealthView) => sentence.includes('ring ideal')
    if (servingOwner(narration) === null && isGreen(status) && isGreen(this.#health))
      this.errors.add(`the range has no owner, but the status says: ${status.sentence} | at: ${caption}`)
  }
}

const lostKeysOf = ({ lostKeys, lostBy }: HealthView) => lostKeys - (lostBy?.hung ?? 0)

const isSamePicture = (a: Frame, b: Frame): boolean => JSON.stringify(a.closeUp) === JSON.stringify(b.closeUp)
