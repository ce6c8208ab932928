/** The options of `sim`. */
import { MAX_REPLICAS, MAX_RPC_TIMEOUT_MS, MIN_RPC_TIMEOUT_MS } from '../../../shared/limits'
import {
  flag,
  OptionError,
  oneOf,
  parseOptions,
  usageOf,
  valued,
  type Values,
  wholeNumber
} from '../../startup/options'
import { type ClientKind, CLIENTS, DEFAULT_CLIENTS } from '../../verify/simulation/profile'

const OPTIONS = {
  seeds: valued('N', 'seeds to run (100)'),
  'first-seed': valued('N', 'the first of them (1)'),
  replicas: valued('N', 'copies of each record, 1 to 8, or drawn: what each seed says (1)'),
  places: valued('N', 'nodes of each machine, 1 to 8, or drawn: machines with several crash and leave as a whole (1)'),
  clients: valued(
    'KIND',
    'who asks: usual, busy (many clients at few keys, which try again elsewhere), or drawn (usual)'
  ),
  group: flag('groups that keep a log by Raft instead; with --seeds, --first-seed, --seed and --minutes alone'),
  deadline: valued('MS', 'deadline of one call between nodes (500)'),
  events: valued('N', 'events under faults in each run (5000)'),
  minutes: valued('N', 'stop after this time; the seeds that were not run are told'),
  seed: valued('N', 'run one seed and print its trace hash'),
  save: valued('FILE', "with --seed: write the run's schedule as a trace file, the smallest failing one if it fails"),
  replay: valued('FILE', 'run a trace file again and compare its trace hash'),
  log: flag('print what happened in the run, event by event'),
  json: flag('print the figures as JSON')
}

export const USAGE = `usage: sim [options]

${usageOf(OPTIONS)}

The same seed is the same run, always. A failure prints its seed, event and predicate, the command that replays it, and
the fewest faults that it takes.
Exit code: 0 clean, 1 safety broken, 2 bad option, 3 the ring did not heal, 4 the code under test crashed.
`

const DEFAULT_SEEDS = 100
const DEFAULT_EVENTS = 5000
export const MAX_VIRTUAL_NODES = 8
const MAX_SEED = 2 ** 31
export const MAX_EVENTS = 10_000_000

export interface SimOptions {
  /** Runs of groups, not of rings. */
  readonly group: boolean
  readonly first: number
  readonly count: number
  /** One seed, told in full. */
  readonly single: boolean
  readonly events: number
  /** Copies of each record; null for what each seed says. */
  readonly replicas: number | null
  /** Nodes of each machine; null for what each seed says. */
  readonly places: number | null
  readonly clients: ClientKind
  /** Deadline of one call, ms; the usual one when not given. */
  readonly deadlineMs: number | undefined
  readonly json: boolean
  readonly log: boolean
  readonly limitMs: number
  /** Files; null when not given. */
  readonly save: string | null
  readonly replay: string | null
}

/** Reads a command line; throws OptionError. */
export function readOptions(argv: string[]): SimOptions {
  const values = parseOptions(argv, OPTIONS)
  const seed = { least: 0, most: MAX_SEED }
  const single = values.seed !== undefined
  refuseTogether(values)
  const minutes = values.minutes === undefined ? Number.POSITIVE_INFINITY : Number(values.minutes)
  if (!(minutes > 0)) throw new OptionError(`--minutes is not a number above 0: ${values.minutes}`)
  const drawnOr = (name: 'replicas' | 'places', most: number): number | null =>
    values[name] === 'drawn' ? null : wholeNumber(name, values[name], { least: 1, most, fallback: 1 })
  return {
    group: values.group === true,
    first: single
      ? wholeNumber('seed', values.seed, { ...seed, fallback: 0 })
      : wholeNumber('first-seed', values['first-seed'], { ...seed, fallback: 1 }),
    count: single ? 1 : wholeNumber('seeds', values.seeds, { least: 1, most: MAX_SEED, fallback: DEFAULT_SEEDS }),
    single,
    events: wholeNumber('events', values.events, { least: 1, most: MAX_EVENTS, fallback: DEFAULT_EVENTS }),
    replicas: drawnOr('replicas', MAX_REPLICAS),
    places: drawnOr('places', MAX_VIRTUAL_NODES),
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

function refuseTogether(values: Values<typeof OPTIONS>): void {
  const { seed, save, replay } = values
  if (seed !== undefined && (values.seeds !== undefined || values['first-seed'] !== undefined))
    throw new OptionError(`--seed goes alone, without --seeds and --first-seed: ${seed}`)
  if (save !== undefined && seed === undefined) throw new OptionError(`--save needs --seed, one run to write: ${save}`)
  const chosen =
    seed ??
    values.seeds ??
    values['first-seed'] ??
    values.events ??
    values.replicas ??
    values.places ??
    values.clients ??
    values.deadline
  if (replay !== undefined && chosen !== undefined)
    throw new OptionError(`--replay goes alone, the file says which run: ${replay}`)
}
