/** Where a scenario plays: real nodes of a lab, or the simulator's. */
import type { FaultOrder } from '../faults/schedule'
import type { RingFacts } from '../faults/conditions'
import type { Condition } from '../../shared/formats/condition'
import type { Accepted } from '../../shared/api/contract'
import type { WorkloadView } from '../../shared/api/load'
import type { Id } from '../../shared/ids'
import type { VirtualNode } from '../../shared/machines'
import type { NodeState } from '../../shared/model'
import type { Fault } from '../../shared/api/fault'
import type { Order, OrderAnswer } from '../../shared/services'
import type { HeldOrder, Scenario } from '../../shared/formats/scenario'
import type { NodePicture } from '../recorder/exports/page'

export interface StagedNode {
  readonly id: Id
  readonly state: NodeState
  readonly machine?: string | undefined
}

export type NodeAct = 'crash' | 'hang' | 'resume' | 'leave' | 'restart'

export interface ScenarioDriver {
  /** Monotonic time in which the scenario's times are reckoned, ms. */
  nowMs(): number
  /** Begins with a ring of these nodes; resolves when it stands. */
  start(scenario: Scenario, nodes: readonly VirtualNode[]): Promise<void>
  nodes(): readonly StagedNode[]
  /** What every node believes now. */
  picture(): readonly NodePicture[]
  hash(key: string): Id
  facts(): RingFacts
  /** Throws an Error when the facts do not say whether the condition holds. */
  refuseUnknown(condition: Condition): void
  /** Predicates that were found broken since the start. */
  broken(): ReadonlySet<string>
  /** Lets the world go on until `done`, at most so long; resolves to whether it was. */
  until(done: () => boolean, limitMs: number): Promise<boolean>
  /** Each rejects with an Error that says why not. */
  add(id: Id): Promise<void>
  act(act: NodeAct, id: Id): Promise<void>
  /** Asks a node for something that a protocol beside the ring does. */
  order(id: Id, order: Order): Promise<OrderAnswer>
  /** New machines with so many places each; resolves to these. */
  addMachines(count: number, places: number): Promise<readonly Id[]>
  /** Does it to all places of a machine at once. */
  actOnMachine(act: NodeAct, machine: string): Promise<void>
  /** Resolves when the node has made one more round of stabilize. */
  stabilized(id: Id): Promise<void>
  /** `ttlMs` 0 means for ever; `from` is who is asked, any node where it is null. */
  put(key: string, value: string, ttlMs: number, from: Id | null): Promise<void>
  remove(key: string): Promise<void>
  get(key: string): Promise<string | null>
  owner(key: string): Promise<Id>
  /** Clients begin to ask. */
  load(order: Accepted<'load.start'>): Promise<void>
  /** No request begins any more; resolves to what was seen once it is judged, and to null when there was no load. */
  endLoad(): Promise<WorkloadView | null>
  setFaults(order: FaultOrder): Promise<void>
  /** Takes back those that say the same of the same ends as `which`; all of them, and what is in hand, when it is left out. */
  clearFaults(which?: readonly Fault[]): Promise<void>
  decide(order: HeldOrder): Promise<void>
  clock(act: 'pause' | 'run' | 'step' | number): Promise<void>
}

/** Settings that a file leaves out. */
export const DEFAULT_BITS = 160
export const DEFAULT_SUCCESSORS = 8

/** How long a condition is waited for unless the file says otherwise, ms. */
export const DEFAULT_WITHIN_MS = 10_000

/** What a run has written, as it was acknowledged, and how long requests took. */
export interface Written {
  readonly values: Map<string, string | null>
  readonly tookMs: number[]
}
