/** The origin's side of floors (recent-writes.ts). */
import type { Id } from '../../../shared/ring/ids'
import type { Version } from '../messages'
import type { Clock } from '../ports'
import { RETRY_MS } from './dedup-log'
import { floorAt } from './recent-writes'
import { compareVersions } from './records'

/** How long an origin does without its wall clock after a coordinator has found that clock too far ahead. */
const DISTRUST_MS = 60_000

/** The floor of one write, across its attempts. */
export interface WriteFloor {
  readonly current: Version
  /**
   * Takes the floor that a coordinator asks for, and returns true, unless the write could then be applied twice.
   * `inDoubtMs` is the age of the first attempt without a known outcome; null if there is none.
   */
  adopt(floor: Version, inDoubtMs: number | null): boolean
}

export class Floors {
  readonly #self: Id
  readonly #clock: Pick<Clock, 'now' | 'wall'>
  #distrustedUntilMs: number | null = null

  constructor(self: Id, clock: Pick<Clock, 'now' | 'wall'>) {
    this.#self = self
    this.#clock = clock
  }

  /** The floor of a write that begins now. A floor that is too low is always safe: it costs a round trip. */
  begin(): WriteFloor {
    const clock = this.#clock
    const isDistrusted = this.#distrustedUntilMs !== null && clock.now() < this.#distrustedUntilMs
    const first = floorAt(isDistrusted ? 0 : clock.wall(), this.#self)
    const write = {
      current: first,
      adopt: (floor: Version, inDoubtMs: number | null): boolean => {
        if (compareVersions(floor, first) < 0) this.#distrustedUntilMs = clock.now() + DISTRUST_MS
        if (inDoubtMs !== null && !mayReplace(write.current, floor, inDoubtMs)) return false
        write.current = floor
        return true
      }
    }
    return write
  }
}

/**
 * An attempt that is still in flight would not look for the write below its own floor, so the floor must not fall. It
 * may rise because the coordinator's log lacked the write, but only while that log cannot have forgotten it.
 */
function mayReplace(current: Version, floor: Version, inDoubtMs: number): boolean {
  return compareVersions(floor, current) >= 0 && inDoubtMs < RETRY_MS
}
