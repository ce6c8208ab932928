/** Moves the picture's parts on every frame, by setting attributes, so that React renders only when the state changes. */
import { createContext, useContext, useLayoutEffect } from 'react'
import { slowTimeAt } from '../../../shared/model/slow-motion'
import { isPast, labNowMs, shownLab, windowStore } from '../../state/window/lab'

/** Updates elements for a moment of slow time. */
type Draw = (slowMs: number) => void

/** Lab time that falls further behind than this has really fallen behind, and is not just reported late. */
const MAX_LATE_MS = 400

export class Animator {
  readonly #parts = new Set<Draw>()
  #frame = 0
  /** Lab time minus the page's time, by the update that arrived soonest. Late updates would make messages jerk. */
  #offsetMs = -Infinity

  /** Draws `part` now, and on every frame until the returned function is called. */
  add(part: Draw): () => void {
    this.#parts.add(part)
    part(this.#slowMs())
    return () => void this.#parts.delete(part)
  }

  /** Runs until the returned function is called. Frames stop while the clock stands still. */
  start(): () => void {
    const stop = windowStore.subscribe(this.#wake)
    this.#wake()
    return () => {
      stop()
      cancelAnimationFrame(this.#frame)
      this.#frame = 0
    }
  }

  readonly #wake = (): void => {
    if (this.#frame === 0) this.#frame = requestAnimationFrame(this.#step)
  }

  readonly #step = (): void => {
    this.#frame = 0
    const slowMs = this.#slowMs()
    for (const part of this.#parts) part(slowMs)
    const state = windowStore.get()
    if (!isPast(state) && this.#parts.size > 0 && (state.live.clock.slow?.speed ?? 0) > 0) this.#wake()
  }

  #slowMs(): number {
    const state = windowStore.get()
    const { slow } = shownLab(state).clock
    if (slow === undefined) return 0
    if (isPast(state)) return slowTimeAt(slow, labNowMs(state))
    const nowMs = performance.now()
    const offsetMs = labNowMs(state) - nowMs
    if (offsetMs > this.#offsetMs || offsetMs < this.#offsetMs - MAX_LATE_MS) this.#offsetMs = offsetMs
    return slowTimeAt(slow, nowMs + this.#offsetMs)
  }
}

export const AnimatorContext = createContext<Animator | null>(null)

/** Calls `draw` after each render and on every frame. */
export function useAnimation(draw: Draw): void {
  const animator = useContext(AnimatorContext)
  useLayoutEffect(() => animator?.add(draw))
}
