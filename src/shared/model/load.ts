/** The parameters of the load generator, and why a load is not judged. */
import { z } from 'zod'
import { nodeName } from './condition'
import { CONSISTENCIES } from '../ring/consistency'
import { MAX_NODES } from '../ring/limits'
import { count, plural } from '../util/words'
import type { WorkloadView } from './schemas/lab'

export type { LoadIncident, LoadViolation } from './schemas/load'
export type { WorkloadView }

/** The minimum, maximum and default of each load parameter. */
export const LOAD_FIGURES = {
  get: { least: 0, most: 100, standard: 50 },
  put: { least: 0, most: 100, standard: 45 },
  delete: { least: 0, most: 100, standard: 5 },
  keys: { least: 1, most: 10_000, standard: 100 },
  valueBytes: { least: 16, most: 64 * 1024, standard: 64 },
  inFlight: { least: 1, most: 256, standard: 8 },
  forMs: { least: 1, most: 3_600_000, standard: 10_000 }
} as const

const share = z.number().min(0).max(100)
const figure = (name: keyof typeof LOAD_FIGURES) => {
  const { least, most, standard } = LOAD_FIGURES[name]
  return z.int().min(least).max(most).default(standard)
}

/** The parameters of a load. */
export const loadFields = {
  /** The target: the ring's keys, or the settings of the Raft group (docs/learn/raft.md). */
  asks: z.enum(['keys', 'group']).default('keys'),
  /** Shares of reads, writes and deletes. */
  mix: z.strictObject({ get: share, put: share, delete: share }).default({
    get: LOAD_FIGURES.get.standard,
    put: LOAD_FIGURES.put.standard,
    delete: LOAD_FIGURES.delete.standard
  }),
  keys: figure('keys'),
  /** `zipf`: the k-th key is requested 1/k as often as the first; `hot`: half of all requests go to one key. */
  distribution: z.enum(['uniform', 'zipf', 'hot']).default('uniform'),
  valueBytes: figure('valueBytes'),
  /** Concurrent requests. */
  inFlight: figure('inFlight'),
  /** The rate limit; by default there is none. */
  ratePerSecond: z.number().min(0.1).max(100_000).optional(),
  /** The entry nodes for requests; by default, any node. */
  from: z.array(nodeName).min(1).max(MAX_NODES).optional(),
  forMs: figure('forMs'),
  /** The consistency level of each request; by default, that of the settings. */
  consistency: z.enum(CONSISTENCIES).optional(),
  seed: z
    .int()
    .min(0)
    .max(2 ** 31 - 1)
    .default(1)
}

/** A load in a scenario file. */
export const loadSchema = z.strictObject(loadFields)

/** Why a load without puts proves little. */
export const NO_PUTS_WARNING =
  'A load without puts reads only its own keys, which were never written. It cannot show lost keys or stale reads.'

/**
 * Briefly, why a finished load is not judged, which is never a pass. Null if it is still running, if it has a violation,
 * or if all of it was checked.
 */
export function unjudgedWords({ state, answered, verdict }: WorkloadView): string | null {
  if (state === 'running' || state === 'judging') return null
  // Ignore the verdict: recordings from earlier versions report success when nothing was answered.
  if (answered === 0) return 'nothing was answered'
  if (verdict === null) return 'no read could be checked'
  const { wrongReads, operations, undecidedKeys } = verdict
  if (wrongReads > 0) return null
  if (operations < answered) return `only ${count(operations)} of ${plural(answered, 'operation')} were checked`
  return undecidedKeys > 0 ? `${plural(undecidedKeys, 'key')} had too many concurrent requests with deletes` : null
}
