/** Command-line options of a lab, shared by the desktop app and `torus-lab serve`. */
import { resolve } from 'node:path'
import { MAX_THREADS, MAX_BITS, MIN_BITS } from '../../shared/ring/limits'
import { API_OPTIONS } from './api-options'
import {
  flag,
  OptionError,
  type Options,
  ringOptions,
  type RingFlags,
  valued,
  type Values,
  wholeNumber
} from './options'
import { SHARE_OPTIONS } from './share-options'
import { secretIn, torusTokenOf } from './secret-file'

/** The only source of a command that the lab runs. */
export const PROGRAM_OPTION = valued(
  'CMD',
  'the command that runs one node of your own Chord (docs/reference/program-protocol.md)'
)

/** Turns off the check of the account behind a connection. */
export const ALLOW_ANYONE_OPTION = flag('let every account on this machine read and change the keys')

const RING = {
  program: PROGRAM_OPTION,
  levels: valued('FILE', 'with --program, scenario files to play instead of the built-in levels', { variadic: true }),
  optional: valued('NAMES', 'with --program, optional levels to play after each save, separated by commas'),
  nodes: valued('N', 'nodes to start with; 0 for an empty lab (default: 16, at most half the ids)'),
  bits: valued('N', 'width of ids, 3 to 160 (default: that of the saved ring, else 160)'),
  vnodes: valued('N', 'virtual nodes per machine; --nodes then counts machines (default: 1)'),
  'sample-keys': valued('N', 'sample keys to start with (default: 200)'),
  replicas: valued('N', 'copies of each record; with 1, Torus nodes and custom nodes can join (default: 3)'),
  threads: valued('N', 'threads that run the nodes (default: from the settings)'),
  data: valued('DIR', 'save nodes and keys in DIR, and restore them from it'),
  'passphrase-file': valued('FILE', 'encrypt the keys in the data folder with the passphrase in FILE'),
  'torus-token': valued('FILE', 'file with the token that Torus nodes share (their -auth-token)'),
  'allow-anyone': ALLOW_ANYONE_OPTION
} as const satisfies Options

const version = flag('print the version and exit')

/** Options of `torus-lab serve`. */
export const SERVE_OPTIONS = {
  port: valued('N', 'listen on this port of 127.0.0.1 (default: a free port)'),
  'no-open': flag('print the link without opening a browser'),
  ...RING,
  host: valued('ADDRESS', 'serve the REST API on this address (default: 127.0.0.1)'),
  ...API_OPTIONS,
  ...SHARE_OPTIONS,
  version
} as const satisfies Options

/** Options of `torus-lab` without a command. */
export const WINDOW_OPTIONS = {
  open: valued('FILE', 'open a snapshot (.torus.json) read-only beside the live ring'),
  'user-data-dir': valued('DIR', 'store settings and logs in DIR'),
  ...RING,
  'api-port': valued(
    'N',
    'serve the REST API (docs/reference/rest.md) on this port of 127.0.0.1; the next seven options need it'
  ),
  ...API_OPTIONS,
  version,
  help: { ...flag('print this help and exit'), short: 'h' }
} as const satisfies Options

/** The lab that the command line asks for. */
export interface LabStart {
  readonly ring: RingFlags
  /** The command that runs a node, if the nodes are a student's program. */
  readonly program?: string | undefined
  /** The program's level files, and the names of its optional levels. */
  readonly levels?: readonly string[] | undefined
  readonly optional?: string | undefined
  readonly threads: number | undefined
  /** Folder in which nodes and keys are saved. */
  readonly data: string | undefined
  readonly passphrase: string | undefined
  /** The token that Torus nodes share. */
  readonly torusToken: string | undefined
  /** Nodes without credentials serve other accounts too. */
  readonly allowAnyone?: boolean | undefined
}

/** Adds `--bits`, and checks that the nodes fit. */
function withBits(ring: RingFlags, text: string | undefined): RingFlags {
  const bits = wholeNumber('bits', text, { least: MIN_BITS, most: MAX_BITS, fallback: undefined })
  if (bits === undefined) return ring
  const total = (ring.nodes ?? 1) * (ring.virtualNodes ?? 1)
  if (total > 2 ** bits) throw new OptionError(`--bits ${bits} has ids for ${2 ** bits} nodes: ${total}`)
  return { ...ring, bits }
}

/** Throws OptionError. */
export function checkedProgram(command: string): string {
  if (command.trim() === '') throw new OptionError('--program is empty')
  return command
}

/** Checks the lab options. Throws OptionError. */
export function labStart(values: Values<typeof RING>): LabStart {
  const { data, 'passphrase-file': file } = values
  if (file !== undefined && data === undefined)
    throw new OptionError(`--passphrase-file needs a data folder: --data (${file})`)
  const { program, levels, optional } = values
  if (program === undefined && (levels ?? optional) !== undefined)
    throw new OptionError(
      `--${levels === undefined ? 'optional' : 'levels'} needs --program: ${levels?.[0] ?? optional}`
    )
  const unfit = (['vnodes', 'replicas', 'threads', 'data', 'torus-token'] as const).find((name) => name in values)
  if (program !== undefined && unfit !== undefined) throw new OptionError(`--program does not work with --${unfit}`)
  return {
    program: program === undefined ? undefined : checkedProgram(program),
    levels,
    optional,
    ring: withBits(ringOptions(values.nodes, values['sample-keys'], values.replicas, values.vnodes), values.bits),
    threads: wholeNumber('threads', values.threads, { least: 1, most: MAX_THREADS, fallback: undefined }),
    data: data === undefined ? undefined : resolve(data),
    passphrase: file === undefined ? undefined : secretIn(file, 'passphrase'),
    torusToken: torusTokenOf(values['torus-token']),
    allowAnyone: values['allow-anyone']
  }
}
