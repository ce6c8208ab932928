/**
 * The state of the view model, as plain data: four nodes, one key with three replicas, and any view change in progress.
 */
import type { Id } from '../../../shared/ring/ids'
import type { ViewChangeState } from '../../chord/replication/view-change-steps'
import { type Acceptor, install, noViews, type ReplicaState } from '../../chord/replication/acceptor-steps'
import { coordinatorOf, type ViewMember, NO_PAST, type View, type ViewName } from '../../chord/replication/view'

/** The node ids, clockwise on a circle of 16. The second node has just joined and will own the key. */
export const IDS: readonly Id[] = ['2', '4', '6', 'a']
export const KEY: Id = '3'
/** How far the first coordinator's wall clock is ahead of the others. */
const AHEAD = 10

/** A node's replica of the key: which write it holds, and the version by which replicas are compared. */
export interface Copy {
  readonly write: number
  readonly version: number
}

/** An unacknowledged write. It starts once a majority has recorded its ceiling. */
export interface Pending {
  readonly view: ViewName
  readonly copy: Copy
  readonly phase: 'asks' | 'writes'
  /** The members that agreed in this phase. */
  readonly granted: readonly Id[]
}

export interface Node {
  readonly isUp: boolean
  readonly replica: ReplicaState
  readonly held: Copy
  /** A lower bound on the versions that the node assigns. */
  readonly clock: number
  readonly change: ViewChangeState | null
  readonly pending: Pending | null
}

/** How many more of each event may happen. */
export interface Budget {
  /** Proposals of a next view. */
  readonly changes: number
  readonly writes: number
  readonly crashes: number
  /** Restarts of crashed nodes, with empty state. */
  readonly restarts: number
  /** Lost replies: the request took effect, but the caller does not know. */
  readonly losses: number
}

/** The views that were decided to succeed a view. */
export interface ViewDecision {
  readonly of: ViewName
  readonly next: readonly View[]
}

export interface World {
  readonly nodes: readonly Node[]
  readonly decisions: readonly ViewDecision[]
  readonly left: Budget
  /** n, the replication factor. */
  readonly replicas: number
  readonly written: number
  /** The last write that was acknowledged. */
  readonly acknowledged: number
  readonly crashed: number
}

const NOTHING: Copy = { write: 0, version: 0 }

export function memberOf(nodes: readonly Node[], at: number): ViewMember {
  const { self } = (nodes[at] as Node).replica
  return { ...self, address: IDS[at] as Id }
}

/** An empty node in a new incarnation. */
export function fresh(at: number, restarts: number, isUp: boolean): Node {
  const replica = noViews({ id: IDS[at] as Id, life: `${IDS[at]}${restarts}` })
  return { isUp, replica, held: NOTHING, clock: 0, change: null, pending: null }
}

/** The initial state: the third node coordinates the key's view of `replicas` members, and write 1 is acknowledged. */
export function start(left: Budget, replicas: number): World {
  const nodes = IDS.map((_, at) => fresh(at, 0, true))
  const holders = [2, 3, 0].slice(0, replicas)
  const members = holders.map((at) => memberOf(nodes, at))
  const view: View = { start: '2', end: '6', epoch: 1, members, ...NO_PAST }
  const copy = { write: 1, version: 1 }
  const begun = nodes.map((node, at) => {
    const replica = install(node.replica, [view])
    return holders.includes(at) ? { ...node, replica, held: copy, clock: at === 2 ? AHEAD : 1 } : { ...node, replica }
  })
  return { nodes: begun, decisions: [], left, replicas, written: 1, acknowledged: 1, crashed: 0 }
}

export const newer = (a: Copy, b: Copy): Copy => (b.version > a.version ? b : a)

export const covers = ({ start, end }: ViewName): boolean => start < KEY && KEY <= end

/** The node's view of the key. */
export function groupOfKey({ replica }: Node): Acceptor | undefined {
  return replica.acceptors.find(({ view }) => covers(view))
}

export function coordinates({ replica }: Node, { view }: Acceptor): boolean {
  return coordinatorOf(view).life === replica.self.life
}
