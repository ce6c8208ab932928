/** The figures of an experiment, for *What if* and `measure`. docs/learn/time-travel.md defines them. Pure. */
import { type Id, ownerOf } from '../ring/ids'
import { servingNode } from './claims'
import { hasUnknownCounts } from './key-counts'
import { foldBatch } from './lab-state'
import type { Batch } from './schemas/stream'
import { isIdeal } from './settled'
import { type LabState, LIVE_STATES, type ReplicaCountsView } from './types'

/** The state from which times count, and the batches that follow it. Their times must be on the nodes' clock. */
export interface Run {
  state: LabState
  batches: readonly Batch[]
  /** The result of `survivingKeysOf`; absent if the keys are unknown. */
  survivingKeys?: Record<Id, number> | undefined
}

/** A figure is null if it is unknown, or was never reached. */
export type Figures = Record<'keysLost' | 'keysMoved' | 'pointersMs' | 'copiesMs' | 'calls', number | null>

/** A key as snapshots list it. */
interface ListedKey {
  key: string
  id: Id
  deleted?: boolean
  expiresAt?: number | null
}

type ReplicaCounts = Pick<ReplicaCountsView, 'wanted' | 'short' | 'repaired'>

/** The time and the calls since the start of a run. */
interface Cost {
  ms: number
  calls: number
}

/** The figures of a run, from its start to `toMs`. */
export function figuresOf({ state, batches, survivingKeys }: Run, toMs = Infinity): Figures {
  const tally = new Tally(state)
  for (const batch of batches) {
    if (batch.atMs > toMs) break
    tally.add(batch)
  }
  return tally.figures(survivingKeys)
}

/** Takes the figures batch by batch, so that a long run need not keep its batches. */
export class Tally {
  readonly start: LabState
  #end: LabState
  #cost: Cost = { ms: 0, calls: 0 }
  #pointers: Cost | null
  #replicas: Cost | null

  constructor(start: LabState) {
    this.start = this.#end = start
    this.#pointers = hasIdealPointers(start) ? this.#cost : null
    this.#replicas = isFullyReplicated(start) ? this.#cost : null
  }

  add(batch: Batch): void {
    const before = this.#end
    const end = (this.#end = foldBatch(before, batch))
    this.#cost = { ms: batch.atMs - this.start.atMs, calls: this.#cost.calls + batch.rpcs }
    // A repair can begin and end within one batch.
    const has = (...types: string[]): boolean => batch.events.some(({ type }) => types.includes(type))
    if (has('successors-changed', 'predecessor-changed')) this.#pointers = null
    const [was, is] = [replicaCountsOf(before), replicaCountsOf(end)]
    if (is?.repaired !== was?.repaired) this.#replicas = null
    // In a ring that does not change, only a write in flight lacks a copy, and that needs no repair.
    const hasChanged = this.#pointers === null || has('node-state') || is?.wanted !== was?.wanted
    this.#pointers = hasIdealPointers(end) ? (this.#pointers ?? this.#cost) : null
    if (isFullyReplicated(end)) this.#replicas ??= this.#cost
    else if (hasChanged) this.#replicas = null
  }

  figures(survivingKeys: Run['survivingKeys']): Figures {
    const [start, end, pointers, replicas] = [this.start, this.#end, this.#pointers, this.#replicas]
    const areKeysKnown = !hasUnknownCounts(start.nodes) && !hasUnknownCounts(end.nodes)
    return {
      keysLost: areKeysKnown ? Math.max(0, lostKeys(end) - lostKeys(start)) : null,
      keysMoved: areKeysKnown && survivingKeys !== undefined ? movedKeys(survivingKeys, start, end) : null,
      pointersMs: pointers?.ms ?? null,
      copiesMs: replicas?.ms ?? null,
      calls: pointers === null || replicas === null ? null : Math.max(pointers.calls, replicas.calls)
    }
  }
}

/**
 * Counts the keys that exist at both ends of a run, by the first of all its nodes at or after each key. The keys
 * between two such nodes always have the same owner, so a run need not carry their ids.
 */
export function survivingKeysOf(
  run: { state: LabState; batches: readonly Pick<Batch | LabState, 'nodes' | 'atMs'>[] },
  atStart: readonly ListedKey[],
  atEnd: readonly ListedKey[]
): Record<Id, number> {
  const nodes = [...new Set([run.state, ...run.batches].flatMap((one) => one.nodes.map(({ id }) => id)))].sort()
  const existed = new Set(atStart.flatMap(({ key, deleted }) => (deleted === true ? [] : key)))
  const counts: Record<Id, number> = {}
  const endedAt = run.state.startedAt + (run.batches.at(-1) ?? run.state).atMs
  for (const { key, id, deleted, expiresAt } of atEnd) {
    if (deleted === true || (expiresAt ?? Infinity) <= endedAt || !existed.has(key)) continue
    const next = ownerOf(nodes, id)
    if (next !== undefined) counts[next] = (counts[next] ?? 0) + 1
  }
  return counts
}

const hasIdealPointers = ({ health }: LabState): boolean => health.live > 0 && isIdeal(health)

/** The lost keys without those of hung nodes, which still have them. */
export const lostKeys = ({ health }: LabState): number => health.lostKeys - (health.lostBy?.hung ?? 0)

/** A ring that keeps one copy reports no counts until its first write. */
function replicaCountsOf({ copies, settings, health }: LabState): ReplicaCounts | undefined {
  return (
    copies ?? (Math.min(settings.replicas ?? 1, health.live) <= 1 ? { wanted: 1, short: 0, repaired: 0 } : undefined)
  )
}

function isFullyReplicated(ring: LabState): boolean {
  const { nodes, keys, health } = ring
  const counts = replicaCountsOf(ring)
  if (counts === undefined || counts.short > 0 || health.live === 0 || hasUnknownCounts(nodes)) return false
  if (counts.wanted === 1 || nodes.every(({ state }) => state !== 'hung')) return true
  // `short` counts the copies on hung nodes too, although the ring replaces them.
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const held = live.reduce((sum, node) => sum + node.keys + (node.copies ?? 0), 0)
  return held >= (keys - (health.lostBy?.hung ?? 0)) * counts.wanted
}

function movedKeys(survivingKeys: Record<Id, number>, start: LabState, end: LabState): number {
  const hasMoved = (id: Id): boolean => {
    const owner = servingNode(end, id)
    return owner !== undefined && owner !== servingNode(start, id)
  }
  return Object.entries(survivingKeys).reduce((sum, [id, keys]) => sum + (hasMoved(id) ? keys : 0), 0)
}
