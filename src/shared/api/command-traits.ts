/** The columns of the table in `commands.ts`. */
import type { CommandName } from './contract'
import type { Effect, EffectRule } from './slow-motion-effects'

interface Common {
  /** One line, for the OpenAPI document. */
  summary: string
  /**
   * A WebSocket sends such a reply in parts. `large` replies also wait for their turn, so that they do not pile up.
   * `slow` ones take too long to compute for that.
   */
  reply?: 'large' | 'slow'
  /** The reply holds a whole file, which the desktop app sends in parts. */
  returnsFile?: true
  /** The request holds a whole file, so REST accepts a larger body. */
  takesFile?: true
  /** It watches or aborts the start of the first ring, so REST does not wait for that ring. */
  duringStart?: true
  /** A script means the keys of the user's ring by it, so it is refused while that ring is parked. */
  onUserKeys?: true
  /** It would collide with the opening of the saved ring, and so waits for that. */
  afterOpening?: true
  /** A viewer of a shared ring may send it. */
  forViewers?: true
  /** A lab of students' programs refuses it. */
  notForPrograms?: true
}

interface OnRing<C extends CommandName> {
  slowMotion: Effect | EffectRule<C>
  /**
   * What *Record my actions* makes of it. `steps`: those that `lab/scenarios/scenario-steps.ts` gives. `key`: a write of
   * the key in its request. `bulk`: the keys that it writes, which its request does not list.
   */
  recorded: 'steps' | 'key' | 'bulk' | 'none'
}

/**
 * The role says how a command relates to the current ring. `lab/ring/current-ring.ts` enforces it.
 *
 * - `waits`: it waits for a refill, and then ends with the ring.
 * - `joins`: the same, but it waits only until the ring has a node to join.
 * - `acts`: it ends with the ring, and never waits, because it may be what a stalled refill needs.
 * - `replaces`: it ends the ring, and refills the next one.
 * - `outlives`: it belongs to no ring, so it waits for no refill and does not end with the ring.
 */
export type CommandTraits<C extends CommandName> = Common &
  (({ role: 'waits' | 'joins' | 'acts' | 'replaces' } & OnRing<C>) | ({ role: 'outlives' } & Partial<OnRing<C>>))
