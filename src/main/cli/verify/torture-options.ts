/** The options of `torture`. */
import type { Links, Rates } from '../../verify/torture/nemesis'
import { DEFAULT_REPLICAS, MAX_REPLICAS } from '../../../shared/ring/limits'
import { OptionError, valued, type Values, wholeNumber } from '../../startup/options'

export const TORTURE_OPTIONS = {
  minutes: valued('N', 'duration of the run (default: 5)'),
  seed: valued('N', 'chooses victims and timing; runs still differ, since time is real (default: 1)'),
  nodes: valued('N', 'nodes in the ring, 6 to 128 (default: 24)'),
  kills: valued('N', 'nodes killed per minute; they restart empty (default: 30)'),
  joins: valued('N', 'nodes added per minute (default: 10)'),
  leaves: valued('N', 'nodes that leave per minute (default: 10)'),
  hangs: valued('N', 'nodes hung per minute, for 0.2 to 6 s (default: 5)'),
  freezes: valued('N', 'nodes paused per minute, for 0.2 to 6 s; they then process their backlog (default: 5)'),
  cuts: valued('N', 'nodes cut off from all others per minute, for 1 to 4 s (default: 2)'),
  cancels: valued('N', 'connections per minute whose four calls are cancelled, half sent or dropped (default: 300)'),
  slowdowns: valued('N', 'periods of slow motion per minute, with random speeds and pauses (default: 3)'),
  delay: valued('MS', 'one-way delay between nodes, 0 to 1000 (default: 100)'),
  loss: valued('N', 'percentage of messages between nodes that are lost, 0 to 50 (default: 5)'),
  clients: valued('N', 'clients, each with one request at a time (default: 8)'),
  keys: valued('N', 'keys that the clients read, write and delete (default: 400)'),
  replicas: valued('N', `copies of each record, 1 to 8 (default: ${DEFAULT_REPLICAS})`)
}

export const TORTURE_NOTES = `Uses real nodes and sockets, as the lab does. Half of the writes go through the
lab. The others go directly to the nodes and are retried with the same operation
id when the reply is lost, which happens to one in five.
The summary reports: live nodes suspected dead; whether the ring settled within
a minute of the last fault; acknowledged writes; keys that lost their newest
acknowledged write; keys whose final read went unanswered; stale reads; keys whose
history is not linearizable; and how long a key was unavailable. The final reads
wait up to 15 minutes more for a ring that has not settled. A kill is skipped if
it could take a majority of a key's holders. With one copy, the keys of a killed
node are counted separately and are not a failure.
Exit codes: 0 nothing lost or unanswered, all histories linearizable, no
unexpected exception and the ring settled in time, 1 otherwise, 2 bad option.`

export interface TortureOptions {
  readonly minutes: number
  readonly seed: number
  readonly nodes: number
  readonly clients: number
  readonly keys: number
  /** Replication factor. */
  readonly replicas: number
  /** Per minute. */
  readonly rates: Rates
  readonly links: Links
}

const MAX_RATE = 600

/** Checks the options. Throws OptionError. */
export function readTorture(values: Values<typeof TORTURE_OPTIONS>): TortureOptions {
  const minutes = values.minutes === undefined ? 5 : Number(values.minutes)
  if (!(minutes > 0 && minutes <= 1440)) throw new OptionError(`--minutes is not in 0 to 1440: ${values.minutes}`)
  const rate = (name: keyof Rates, fallback: number): number =>
    wholeNumber(name, values[name], { least: 0, most: MAX_RATE, fallback })
  return {
    minutes,
    seed: wholeNumber('seed', values.seed, { least: 0, most: 2 ** 31, fallback: 1 }),
    nodes: wholeNumber('nodes', values.nodes, { least: 6, most: 128, fallback: 24 }),
    clients: wholeNumber('clients', values.clients, { least: 1, most: 256, fallback: 8 }),
    keys: wholeNumber('keys', values.keys, { least: 1, most: 100_000, fallback: 400 }),
    replicas: wholeNumber('replicas', values.replicas, { least: 1, most: MAX_REPLICAS, fallback: DEFAULT_REPLICAS }),
    rates: {
      kills: rate('kills', 30),
      joins: rate('joins', 10),
      leaves: rate('leaves', 10),
      hangs: rate('hangs', 5),
      freezes: rate('freezes', 5),
      cuts: rate('cuts', 2),
      cancels: rate('cancels', 300),
      slowdowns: rate('slowdowns', 3)
    },
    links: {
      delayMs: wholeNumber('delay', values.delay, { least: 0, most: 1000, fallback: 100 }),
      lossPercent: wholeNumber('loss', values.loss, { least: 0, most: 50, fallback: 5 })
    }
  }
}
