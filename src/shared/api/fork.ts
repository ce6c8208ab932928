/**
 * A fork: the ring of a moment run on in the simulator, once as it was and once with something changed. Both come back as
 * a state and the batches after it, so that whoever shows the record shows a fork by the same means.
 */
import { z } from 'zod'
import { type Fault, type FaultKind, faultSchema } from './fault'
import {
  MAX_FAULTS_AT_ONCE,
  MAX_FORK_ACTS,
  MAX_FORK_MS,
  MAX_PERIOD_MS,
  MAX_REPLICAS,
  MAX_SUCCESSORS,
  MIN_FORK_MS,
  MIN_PERIOD_MS
} from '../limits'
import type { LabState } from '../model'
import type { ServiceName } from '../services'
import type { Batch } from './stream'

const id = z.string().regex(/^[0-9a-f]{1,40}$/, 'an id is 1 to 40 lower-case hex digits')

const act = z.object({
  /** Milliseconds after the moment. */
  afterMs: z.number().min(0).max(MAX_FORK_MS),
  do: z.enum(['crash', 'hang', 'resume', 'leave', 'join']),
  node: id
})

export const forkRequestSchema = z.object({
  /** The moment, ms of lab time. */
  atMs: z.number().min(0),
  /** How long it runs on, ms. */
  forMs: z.number().min(MIN_FORK_MS).max(MAX_FORK_MS),
  seed: z
    .int()
    .min(0)
    .max(2 ** 31),
  /** What is other than it was. */
  settings: z
    .object({
      successors: z.int().min(1).max(MAX_SUCCESSORS),
      stabilizeIntervalMs: z.int().min(MIN_PERIOD_MS).max(MAX_PERIOD_MS),
      replicas: z.int().min(1).max(MAX_REPLICAS)
    })
    .partial()
    .default({}),
  /** What is done besides what was done then. */
  acts: z.array(act).max(MAX_FORK_ACTS).default([]),
  /** Faults that are on besides those of the moment, from its start to its end. */
  faults: z.array(faultSchema).max(MAX_FAULTS_AT_ONCE).default([]),
  /** Whether what happened to nodes after the moment happens in the simulator as well. */
  again: z.boolean().default(true),
  /** The record that has the moment; the living one when it is left out. */
  of: z.string().max(64).optional()
})

/** What a fork has acts for, and messages that wait for somebody: in the simulator there is nobody. */
const NOT_IN_FORKS: ReadonlySet<FaultKind> = new Set(['crash', 'hang', 'hold'])

/** Whether a fault can be on in a fork. */
export const isForkable = ({ kind }: Fault): boolean => !NOT_IN_FORKS.has(kind)

/** Something that happens to a node of a fork. */
export type ForkAct = z.output<typeof act>

/** One run of the simulator: the ring at its start, and what came after. Times are lab time. */
export interface ForkRun {
  state: LabState
  batches: Batch[]
}

export interface ForkResult {
  /** The simulator with nothing changed: what the change is to be compared with. */
  same: ForkRun
  changed: ForkRun
  /** What happened to nodes in the recorded run after the moment, and so in both. */
  again: ForkAct[]
  /** Protocols that nodes ran beside the ring then, and not in the fork; left out when there were none. */
  leftOut?: ServiceName[]
}
