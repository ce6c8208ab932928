/**
 * A view is a replica configuration, as in Viewstamped Replication: the nodes that store one range (arc) of the key
 * ring. When the ring pointers change or a member dies, the members choose the next view by Paxos, so the views of a key
 * form a sequence with rising epochs. The proposer fences a majority, collects their records and pushes them to the new
 * members before the next view is accepted (view-change-steps.ts); requests wait meanwhile.
 *
 * `quorum` and `all` requests are linearizable unless a majority of a view dies without folders (see `lossy`) or the key
 * is also written with a replica count. Two views with the same epoch overlap only if live members were wrongly declared dead;
 * `outranks` in acceptor-steps.ts then breaks the tie. See docs/internals/replication.md.
 */
import type { Arc } from '../arcs'
import { type Incarnation, sameIncarnation } from '../incarnation'

/** One incarnation of a node, with its address. A restarted node has a new incarnation id and is a different member. */
export interface ViewMember extends Incarnation {
  readonly address: string
}

/** Identifies a view by its key range (start, end] and its epoch, which starts at 1 and rises with each view change. */
export interface ViewName extends Arc {
  readonly epoch: number
}

/** The replica set of a range between two view changes. Immutable. */
export interface View extends ViewName {
  /** Distinct nodes. The first is the coordinator (the primary), which alone orders writes. */
  readonly members: readonly ViewMember[]
  /** The floor: every version assigned in this view has a later wall time, so it outranks all earlier writes. */
  readonly floorMs: number
  /** Whether so many members of the previous view died that acknowledged writes may be missing from this one. */
  readonly lossy: boolean
  /** Whether a `lossy` view began with the records of all data folders, and every dead member had one. Only for reports. */
  readonly recovered: boolean
  /**
   * The tombstone horizon: tombstones up to this wall time have been garbage-collected. A record this old that the
   * coordinator lacks is therefore treated as deleted.
   */
  readonly forgottenMs: number
  /** When the range last got a `lossy` view; 0 for never. Retries of earlier writes have an unknown outcome. */
  readonly lostMs: number
  /**
   * When an earlier view last ended without a majority of its members; 0 for never. Those members may return with their
   * disks, or run their own views behind a partition, so tombstones are retained for longer. The field has its name
   * from the wire; variables call it `forkedAtMs`.
   */
  readonly forkedAtMs: number
}

/**
 * How far the ceiling runs ahead of the clock. The ceiling is an upper bound on the wall times of a view's versions. A
 * majority stores it, and the next view's floor is at least as high, so an unacknowledged write that stayed on the old
 * coordinator cannot outrank a later write.
 */
export const CEILING_LEAD_MS = 2000

/** The history fields of a view that has no predecessor. */
export const NO_PAST = { floorMs: 0, lossy: false, recovered: false, forgottenMs: 0, lostMs: 0, forkedAtMs: 0 } as const

/**
 * The history fields of a view whose predecessors left no member to query. Their records may still return from disks,
 * and must neither outrank new writes nor be treated as deleted.
 */
export function unknownPast(wallMs: number, knownCeilingMs = 0): Omit<View, keyof ViewName | 'members'> {
  const floorMs = Math.max(Math.floor(wallMs) + CEILING_LEAD_MS, knownCeilingMs)
  return { ...NO_PAST, floorMs, lostMs: floorMs, forkedAtMs: floorMs }
}

/**
 * The epoch for a range received from a foreign node (a node of another program), which does not count epochs. The wall
 * time exceeds any epoch that this node has missed.
 */
export function epochAfterForeign(wallMs: number, known: readonly ViewName[]): number {
  return Math.max(Math.floor(wallMs), ...known.map(({ epoch }) => epoch + 1))
}

/** The member that orders writes and answers requests. */
export function coordinatorOf(view: View): ViewMember {
  return view.members[0] as ViewMember
}

/** Whether this incarnation of a node belongs to the view. */
export function isMember(view: View, incarnation: Incarnation): boolean {
  return view.members.some((one) => sameIncarnation(one, incarnation))
}

/** Whether a view has at least one member, and lists no node twice. */
export function hasDistinctMembers({ members }: View): boolean {
  return members.length > 0 && new Set(members.map(({ id }) => id)).size === members.length
}

/** Whether two names identify the same view. */
export function sameView(a: ViewName, b: ViewName): boolean {
  return a.start === b.start && a.end === b.end && a.epoch === b.epoch
}

/** The range and epoch of a view, which identify it in messages. */
export function nameOf({ start, end, epoch }: ViewName): ViewName {
  return { start, end, epoch }
}

/** Formats a view as `start-end@epoch`, for map keys and messages. */
export function textOf({ start, end, epoch }: ViewName): string {
  return `${start}-${end}@${epoch}`
}
