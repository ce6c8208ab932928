/** Slots: the per-node state of a simulated ring that survives restarts. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { ChordNode } from '../../chord/node'
import type { DurableState, Store } from '../../chord/ports'
import { DiskStore } from '../../store/disk-store'
import type { SimDisk } from '../../sim/disk'
import type { Endpoint } from '../../sim/network'

/** Where a node runs: its id and its disk outlive its processes. */
export interface Slot {
  readonly index: number
  readonly id: Id
  /** Its machine, if that has other virtual nodes. */
  readonly machine: string | undefined
  ref: NodeRef
  /** The records that its process holds, or would load. */
  store: Store
  /** Its durable state, unless its store has one. */
  durableState: DurableState
  /** Whether it has been on the ring with its present folder. */
  isInRoster: boolean
  /** Its neighbours when its last process ended, if it has a folder. */
  formerPeers: readonly NodeRef[]
  /** The addresses that its process was told to join. */
  contacts: readonly NodeRef[]
  /** Null unless it has a disk that can fail. */
  disk: SimDisk | null
  node: ChordNode | null
  endpoint: Endpoint | null
  incarnations: number
  /** Whether it is leaving; the guard then counts it as gone. */
  leaving: boolean
  /** Nodes that leave together with it. */
  together: readonly Id[]
  /** Whether it has stabilized since an observer cleared this flag. */
  hasStabilized: boolean
  /** When its last pause ended, ms. */
  pausedMs: number
  /** Its records are on a disk, which outlives this process. */
  hasDisk: boolean
  /** Callbacks of waiting clients, called when the process dies. */
  onDeath: Set<() => void>
}

/** The durable state that a process at the slot has. */
export function durableStateOf({ store, durableState }: Slot): DurableState {
  return store instanceof DiskStore ? store.durableState : durableState
}

/** The address of a slot's nth incarnation, which may listen at a new address. */
export function addressOf(index: number, restarts: number): string {
  return restarts === 0 ? `n${index}` : `n${index}-${restarts}`
}

/** Every address at which a process of the slot may have listened. */
export function addressesOf({ index, incarnations }: Slot): string[] {
  return Array.from({ length: incarnations + 1 }, (_, restarts) => addressOf(index, restarts))
}

/** A slot's name for logs. */
export function name(slot: Slot): string {
  return `n${slot.index} (${slot.id.slice(0, 4)}..${slot.id.slice(-4)})`
}
