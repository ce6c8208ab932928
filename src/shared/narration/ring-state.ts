/** The ring at one moment, as narrations read it. Pure. */
import type { Recorded } from '../model/events'
import type { Narration } from '../model/schemas/narration'
import { isSettled } from '../model/settled'
import { type FollowedKey, type LabState, LIVE_STATES, type NodeState, type NodeView } from '../model/types'
import { type Id, inArc } from '../ring/ids'

export type Sides = readonly (readonly Id[])[]

/** The replica set of (start, end], with the owner first. */
export interface View {
  readonly start: Id
  readonly end: Id
  readonly members: readonly Id[]
}

/** `sides` is empty unless the network is partitioned. */
export interface RingState {
  readonly ring: ReadonlyMap<Id, NodeView>
  readonly sides: Sides
  readonly replicas: number
  /** Newest first. They outlast their coordinators, which alone report them. */
  readonly views: readonly View[]
  readonly followed: readonly FollowedKey[]
  /** The lab time, and the Unix time at which that was 0. */
  readonly atMs: number
  readonly startedAt: number
  /** Whether the stream has omitted traffic events. */
  readonly hasGaps?: boolean
}

export const isLive = (node: { state: NodeState } | undefined): boolean =>
  node !== undefined && LIVE_STATES.includes(node.state)

/** Without replication, a node reports only the range that it serves. */
export function ringStateOf(
  state: Pick<LabState, 'nodes' | 'health' | 'settings' | 'followed' | 'atMs' | 'startedAt'>
): RingState {
  const { nodes, health, settings, followed = [], atMs, startedAt } = state
  const predecessors = new Set(nodes.filter(isLive).map(({ predecessor }) => predecessor))
  // Once the ring has closed without a hung node, a majority of the other members may have replaced its view.
  const replicated = nodes
    .flatMap((node) =>
      (node.views ?? []).filter(
        ({ members }) => node.state !== 'hung' || predecessors.has(node.id) || members.length <= 2
      )
    )
    .sort((a, b) => b.epoch - a.epoch)
    .map(({ start, end, members }) => ({ start, end, members: members.map(({ id }) => id) }))
  const served = nodes.flatMap(({ id, servedFrom, views }) =>
    views !== undefined || servedFrom === null ? [] : [{ start: servedFrom, end: id, members: [id] }]
  )
  return {
    ring: new Map(nodes.map((node) => [node.id, node])),
    sides: health.sides?.map((side) => side.nodes) ?? [],
    replicas: settings.replicas ?? 1,
    views: [...replicated, ...served],
    followed,
    atMs,
    startedAt
  }
}

/** The newest view of the position `id`. It is unknown if its coordinator had crashed before the state was read. */
export const viewAt = (id: Id, { views }: Pick<RingState, 'views'>): View | undefined =>
  views.find(({ start, end }) => inArc(start, id, end))

export const membersAt = (id: Id, world: Pick<RingState, 'views'>): Id[] => [...(viewAt(id, world)?.members ?? [])]

/** The action that a change of a node's state begins; null if it only continues one. */
export function actionOf({ before, after }: { before: NodeState | null; after: NodeState }): Narration['kind'] | null {
  const kinds = { starting: 'join', leaving: 'leave', crashed: 'crash', hung: 'hang' } as const
  if (before === 'hung' && isLive({ state: after })) return 'resume'
  return after in kinds ? kinds[after as keyof typeof kinds] : null
}

/** Whether a ring has nothing left to repair. Only the health check judges the pointers of foreign nodes and of a lone node. */
export const isAtRest = (ring: Parameters<typeof isSettled>[0]): boolean =>
  isSettled(ring, ring.health.strangers === undefined ? 'replicas' : 'pointers') &&
  (ring.nodes.filter(isLive).length > 1 || ring.health.level !== 'healing')

/**
 * Whether the actions among `events` have a simple explanation, on a ring that was at rest with these `sides`. That is so for
 * a single action, and for a series of crashes.
 */
export function isSimple(events: readonly Recorded[], sides: Sides): boolean {
  let count = sides.length
  const kinds = events.flatMap((event) => {
    if (event.type === 'node-state') return actionOf(event) ?? []
    if (event.type !== 'health-changed' || (event.sides ?? []).length === count) return []
    count = (event.sides ?? []).length
    return count === 0 ? 'heal' : 'partition'
  })
  if (sides.length > 0) return kinds.length === 1 && kinds[0] === 'heal'
  return kinds.length === 1 || kinds.every((kind) => kind === 'crash')
}
