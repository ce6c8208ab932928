/**
 * Trace files: a run's seed, fault schedule and trace hash. A shrunk schedule no longer follows from its seed, so it
 * can only be replayed from a file.
 */
import { z } from 'zod'
import { MAX_REPLICAS, MAX_RPC_TIMEOUT_MS, MAX_TRACE_BYTES, MIN_RPC_TIMEOUT_MS } from '../../../shared/ring/limits'
import { OptionError } from '../../startup/options'
import { readJson } from '../../util/json'
import { readTextFileSync, whyUnread } from '../../util/regular-file'
import { writeNamed } from '../../util/write-whole'
import { PLANNED_KINDS } from '../../verify/simulation/planned-fault'
import { CLIENTS } from '../../verify/simulation/profile'
import type { RunResult } from '../../verify/simulation/simulation'
import { MAX_EVENTS, MAX_VIRTUAL_NODES } from './sim-options'

const FORMAT = 'torus-lab-trace'
const VERSION = 2
/** Version 1 used another name for one kind. */
const kind = z.preprocess((name) => (name === 'broken-link' ? 'broken-links' : name), z.enum(PLANNED_KINDS))

const share = z.number().min(0).max(1)
const traceSchema = z.object({
  format: z.literal(FORMAT),
  version: z.int().min(1).max(VERSION),
  seed: z.number().int().nonnegative(),
  events: z.number().int().positive().max(MAX_EVENTS),
  replicas: z.number().int().min(1).max(MAX_REPLICAS).default(1),
  places: z.number().int().min(1).max(MAX_VIRTUAL_NODES).default(1),
  clients: z.enum(CLIENTS).default('usual'),
  /** Timeout of one call. */
  rpcTimeoutMs: z.number().int().min(MIN_RPC_TIMEOUT_MS).max(MAX_RPC_TIMEOUT_MS).optional(),
  faults: z.array(
    z.object({
      atEvent: z.number().int().nonnegative(),
      kind,
      a: share,
      b: share,
      c: share,
      ms: z.number().nonnegative()
    })
  ),
  trace: z.string(),
  failure: z.string().nullable()
})
export type TraceFile = z.infer<typeof traceSchema>

/** The options that a run was started with. */
type TraceOptions = Pick<TraceFile, 'events' | 'replicas' | 'clients' | 'rpcTimeoutMs'> & { virtualNodes: number }

/** Writes a run and its options to a trace file. Throws FileError. */
export function saveTrace(path: string, result: RunResult, options: TraceOptions): void {
  const { seed, faults, trace, failure } = result
  const { events, replicas, clients, virtualNodes, rpcTimeoutMs } = options
  const file: TraceFile = {
    format: FORMAT,
    version: VERSION,
    seed,
    events,
    replicas,
    clients,
    places: virtualNodes,
    rpcTimeoutMs,
    faults: [...faults],
    trace,
    failure: failure && failure.predicate
  }
  writeNamed(path, `${JSON.stringify(file, null, 2)}\n`)
}

/** Reads a trace file. Throws OptionError if it is invalid. */
export function loadTrace(path: string): TraceFile {
  let content: unknown
  try {
    content = readJson(readTextFileSync(path, MAX_TRACE_BYTES)).value
  } catch (cause) {
    throw new OptionError(`trace file cannot be read: ${whyUnread(path, cause)}`)
  }
  const { format, version } = (content ?? {}) as { format?: unknown; version?: unknown }
  if (format !== FORMAT) throw new OptionError(`not a trace file: ${path}`)
  if (typeof version === 'number' && version > VERSION)
    throw new OptionError(`trace file version not supported: ${version} (this lab reads up to ${VERSION})`)
  const parsed = traceSchema.safeParse(content)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new OptionError(`trace file is malformed at ${issue?.path.join('.') || 'the top'}: ${issue?.message}`)
}
