/**
 * Four nodes on a small circle, one key with three copies, and all that a change of its view has under way: the states that
 * the exhaustive check of views goes through. All of it is plain data.
 */
import type { Id } from '../../../shared/ids'
import type { ViewChangeState } from '../../chord/replication/view-change-steps'
import { type Acceptor, install, noViews, type ReplicaState } from '../../chord/replication/acceptor-steps'
import { coordinatorOf, type ViewMember, NO_PAST, type View, type ViewName } from '../../chord/replication/view'

/** The nodes' ids, clockwise, on a circle of 16. The second one is new on the ring, and the key will be its own. */
export const IDS: readonly Id[] = ['2', '4', '6', 'a']
export const KEY: Id = '3'
/** The wall clock of the first coordinator is ahead of all others by so much. */
const AHEAD = 10

/** What a node holds of the key: which write, and its version, by which copies are told apart. */
export interface Copy {
  readonly write: number
  readonly version: number
}

/** A write that is not acknowledged yet. It begins when a majority has heard of its ceiling. */
export interface Pending {
  readonly view: ViewName
  readonly copy: Copy
  readonly phase: 'asks' | 'writes'
  /** Members that agreed, in this phase. */
  readonly granted: readonly Id[]
}

export interface Node {
  readonly isUp: boolean
  readonly replica: ReplicaState
  readonly held: Copy
  /** No version that it gives is lower. */
  readonly clock: number
  readonly change: ViewChangeState | null
  readonly pending: Pending | null
}

/** What may still happen. */
export interface Budget {
  /** Proposals of a next view. */
  readonly changes: number
  readonly writes: number
  readonly crashes: number
  /** Nodes that crashed and start again, empty. */
  readonly restarts: number
  /** Answers that are lost: what was asked for has happened, and nobody knows. */
  readonly losses: number
}

/** What followed on a view. */
export interface ViewDecision {
  readonly of: ViewName
  readonly next: readonly View[]
}

export interface World {
  readonly nodes: readonly Node[]
  readonly decisions: readonly ViewDecision[]
  readonly left: Budget
  /** n, the copies of the key. */
  readonly copies: number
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

/** A node that begins: empty, and in a life of its own. */
export function fresh(at: number, life: number, isUp: boolean): Node {
  const replica = noViews({ id: IDS[at] as Id, life: `${IDS[at]}${life}` })
  return { isUp, replica, held: NOTHING, clock: 0, change: null, pending: null }
}

/** The third node coordinates the view of the key, with as many nodes behind it as there are copies, and its first write is acknowledged. */
export function start(left: Budget, copies: number): World {
  const nodes = IDS.map((_, at) => fresh(at, 0, true))
  const holders = [2, 3, 0].slice(0, copies)
  const members = holders.map((at) => memberOf(nodes, at))
  const view: View = { start: '2', end: '6', epoch: 1, members, ...NO_PAST }
  const copy = { write: 1, version: 1 }
  const begun = nodes.map((node, at) => {
    const replica = install(node.replica, [view])
    return holders.includes(at) ? { ...node, replica, held: copy, clock: at === 2 ? AHEAD : 1 } : { ...node, replica }
  })
  return { nodes: begun, decisions: [], left, copies, written: 1, acknowledged: 1, crashed: 0 }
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
