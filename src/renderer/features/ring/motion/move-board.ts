/**
 * Animates key transfers. A real transfer takes a few milliseconds, so the board replays the keys that have arrived as
 * dots at a visible speed and keeps the transfer on screen for a while. It never shows more keys than the transfer
 * reports.
 */
import type { TransferView } from '../../../../shared/model/types'
import { KEY_DOT_GAP_MS, KEY_DOT_MS, MOVE_STAYS_MS, MAX_KEY_DOTS } from '../../../picture/ease'

/** More dots would take too long to watch, so beyond this each dot represents several keys. */
const MAX_DOTS_PER_MOVE = 48
const MAX_ENTRIES = 40

export interface Move {
  view: TransferView
  keysPerDot: number
  /** The start times of the dots in flight. */
  airborne: number[]
  launched: number
  landed: number
  lastLaunchMs: number
  /** When the transfer had ended and its last dot had landed. The move is removed soon after. */
  endedAtMs: number | null
}

/** The displayed moves, newest last. */
export class MoveBoard {
  readonly #moves = new Map<string, Move>()
  readonly #seen = new Set<string>()
  #scene: string | null = null

  /** Applies the latest transfer views. A new `scene` clears the board, and shows no transfer that has already ended. */
  take(views: readonly TransferView[], nowMs: number, scene = ''): void {
    const isPrimed = scene === this.#scene
    if (!isPrimed) this.#clear()
    this.#scene = scene
    for (const view of views) {
      const move = this.#moves.get(view.transfer)
      if (move !== undefined) {
        move.view = view
        move.keysPerDot = Math.max(move.keysPerDot, keysPerDot(view.total))
      } else if (!this.#seen.has(view.transfer) && (isPrimed || view.state === 'moving')) this.#begin(view, nowMs)
      this.#seen.add(view.transfer)
    }
    if (this.#seen.size > 4 * MAX_ENTRIES)
      for (const key of this.#seen) if (!views.some((view) => view.transfer === key)) this.#seen.delete(key)
  }

  #begin(view: TransferView, nowMs: number): void {
    // An empty ring has nothing to move: starting sixteen nodes must not show sixteen moves.
    if (view.ringKeys === 0 && view.total === 0) return
    this.#moves.set(view.transfer, {
      view,
      keysPerDot: keysPerDot(view.total),
      airborne: [],
      launched: 0,
      landed: 0,
      lastLaunchMs: nowMs - KEY_DOT_GAP_MS,
      endedAtMs: null
    })
    const oldest = this.#moves.keys().next().value
    if (this.#moves.size > MAX_ENTRIES && oldest !== undefined) this.#moves.delete(oldest)
  }

  /** Launches and lands dots up to `nowMs`. With `still` there is no animation, and keys land immediately. */
  advance(nowMs: number, still = false): void {
    let airborne = 0
    for (const move of this.#moves.values()) {
      const landing = move.airborne.findIndex((start) => nowMs - start < KEY_DOT_MS)
      const landed = landing === -1 ? move.airborne.length : landing
      move.landed += landed
      move.airborne.splice(0, landed)
      airborne += move.airborne.length
    }
    for (const move of this.#moves.values()) {
      const due = Math.ceil(move.view.moved / move.keysPerDot)
      if (still) Object.assign(move, { launched: due, landed: due, airborne: [] })
      while (!still && move.launched < due && airborne < MAX_KEY_DOTS && nowMs - move.lastLaunchMs >= KEY_DOT_GAP_MS) {
        const start = Math.max(move.lastLaunchMs + KEY_DOT_GAP_MS, nowMs - KEY_DOT_GAP_MS)
        move.airborne.push(start)
        move.launched++
        move.lastLaunchMs = start
        airborne++
      }
      if (move.endedAtMs === null && move.view.state !== 'moving' && move.landed >= due) move.endedAtMs = nowMs
      if (move.endedAtMs !== null && nowMs - move.endedAtMs > MOVE_STAYS_MS) this.#moves.delete(move.view.transfer)
    }
  }

  /** The moves currently displayed. */
  shown(): readonly Move[] {
    return [...this.#moves.values()]
  }

  /** Whether the display still changes with time. */
  get busy(): boolean {
    return this.#moves.size > 0
  }

  #clear(): void {
    this.#moves.clear()
    this.#seen.clear()
  }
}

const keysPerDot = (total: number): number => Math.max(1, Math.ceil(total / MAX_DOTS_PER_MOVE))
