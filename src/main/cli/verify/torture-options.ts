/** The options of `torture`. */
import type { Links, Rates } from '../../verify/torture/nemesis'
import { DEFAULT_REPLICAS, MAX_REPLICAS } from '../../../shared/limits'
import { OptionError, parseOptions, usageOf, valued, wholeNumber } from '../../startup/options'

const OPTIONS = {
  minutes: valued('N', 'how long the ring is tortured (5)'),
  seed: valued('N', 'chooses victims and moments (1); real time makes every run another one'),
  nodes: valued('N', 'nodes of the ring, 6 to 128 (24)'),
  kills: valued('N', 'nodes killed a minute, which start again empty (30)'),
  joins: valued('N', 'nodes added a minute (10)'),
  leaves: valued('N', 'nodes that leave a minute (10)'),
  hangs: valued('N', 'nodes that hang a minute, for 0.2 to 6 s (5)'),
  freezes: valued('N', 'nodes that stand still a minute, for 0.2 to 6 s, and do afterwards what came meanwhile (5)'),
  cuts: valued('N', 'nodes a minute from and to which no message gets, for 1 to 4 s (2)'),
  delay: valued('N', 'what each message between nodes takes, one way, ms, 0 to 1000 (100)'),
  loss: valued('N', 'messages between nodes that are lost, of a hundred, 0 to 50 (5)'),
  clients: valued('N', 'clients, each with one request at a time (8)'),
  keys: valued('N', 'keys that they read, write and delete (400)'),
  replicas: valued('N', 'copies of each record, 1 to 8 (the usual setting)')
}

export const USAGE = `usage: torture [options]

${usageOf(OPTIONS)}

Real nodes behind real sockets, as in the lab. Half of the writes go through a node of the lab; the others go to the nodes
themselves, and are sent again under the same operation when no answer is heard, which happens to one in five.
The last lines count: verdicts on nodes that lived; whether the ring came to rest within a minute of the last fault; writes
that were acknowledged, keys whose newest acknowledged write is missing in the end, reads that returned an older one, keys
whose history is not linearizable, and how long a key was out of reach. A kill excuses what only that node held, which with
one copy is all of it: counted apart.
Exit code: 0 when nothing was lost, every history is linearizable and the ring came to rest, 1 when not, 2 bad option.
`

export interface TortureOptions {
  readonly minutes: number
  readonly seed: number
  readonly nodes: number
  readonly clients: number
  readonly keys: number
  /** Copies of each record. */
  readonly replicas: number
  /** Per minute. */
  readonly rates: Rates
  readonly links: Links
}

const MAX_RATE = 600

/** Reads a command line; throws OptionError. */
export function readTorture(args: readonly string[]): TortureOptions {
  const values = parseOptions(args, OPTIONS)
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
      cuts: rate('cuts', 2)
    },
    links: {
      delayMs: wholeNumber('delay', values.delay, { least: 0, most: 1000, fallback: 100 }),
      lossPercent: wholeNumber('loss', values.loss, { least: 0, most: 50, fallback: 5 })
    }
  }
}
