/** Seeds with busy clients: a small ring with short call timeouts, so that much happens to a few keys in few events. */
import type { Id } from '../../../shared/ring/ids'
import type { Conditions } from '../../sim/network'
import { SimRandom } from '../../sim/random'
import { type PlannedFault, type PlannedKind, VIEW_CHANGE_KINDS } from './planned-fault'
import { placeIds } from './ring-ids'

/** High-contention clients: they hardly pause, share few keys, and retry elsewhere before the first reply arrives. */
export interface BusyProfile {
  /** How long a client waits for a reply before it tries another node, ms. */
  readonly timeoutMs: number
  /** Fraction of writes that require all replicas. */
  readonly toAll: number
  /** Fraction of requests that a ring node makes on the client's behalf. */
  readonly throughNodes: number
}

/** The fields of a `Profile` that busy clients replace. */
export interface BusyRing {
  readonly withinGuarantee: boolean
  readonly successors: number
  readonly ids: readonly Id[]
  readonly conditions: Conditions
  readonly rpcTimeoutMs: number
  readonly skewMs: number
  readonly clients: number
  readonly thinkMs: number
  readonly keys: number
  readonly busy: BusyProfile
  readonly faults: readonly PlannedFault[]
}

/** Mostly the faults that cause false suspicions and frequent view changes. */
const KINDS: readonly PlannedKind[] = [
  'crash',
  'crash',
  'restart',
  'restart',
  'join',
  'leave',
  'crash-in-step',
  'fault-in-handoff',
  'fault-in-handoff',
  'fault-in-handoff',
  'hang',
  'pause',
  'one-way-cut',
  'one-way-cut',
  'partition',
  'weather',
  'lost-answers',
  'duplicates',
  'clock-set-right',
  ...VIEW_CHANGE_KINDS,
  ...VIEW_CHANGE_KINDS
]

/** The shares of seeds that stay within the guarantee, that have a long partition, and whose view changes are slow. */
const WITHIN_GUARANTEE = 0.85
const LONG_PARTITION = 0.3
const SLOW_STEPS = 0.4

/** Draws the ring, its clients and its fault schedule. */
export function planBusyRing(seed: number, events: number, random: SimRandom): BusyRing {
  const withinGuarantee = random.chance(WITHIN_GUARANTEE)
  const hasLongPartition = random.chance(LONG_PARTITION)
  const successors = random.pick([2, 3, 4])
  const size = Math.max(hasLongPartition ? 6 : 0, successors + 2 + random.int(3))
  const leastMs = random.magnitude(0.05, 5)
  const rpcTimeoutMs = random.pick(hasLongPartition ? [100, 300] : [50, 100, 300])
  const draw = (kind: PlannedKind, atEvent: number, ms: number): PlannedFault => {
    return { atEvent, kind, a: random.next(), b: random.next(), c: random.next(), ms }
  }
  const kinds = KINDS.filter(() => random.chance(0.6))
  const count = Math.ceil(hasLongPartition ? random.magnitude(0.5, 8) : random.magnitude(3, 30))
  const faults = [
    ...Array.from({ length: count }, () =>
      draw(random.pick(kinds.length === 0 ? KINDS : kinds), random.int(events), random.magnitude(20, 2000))
    ),
    ...(random.chance(SLOW_STEPS) ? [draw('slow-steps', 0, rpcTimeoutMs * random.magnitude(0.05, 0.3))] : []),
    ...(hasLongPartition ? [draw('long-partition', Math.ceil(events / 10), random.magnitude(1000, 15_000))] : [])
  ]
  return {
    withinGuarantee,
    successors,
    ids: placeIds(size, new SimRandom(`${seed}/ids`)),
    conditions: { leastMs, mostMs: leastMs * random.magnitude(1, 6), inOrder: random.chance(0.3) },
    rpcTimeoutMs,
    skewMs: random.chance(0.6) ? random.magnitude(1, 10_000) : 0,
    clients: 5 + random.int(4),
    thinkMs: random.magnitude(1, 33),
    keys: 1 + random.int(3),
    busy: {
      timeoutMs: random.magnitude(20, 1000),
      toAll: random.pick([0, 0.1, 0.5]),
      throughNodes: random.pick([0.2, 0.5, 1])
    },
    faults
  }
}
