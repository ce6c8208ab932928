/** The places of a simulated ring. */
import type { Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import type { ChordNode } from '../../chord/node'
import type { DurableState, Store } from '../../chord/ports'
import type { SimDisk } from '../../sim/disk'
import type { Endpoint } from '../../sim/network'

/** A place where a node runs: its id and its disk outlive its processes. */
export interface Slot {
  readonly index: number
  readonly id: Id
  /** Its machine, where that has other places. */
  readonly machine: string | undefined
  ref: NodeRef
  /** What its process holds, or would find. */
  store: Store
  /** What services keep there. */
  readonly durableState: DurableState
  /** Null where none can fail. */
  disk: SimDisk | null
  node: ChordNode | null
  endpoint: Endpoint | null
  incarnations: number
  /** Leaves, so that it counts as gone for whoever decides what else may fail. */
  leaving: boolean
  /** Nodes that leave together with it. */
  together: readonly Id[]
  /** Whether it has stabilized since an observer cleared this. */
  hasStabilized: boolean
  /** When it last stood still, ms. */
  pausedMs: number
  /** Its records are on a disk, which outlives this process. */
  hasDisk: boolean
  /** How its last process ended. */
  ended: 'crashed' | 'left'
  /** Told when the process dies, by clients that wait for it. */
  onDeath: Set<() => void>
}

/** Where the processes of a slot listen, in their order: a life may begin at an address of its own. */
export function addressOf(index: number, life: number): string {
  return life === 0 ? `n${index}` : `n${index}-${life}`
}

/** Wherever a process of the slot has listened. */
export function addressesOf({ index, incarnations: lives }: Slot): string[] {
  return Array.from({ length: lives + 1 }, (_, life) => addressOf(index, life))
}

/** A slot in a person's words. */
export function name(slot: Slot): string {
  return `n${slot.index} (${slot.id.slice(0, 4)}..${slot.id.slice(-4)})`
}
