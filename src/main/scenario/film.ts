/** The film of a run: a snapshot of the ring after each change, up to the failed expectation. */
import type { NodePicture } from '../recorder/exports/page'

/** The ring at one moment. */
export interface Frame {
  /** Time since the scenario's first step, ms. */
  readonly atMs: number
  /** The current step, from 1; 0 before the first. */
  readonly step: number
  readonly caption: string
  /** A text summary of the ring's health. */
  readonly condition: string
  readonly nodes: readonly NodePicture[]
}

/** Only the last frames are retained, because they lead up to the failure. */
const MAX_FRAMES = 60

export class Film {
  readonly #frames: Frame[] = []
  #last = ''

  get frames(): readonly Frame[] {
    return this.#frames
  }

  /** Adds the frame if the ring has changed or the run is over. Key counts are ignored: they change constantly. */
  capture(frame: Frame, isEnd: boolean): void {
    const { step, condition, nodes } = frame
    const shown = nodes.map(({ id, state, predecessor, successors }) => [id, state, predecessor, successors])
    const now = JSON.stringify([step, condition, shown])
    if (now === this.#last && !isEnd) return
    this.#last = now
    this.#frames.push(frame)
    if (this.#frames.length > MAX_FRAMES) this.#frames.shift()
  }
}
