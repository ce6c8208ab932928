/**
 * What the lab keeps between runs: the ring that it starts with, and the pace of its maintenance. The main process owns
 * it; the window shows and changes it by commands of the contract. Run-time use of this file belongs to the main process.
 */
import { z } from 'zod'
import { CONSISTENCIES } from '../consistency'
import {
  DEFAULT_NODES,
  DEFAULT_REPLICAS,
  DEFAULT_RPC_TIMEOUT_MS,
  DEFAULT_SAMPLE_KEYS,
  MAX_BULK_KEYS,
  MAX_NODES,
  MAX_PERIOD_MS,
  MAX_REPLICAS,
  MAX_RPC_TIMEOUT_MS,
  MAX_THREADS,
  MIN_PERIOD_MS,
  MIN_RPC_TIMEOUT_MS
} from '../limits'

export const settingsFields = {
  /** Nodes that a lab starts with; 0 for an empty one. */
  nodes: z.int().min(0).max(MAX_NODES),
  /** Generated keys that the first nodes get. */
  sampleKeys: z.int().min(0).max(MAX_BULK_KEYS),
  /** Whether nodes and keys are kept on disk and come back with the next start; holds from the next start on. */
  keepData: z.boolean(),
  /** Whether the record of each run is kept on disk too. */
  keepRecord: z.boolean(),
  /** Slow maintenance period, ms: how long a quiet node waits at most before it looks after its pointers again. */
  stabilizeIntervalMs: z.int().min(MIN_PERIOD_MS).max(MAX_PERIOD_MS),
  /** How long a node waits for an answer at least, ms: after twice of it without one, a silent peer is taken to be dead. */
  rpcTimeoutMs: z.int().min(MIN_RPC_TIMEOUT_MS).max(MAX_RPC_TIMEOUT_MS),
  /** n, the copies of each record. The nodes follow one by one while requests go on. */
  replicas: z.int().min(1).max(MAX_REPLICAS),
  /** Threads that the nodes are spread over, those to come; 0 for as many as help. */
  threads: z.int().min(0).max(MAX_THREADS),
  /** How many copies a write, and a read, has to do with that does not say so itself. */
  writes: z.enum(CONSISTENCIES),
  reads: z.enum(CONSISTENCIES)
} as const

const settingsSchema = z.object(settingsFields)

export type SavedSettings = z.output<typeof settingsSchema>

export const DEFAULT_SAVED_SETTINGS: SavedSettings = {
  nodes: DEFAULT_NODES,
  sampleKeys: DEFAULT_SAMPLE_KEYS,
  keepData: false,
  keepRecord: false,
  stabilizeIntervalMs: 2000,
  rpcTimeoutMs: DEFAULT_RPC_TIMEOUT_MS,
  replicas: DEFAULT_REPLICAS,
  threads: 0,
  writes: 'quorum',
  reads: 'quorum'
}

/** The settings as the window sees them. */
export interface SettingsView {
  kept: SavedSettings
  defaults: SavedSettings
  /** Where they are kept, or null when they are forgotten with the lab. */
  file: string | null
  /** What was wrong with the file when the lab started, or null. */
  problem: string | null
}
