/**
 * The bound on how long a ring may take to become Ideal after the last fault (docs/internals/protocol.md §2): r rounds after
 * crashes, g + r after g joins into one gap, and 2(r + log2 N) more if nodes may have been cut off or falsely
 * suspected. A round ends when every live node has stabilized once since the previous round; the slowest node may
 * differ each time.
 */
import { between, idLabel, nodeLabel } from '../../../shared/ring/ids'
import { bestSuccessor, isIdeal, type RingView } from '../../invariants/predicates'
import type { Slot } from './slot'
import { STABILIZE_INTERVAL_MS, type World } from './world'

/** How long a suspected peer is not contacted again, ms: rounds in that time cannot undo a false suspicion. */
const VERDICT_MS = 1000
/** The longest pause between the rounds of an idle node: the slow period plus jitter, ms. */
const ROUND_MS = STABILIZE_INTERVAL_MS * 1.2
/** Allowance for work that is not counted in rounds: join retries, range transfers, timeouts of silent peers, ms. */
const GRACE_MS = 90_000

export class LivenessBound {
  readonly #world: World
  #sinceMs = -1
  #dueMs = 0
  #ideal = false
  #idealAtMs = 0
  /** Rounds in which no suspected node could come back. */
  #vain = 0
  /** Rounds taken so far. */
  rounds = 0
  /** Rounds allowed. */
  allowed = 0

  constructor(world: World) {
    this.#world = world
    this.#restart(world.clock.now())
  }

  get tookMs(): number {
    return Math.max(0, this.#idealAtMs - this.#sinceMs)
  }

  /** Restarts the count, as is needed whenever a node joins, fails or leaves. */
  #restart(sinceMs: number): void {
    const { profile, watch } = this.#world
    this.#sinceMs = sinceMs
    this.#vain = 0
    this.rounds = 0
    this.#beginRound()
    const r = profile.successors
    const extra = profile.clean ? 0 : 2 * (r + Math.ceil(Math.log2(Math.max(2, watch.size))))
    // Add one, because the round in progress at the start is incomplete.
    this.allowed = crowdInOneGap(watch.view) + r + extra + 1
    this.#dueMs = sinceMs + this.allowed * ROUND_MS + GRACE_MS
  }

  /** Whether all pointers are ideal, and every node is running and serves its whole arc. */
  isReached(): boolean {
    this.#update()
    return this.#ideal && this.#everyArcServed()
  }

  #update(): void {
    const { watch, profile, changedMs, clock } = this.#world
    if (changedMs > this.#sinceMs) this.#restart(changedMs)
    const ideal = isIdeal(watch.view, profile.successors)
    if (ideal && !this.#ideal) this.#idealAtMs = clock.now()
    if (!ideal && this.#world.members().every((slot) => slot.hasStabilized)) {
      this.rounds++
      this.#beginRound()
    }
    if (!profile.clean && clock.now() < this.#sinceMs + VERDICT_MS) this.#vain = this.rounds
    this.#ideal = ideal
  }

  #everyArcServed(): boolean {
    const up = this.#world.up()
    if (this.#world.data.isRestarting && !this.#world.isStuck()) return false
    // A vanished host excuses ranges that are not served, but not a node that is still looking for the ring. Reads would
    // miss the records on its disk.
    if (this.#world.isStuck()) return up.length === this.#world.members().length
    return up.every((slot) => unserved(slot) === null)
  }

  #beginRound(): void {
    for (const slot of this.#world.slots) slot.hasStabilized = false
  }

  /** The violation if a bound has been exceeded, or null. */
  exceeded(): { predicate: string; why: string } | null {
    if (!this.#ideal && this.rounds - this.#vain > this.allowed) {
      return { predicate: 'L0 Ideal', why: `not after ${this.rounds} rounds, ${this.allowed} allowed` }
    }
    if (this.#world.clock.now() <= this.#dueMs) return null
    const why = `not after ${Math.round(this.#world.clock.now() - this.#sinceMs)} ms`
    if (!this.#ideal) return { predicate: 'L0 Ideal', why }
    const late = this.#world.up().flatMap((slot) => unserved(slot) ?? [])
    return { predicate: 'L2 every arc served', why: `${why}: ${late.join('; ')}` }
  }
}

/** Why a node does not yet serve its arc, or null. */
function unserved({ node, id }: Slot): string | null {
  const name = nodeLabel(id)
  if (node?.restart?.problem !== undefined) return `${name} says: ${node.restart.problem.reason}`
  if (node === null || node.state !== 'running') return `${name} is ${node?.state ?? 'down'}`
  const { servedFrom, predecessor } = node.beliefs()
  if (servedFrom !== predecessor)
    return `${name} serves from ${servedFrom === null ? 'nowhere' : idLabel(servedFrom)}, not from ${nodeLabel(predecessor)}`
  return null
}

/**
 * The largest number of live nodes between a node and its successor, which moves closer by one per round. A joining
 * node that is not yet a ring member may have the farthest to go.
 */
function crowdInOneGap(view: RingView): number {
  const ids = [...view.keys()]
  let most = 0
  for (const id of ids) {
    const next = bestSuccessor(view, id)
    if (next === undefined) continue
    most = Math.max(most, ids.filter((one) => one !== id && between(id, one, next)).length)
  }
  return most
}
