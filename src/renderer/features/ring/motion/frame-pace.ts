/** Decides when the motion canvas draws its next frame. Without a GPU, each frame slows the whole window. Pure. */

/** The eye cannot follow more motions than this individually. */
export const SMOOTH_MOTIONS = 16

/** What the last frame contained. */
export interface Drawn {
  /** Keys in flight. */
  airborne: number
  /** Flows, which summarize messages too numerous to draw individually. */
  flows: number
  /** The number of individual motions, and whether all of them are maintenance. */
  motions: number
  isRoutine: boolean
}

/**
 * `next`: on the next animation frame; `soon`: after a pause; `never`: nothing is moving. Flows, maintenance and many
 * motions look smooth enough with a pause. They also mean that the ring is busy, and they must not delay a click.
 */
export function paceAfter({ airborne, flows, motions, isRoutine }: Drawn): 'next' | 'soon' | 'never' {
  if (airborne > 0) return 'next'
  if (flows > 0 || isRoutine || motions > SMOOTH_MOTIONS) return 'soon'
  return motions > 0 ? 'next' : 'never'
}
