/** Load on the ring: what clients ask, how fast, and what came of it. */
import { z } from 'zod'
import { nodeName } from '../formats/condition'
import { CONSISTENCIES } from '../consistency'
import { MAX_NODES } from '../limits'

/** What each figure of a load may be: least, most, and what holds when nothing is said. */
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

const loadFields = {
  /** Whom clients ask: the ring for keys, or the group that keeps one log (docs/raft.md) for settings. */
  asks: z.enum(['keys', 'group']).default('keys'),
  /** Shares of reads, writes and deletes. */
  mix: z.strictObject({ get: share, put: share, delete: share }).default({
    get: LOAD_FIGURES.get.standard,
    put: LOAD_FIGURES.put.standard,
    delete: LOAD_FIGURES.delete.standard
  }),
  keys: figure('keys'),
  /** `zipf`: the k-th key is asked for 1/k as often as the first; `hot`: half of all requests go to one key. */
  distribution: z.enum(['uniform', 'zipf', 'hot']).default('uniform'),
  valueBytes: figure('valueBytes'),
  /** Requests under way at once. */
  inFlight: figure('inFlight'),
  /** At most so many begin in a second; as fast as they go when it is left out. */
  ratePerSecond: z.number().min(0.1).max(100_000).optional(),
  /** The nodes that requests begin at; any when it is left out. */
  from: z.array(nodeName).min(1).max(MAX_NODES).optional(),
  forMs: figure('forMs'),
  /** How many copies each request has to do with; as the settings say when it is left out. */
  consistency: z.enum(CONSISTENCIES).optional(),
  seed: z
    .int()
    .min(0)
    .max(2 ** 31 - 1)
    .default(1)
}

/** A load, as files say it. */
export const loadSchema = z.strictObject(loadFields)

export const loadCommands = {
  /** Begins; one load at a time. */
  'load.start': z.object(loadFields),
  /** Ends it; answers when its last requests have ended and its histories are judged. */
  'load.stop': z.object({})
} as const

export interface WorkloadView {
  state: 'running' | 'judging' | 'done' | 'stopped'
  startedAtMs: number
  /** How long requests have been asked, ms. */
  tookMs: number
  answered: number
  failed: number
  /** Of the requests that ended in the last second, or of all when it is over. */
  perSecond: number
  /** Of the last answered requests, ms; null before there is one. */
  p50Ms: number | null
  p95Ms: number | null
  p99Ms: number | null
  /** Failed requests by code. */
  errors: Record<string, number>
  /** Reads that answered less than what had been acknowledged before they began, as they were seen while it ran. */
  staleReads: number
  /**
   * What the histories say, once they are judged: reads that no order of the operations explains, in keys that were judged.
   * Null too when it is over and there was nothing to judge: `unjudgedWords` says why.
   */
  verdict: { keys: number; operations: number; wrongReads: number; undecidedKeys: number; sample: string[] } | null
}

/** Why there was nothing to judge of a load that is over, in a few words; null for one that was judged or goes on. */
export function unjudgedWords({ state, answered, verdict }: WorkloadView): string | null {
  if (state === 'running' || state === 'judging') return null
  // Whatever the verdict: earlier versions, whose records are read still, found nothing wrong with silence.
  if (answered === 0) return 'nothing was answered'
  return verdict === null ? 'no answered read could be judged' : null
}

export interface LoadResponses {
  'load.start': { workload: WorkloadView }
  'load.stop': { workload: WorkloadView }
}
