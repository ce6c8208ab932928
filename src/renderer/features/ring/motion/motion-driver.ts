/** Feeds events to the motion canvas, limits and counts them, and runs frames only while something moves. */
import type { Traffic } from '../../../state/queries/traffic'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import type { Palette } from '../../../picture/figure/standalone'
import { clearedRing } from '../../../picture/canvas'
import { paceAfter, SMOOTH_MOTIONS } from './frame-pace'
import { MotionField, type Trail, tracesOf } from './motion-field'
import type { MoveBoard } from './move-board'
import { layerOf, type Motion, motionsOf, withoutHungNodes } from './narrate'
import { noteMotion } from './recent-motions'
import { type Meter, TrafficMeter } from './traffic-meter'

export interface MotionScene {
  canvas: HTMLCanvasElement
  ring: PlacedRing
  palette: Palette
  still: boolean
}

/** The pause between frames that do not need the screen's refresh rate, ms. */
const PAUSE_MS = 30
/** The longest delay between receiving an event and starting its motion. */
const MOST_LATE_MS = 300

export class MotionDriver {
  readonly field = new MotionField()
  readonly meter = new TrafficMeter()
  #scene: MotionScene | null = null
  #frame = 0
  #pause: ReturnType<typeof setTimeout> | undefined
  /** Whether the last frame drew flows. */
  #hasFlows = false
  /** Whether the last frame drew nothing. */
  #isBlank = true
  /** The static trails that a resting window shows for recent traffic. */
  #traces: readonly Trail[] = []
  /** Calls that were drawn when they started, by link and method, so that their completion is not drawn again. */
  readonly #underway = new Map<string, number>()

  /** The offset from an event's lab time to the start of its motion on the page's clock. */
  #playsLaterMs = 0

  readonly #board: MoveBoard

  constructor(board: MoveBoard) {
    this.#board = board
  }

  /** Sets the scene and redraws immediately, because the ring may have moved under the motions. */
  show(scene: MotionScene | null): void {
    this.#scene = scene
    this.#wake()
  }

  /** Handles one batch of events. */
  take({ events, dropped, atMs, resting }: Traffic): void {
    const nowMs = performance.now()
    this.meter.addDropped(dropped, nowMs)
    const scene = this.#scene
    if (scene === null || scene.still) return
    const { layers, nodes } = scene.ring.model
    const shown = withoutHungNodes(events, nodes).filter((event) => {
      const layer = layerOf(event)
      return layer === null || layers[layer]
    })
    if (shown.length === 0 && this.#traces.length === 0) return
    this.#traces = resting ? tracesOf(shown.flatMap(motionsOf)) : []
    for (const { kind } of this.#traces) noteMotion({ kind, tone: 'fg-2' }, nowMs)
    if (resting) return this.#wake()
    this.#keepUp(events[0]?.atMs ?? atMs, nowMs)
    for (const event of shown) {
      const startMs = Math.max(nowMs, Math.min(nowMs + MOST_LATE_MS, event.atMs + this.#playsLaterMs))
      const followed = (event.type === 'rpc' || event.type === 'rpc-started') && this.#isSecondHalf(event)
      if (!followed) for (const motion of motionsOf(event)) this.#admit(motion, startMs, scene)
    }
    // New motions can wait for the paced frame, unless they are few enough to follow and more than maintenance.
    const canWait = this.#hasFlows || this.field.isRoutine || this.field.size > SMOOTH_MOTIONS
    if (this.#pause === undefined || !canWait) this.#wake()
  }

  /**
   * A jitter buffer. Events arrive in batches, but their motions keep the original spacing so that they are
   * distinguishable. The delay grows immediately when a batch is late, and shrinks gradually.
   */
  #keepUp(firstAtMs: number, nowMs: number): void {
    const slackMs = firstAtMs + this.#playsLaterMs - nowMs
    if (slackMs < 0 || slackMs > MOST_LATE_MS) this.#playsLaterMs -= slackMs
    else this.#playsLaterMs -= slackMs / 8
  }

  #isSecondHalf(event: { type: string; from: string; to: string; method: string; latencyMs?: number }): boolean {
    const key = `${event.from}>${event.to}>${event.method}`
    const count = this.#underway.get(key) ?? 0
    if (event.type === 'rpc-started') {
      if ((event.latencyMs ?? 0) >= 40 && this.#underway.size < 2000) this.#underway.set(key, count + 1)
      return false
    }
    if (count === 0) return false
    if (count === 1) this.#underway.delete(key)
    else this.#underway.set(key, count - 1)
    return true
  }

  #admit(motion: Motion, startMs: number, scene: MotionScene): void {
    // During a partition, a pointer change adds nothing to the colours of the sides.
    if (motion.kind === 'pointer' && (scene.ring.model.sides ?? []).length > 0) return
    const isTraffic = motion.kind === 'message' || motion.kind === 'tick' || motion.kind === 'spark'
    noteMotion(motion, startMs)
    if (!isTraffic) return this.field.add(motion, startMs)
    const [from, to] =
      motion.kind === 'message'
        ? [motion.from, motion.to]
        : motion.kind === 'tick'
          ? [motion.node, motion.to]
          : ['', '']
    if (this.meter.admit(from, to, startMs)) this.field.add(motion, startMs)
  }

  /** The counts for the last second. */
  read(): Meter {
    return this.meter.read(performance.now())
  }

  stop(): void {
    cancelAnimationFrame(this.#frame)
    clearTimeout(this.#pause)
    this.#frame = 0
    this.#scene = null
    this.#traces = []
    this.field.clear()
  }

  #wake(): void {
    clearTimeout(this.#pause)
    this.#pause = undefined
    if (this.#frame === 0) this.#frame = requestAnimationFrame(this.#step)
  }

  readonly #step = (): void => {
    this.#frame = 0
    const scene = this.#scene
    const traces = this.#traces
    if (scene === null) return
    const nowMs = performance.now()
    const flows = scene.still ? [] : this.meter.flows(nowMs)
    const moves = scene.still ? [] : this.#board.shown()
    const wasBlank = this.#isBlank
    this.#isBlank = this.field.size + flows.length + moves.length + traces.length === 0
    const context = wasBlank && this.#isBlank ? null : clearedRing(scene.canvas, scene.ring.frame)
    if (context === null) return
    this.field.draw(context, scene.ring, { nowMs, palette: scene.palette, flows, moves, traces })
    this.#hasFlows = flows.length > 0
    const pace = paceAfter({
      airborne: moves.reduce((sum, move) => sum + move.airborne.length, 0),
      flows: flows.length,
      motions: this.field.size,
      isRoutine: this.field.isRoutine
    })
    if (pace === 'next') this.#wake()
    if (pace === 'soon') this.#pause = setTimeout(() => this.#wake(), PAUSE_MS)
  }
}
