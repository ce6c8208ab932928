/**
 * Views: who holds the records of an arc, and who of them answers (docs/replication.md). At each place of the circle the
 * views follow each other by epoch, and the old one decides on the next. Two views of one epoch overlap only if living
 * members were taken for dead; `outranks` in acceptor-steps.ts then picks one.
 */
import type { Arc } from '../arcs'
import { type Incarnation, sameIncarnation } from '../incarnation'

/** A node in one of its lives, and where it is. A node that starts again is another member. */
export interface ViewMember extends Incarnation {
  readonly address: string
}

/** Names a view: the arc (start, end], and an epoch that starts at 1 and grows with each view there. */
export interface ViewName extends Arc {
  readonly epoch: number
}

/** Who holds the records of an arc from one decision to the next. Never changed in place. */
export interface View extends ViewName {
  /** Nobody twice; the first one coordinates: it alone orders writes. */
  readonly members: readonly ViewMember[]
  /** Every version given in this view has a later wall time: whatever was written before is older. */
  readonly floorMs: number
  /** It began when so many members of the one before were dead that acknowledged writes may be missing. */
  readonly lossy: boolean
  /** Tombstones up to this wall time are dropped. A record this old that the coordinator lacks counts as deleted. */
  readonly forgottenMs: number
  /** When this view or an earlier one last began `lossy`, ms; 0 for never. Retries from before that are in doubt. */
  readonly lostMs: number
  /**
   * When a view before this one last ended without a majority of its members, ms; 0 for never. Those members may be back with
   * their disks, or live behind a firewall with views of their own, so deletions are remembered for longer.
   */
  readonly partedMs: number
}

/**
 * A majority stores a ceiling of a view's versions, and the next view begins above it: so a write that stays at the coordinator
 * unacknowledged cannot outrank a later one. The ceiling is this many ms ahead of the clock.
 */
export const CEILING_LEAD_MS = 2000

/** What a view says of those before it where there were none. */
export const NO_PAST = { floorMs: 0, lossy: false, forgottenMs: 0, lostMs: 0, partedMs: 0 } as const

/**
 * What a view says of those before it where nobody is left to ask. Disks may bring their records back: these must neither
 * outrank new writes, nor pass for deleted.
 */
export function unknownPast(wallMs: number, knownCeilingMs = 0): Omit<View, keyof ViewName | 'members'> {
  const floorMs = Math.max(Math.floor(wallMs) + CEILING_LEAD_MS, knownCeilingMs)
  return { ...NO_PAST, floorMs, lostMs: floorMs, partedMs: floorMs }
}

/** The epoch of a view after a plain node's, which counts none. The clock lies above those that nobody here has heard of. */
export function epochAfterForeign(wallMs: number, known: readonly ViewName[]): number {
  return Math.max(Math.floor(wallMs), ...known.map(({ epoch }) => epoch + 1))
}

/** The member that orders writes and answers. */
export function coordinatorOf(view: View): ViewMember {
  return view.members[0] as ViewMember
}

/** Whether the node, in this life, is one of the members. */
export function isMember(view: View, party: Incarnation): boolean {
  return view.members.some((one) => sameIncarnation(one, party))
}

/** Whether two names mean one view. */
export function sameView(a: ViewName, b: ViewName): boolean {
  return a.start === b.start && a.end === b.end && a.epoch === b.epoch
}

/** A view without its members, as messages name it. */
export function nameOf({ start, end, epoch }: ViewName): ViewName {
  return { start, end, epoch }
}

/** `start-end@epoch`, for maps and messages. */
export function textOf({ start, end, epoch }: ViewName): string {
  return `${start}-${end}@${epoch}`
}
