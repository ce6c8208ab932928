/** The film of a run: the ring whenever it changed, up to the moment at which an expectation broke. */
import type { NodePicture } from '../recorder/exports/page'

/** The ring at one moment. */
export interface Frame {
  /** Since the scenario's first step, ms. */
  readonly atMs: number
  /** The step that it is at, from 1; 0 before the first. */
  readonly step: number
  readonly caption: string
  /** The condition of the ring, in words. */
  readonly condition: string
  readonly nodes: readonly NodePicture[]
}

/** Frames of one film: the last ones, for they lead to the failure. */
const MAX_FRAMES = 60

export class Film {
  readonly #kept: Frame[] = []
  #last = ''

  get frames(): readonly Frame[] {
    return this.#kept
  }

  /** Takes the ring up if it is another one than before, or the end. How many keys a node has changes all the time. */
  capture(frame: Frame, isEnd: boolean): void {
    const { step, condition, nodes } = frame
    const shown = nodes.map(({ id, state, predecessor, successors }) => [id, state, predecessor, successors])
    const now = JSON.stringify([step, condition, shown])
    if (now === this.#last && !isEnd) return
    this.#last = now
    this.#kept.push(frame)
    if (this.#kept.length > MAX_FRAMES) this.#kept.shift()
  }
}
