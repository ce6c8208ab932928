/** The options of `sim`. */
import { MAX_REPLICAS, MAX_RPC_TIMEOUT_MS, MIN_RPC_TIMEOUT_MS } from '../../../shared/ring/limits'
import { flag, OptionError, oneOf, valued, type Values, wholeNumber } from '../../startup/options'
import { type ClientKind, CLIENTS, DEFAULT_CLIENTS } from '../../verify/simulation/profile'

export const SIM_OPTIONS = {
  seeds: valued('N', 'number of seeds to run (default: 100)'),
  'first-seed': valued('N', 'seed to start with (default: 1)'),
  replicas: valued('N', 'copies of each record: 1 to 8, or "drawn" to let each seed choose (default: 1)'),
  vnodes: valued('N', 'virtual nodes per machine, which crash and leave together: 1 to 8, or "drawn" (default: 1)'),
  clients: valued(
    'KIND',
    'busy (many clients on few keys), usual (few clients, larger rings) or drawn (default: busy)'
  ),
  group: flag('simulate Raft groups instead; uses only the seed options, --minutes and --json'),
  deadline: valued('MS', 'timeout of one call between nodes (default: 500)'),
  events: valued('N', 'events under faults in each run (default: 5000)'),
  minutes: valued('N', 'stop after this time, and report how many seeds were not run'),
  'min-seeds': valued('N', 'fail if fewer than N seeds were run when --minutes is up'),
  seed: valued('N', 'run one seed and print its trace hash'),
  save: valued('FILE', "with --seed: write the run's schedule to a trace file, shrunk if the run fails"),
  replay: valued('FILE', 'replay a trace file and compare the trace hash'),
  log: flag('print every event of the run'),
  json: flag('print the results as JSON')
}

const DEFAULT_SEEDS = 100
const DEFAULT_EVENTS = 5000
export const MAX_VIRTUAL_NODES = 8
const MAX_SEED = 2 ** 31
export const MAX_EVENTS = 10_000_000

export interface SimOptions {
  /** Simulate Raft groups instead of rings. */
  readonly group: boolean
  readonly first: number
  readonly count: number
  /** Running fewer seeds than this is a failure. */
  readonly minSeeds: number
  /** One seed, reported in full. */
  readonly single: boolean
  readonly events: number
  /** Replication factor; null lets each seed choose. */
  readonly replicas: number | null
  /** Virtual nodes per machine; null lets each seed choose. */
  readonly virtualNodes: number | null
  readonly clients: ClientKind
  /** Timeout of one call; undefined for the default. */
  readonly deadlineMs: number | undefined
  readonly json: boolean
  readonly log: boolean
  readonly limitMs: number
  /** Files; null when not given. */
  readonly save: string | null
  readonly replay: string | null
}

/** Checks the options. Throws OptionError. */
export function readOptions(values: Values<typeof SIM_OPTIONS>): SimOptions {
  const seed = { least: 0, most: MAX_SEED }
  const single = values.seed !== undefined
  refuseTogether(values)
  const minutes = values.minutes === undefined ? Number.POSITIVE_INFINITY : Number(values.minutes)
  if (!(minutes > 0)) throw new OptionError(`--minutes is not a number above 0: ${values.minutes}`)
  const drawnOr = (name: 'replicas' | 'vnodes', most: number): number | null =>
    values[name] === 'drawn' ? null : wholeNumber(name, values[name], { least: 1, most, fallback: 1 })
  const count = single ? 1 : wholeNumber('seeds', values.seeds, { least: 1, most: MAX_SEED, fallback: DEFAULT_SEEDS })
  return {
    group: values.group === true,
    first: single
      ? wholeNumber('seed', values.seed, { ...seed, fallback: 0 })
      : wholeNumber('first-seed', values['first-seed'], { ...seed, fallback: 1 }),
    count,
    minSeeds: wholeNumber('min-seeds', values['min-seeds'], { least: 0, most: count, fallback: 0 }),
    single,
    events: wholeNumber('events', values.events, { least: 1, most: MAX_EVENTS, fallback: DEFAULT_EVENTS }),
    replicas: drawnOr('replicas', MAX_REPLICAS),
    virtualNodes: drawnOr('vnodes', MAX_VIRTUAL_NODES),
    clients: oneOf('clients', values.clients ?? DEFAULT_CLIENTS, CLIENTS),
    deadlineMs: wholeNumber('deadline', values.deadline, {
      least: MIN_RPC_TIMEOUT_MS,
      most: MAX_RPC_TIMEOUT_MS,
      fallback: undefined
    }),
    json: values.json === true,
    log: values.log === true,
    limitMs: minutes * 60_000,
    save: values.save ?? null,
    replay: values.replay ?? null
  }
}

function refuseTogether(values: Values<typeof SIM_OPTIONS>): void {
  const { seed, save, replay } = values
  if (seed !== undefined && (values.seeds !== undefined || values['first-seed'] !== undefined))
    throw new OptionError(`--seed cannot be combined with --seeds or --first-seed: ${seed}`)
  if (save !== undefined && seed === undefined) throw new OptionError(`--save needs --seed: ${save}`)
  const chosen =
    seed ??
    values.seeds ??
    values['first-seed'] ??
    values['min-seeds'] ??
    values.events ??
    values.replicas ??
    values.vnodes ??
    values.clients ??
    values.deadline
  if (replay !== undefined && chosen !== undefined)
    throw new OptionError(`--replay cannot be combined with options that choose a run: ${replay}`)
}
