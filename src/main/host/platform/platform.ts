/** What a host gets from its surroundings: the operating system (system.ts), or memory alone (memory.ts). */
import type { Id } from '../../../shared/ring/ids'
import type { ForeignNodeRef, LabSettings, NodeRef } from '../../../shared/model/types'
import type { RpcHandlers } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import type { Clock, Handler, Random, Store } from '../../chord/ports'
import type { TorusFacade } from '../../interop/torus/facade'
import type { LinkTransport } from '../../rpc/link/link-transport'
import type { Network } from '../../rpc/link/network'
import type { Credentials } from '../../rpc/security/credentials'
import type { TorusMethods } from '../../rpc/server/torus-service'
import type { ManagedStore } from '../../store/managed-store'
import type { Timers } from '../../util/timers'
import type { DataFolder } from '../data/data-folder'
import type { KeyIndex } from '../keys/key-index'
import type { StoreBudget } from '../keys/store-budget'
import type { RingCredentials } from '../protocol/operations'
import type { HostOptions } from '../protocol/connection'
import type { Enrollment } from './enrollment'

export interface Platform {
  readonly timers: Timers
  readonly random: Random
  readonly network: Network
  /** Limits the total size of the records of all nodes. */
  readonly budget: StoreBudget
  /** The maximum number of listed nodes. */
  readonly maxNodes: number
  /** Whether an unexpected exception fails the whole run, instead of one call or one node (containment.ts). */
  readonly isStrict: boolean
  /** Returns the clock of a lab that started at this time, in ms. */
  labTime(start: Pick<HostOptions, 'startedAt' | 'startedTick'>): () => number
  /** Absent if nodes cannot be saved. */
  readonly disk?: Pick<typeof DataFolder, 'open' | 'shared'>
  /** Creates a node's adapter for foreign nodes. Absent if other programs cannot reach the network. */
  readonly foreignAdapter?: (deps: ForeignAdapterDeps) => ForeignAdapter
  /** Returns the enrollment in an attached ring, reusing `current` if it fits. Absent if no ring can be attached. */
  readonly enroll?: (nodes: readonly string[], credentials: RingCredentials, current: Enrollment | null) => Enrollment
}

export interface ForeignAdapterDeps {
  readonly self: NodeRef
  readonly settings: LabSettings
  readonly links: LinkTransport
  readonly store: ManagedStore
  readonly clock: Clock
  readonly hash: (text: string) => Id
  /** The token that Torus nodes present to each other. */
  readonly torusToken: string | undefined
  readonly credentials: Credentials | undefined
}

/** The parts of a running node that the Torus service reads. */
export interface ServedNode {
  readonly node: ChordNode
  readonly handler: Handler
  readonly store: Store
  readonly index: KeyIndex
  readonly httpPort: () => number
}

/** Connects one node to custom nodes and Torus nodes. */
export interface ForeignAdapter {
  /** Absent on a ring that Torus nodes cannot join. */
  readonly giveAhead: TorusFacade['giveAhead'] | undefined
  /** Wraps the handlers that must know of custom peers. */
  around(handlers: RpcHandlers): Partial<RpcHandlers>
  torusMethods(served: ServedNode): TorusMethods
  /** The range that the node serves has changed. */
  servedChanged(): void
  knows(address: string): boolean
  all(): ForeignNodeRef[]
  close(): void
}
