/** Decides which recorded actions a replay must not wait for, and where it needs slow messages. Pure. */
import type { SlowSwitch } from '../history/run-clock'

/** A user's action. Its times are lab times. */
export interface TimedAction {
  atMs: number
  /** Infinity if it has not ended. */
  endedAtMs: number
  /** Whether the ring had settled when it began. */
  isSettled: boolean
  /** It writes many keys, which a scenario puts one by one. */
  isBulk?: boolean
}

export interface PacedAction {
  /** Whether the next action began before this one ended. */
  isOverlapped: boolean
  /** The switches to make before the action. */
  switches: SlowSwitch[]
}

/**
 * Paces `actions`, which are in the order of their beginnings. The time that a message took matters only from an action
 * to the next one, and only if one of them began before the ring had settled.
 */
export function paced<A extends TimedAction>(
  actions: readonly A[],
  switches: readonly SlowSwitch[]
): Map<A, PacedAction> {
  const overlaps = (i: number): boolean => (actions[i]?.endedAtMs ?? 0) > (actions[i + 1]?.atMs ?? Infinity)
  const isEarly = (i: number): boolean => actions[i]?.isSettled === false || overlaps(i - 1)
  const needsPace = (i: number): boolean => actions[i]?.isBulk !== true && (isEarly(i) || isEarly(i + 1))
  let isSlow = false
  return new Map(
    actions.map((action, i) => {
      const { atMs } = action
      const earlier = switches.filter((one) => one.atMs <= atMs)
      const sinceMs = i > 0 && needsPace(i - 1) ? (actions[i - 1] as A).atMs : Infinity
      const wanted = [
        ...earlier.filter((one) => one.atMs > sinceMs),
        { atMs, isSlow: needsPace(i) && earlier.at(-1)?.isSlow === true }
      ]
      const changes = wanted.filter((one, at) => one.isSlow !== (wanted[at - 1]?.isSlow ?? isSlow))
      isSlow = changes.at(-1)?.isSlow ?? isSlow
      return [action, { isOverlapped: overlaps(i), switches: changes }]
    })
  )
}
