/** The options of a lab, whoever opens it: the window, `torus-lab serve`, and npm's scripts, which are those two. */
import { resolve } from 'node:path'
import { MAX_THREADS } from '../../shared/limits'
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
import { secretIn, torusTokenOf } from './secret-file'

const RING = {
  nodes: valued('N', 'nodes to start with (16; 0 for an empty lab)'),
  places: valued('N', 'nodes of each machine (1); --nodes is the number of machines then'),
  'sample-keys': valued('N', 'generated keys to start with (200)'),
  replicas: valued('N', 'copies of each record (3; 1 for a ring that nodes of Torus and your own may join)'),
  threads: valued('N', 'threads for the nodes (as many as the settings say)'),
  data: valued('DIR', 'keep nodes and keys in DIR, and start with what is kept there'),
  'passphrase-file': valued('FILE', 'encrypt the keys in that folder with the passphrase in this file'),
  'torus-token': valued('FILE', 'token that nodes of Torus show each other (their -auth-token)')
} as const satisfies Options

const ENDS = {
  version: flag('print the version and end'),
  help: { type: 'boolean', short: 'h', description: 'print this and end' }
} as const satisfies Options

/** What `torus-lab serve` takes. */
export const SERVE_OPTIONS = {
  port: valued('N', 'listen on this port of 127.0.0.1 (a free one)'),
  'no-open': flag('print the link and open no browser'),
  ...RING,
  host: valued('ADDRESS', 'let programs in at this address (127.0.0.1)'),
  ...API_OPTIONS,
  ...ENDS
} as const satisfies Options

/** What the program with the window takes. */
export const WINDOW_OPTIONS = {
  open: valued('FILE', 'open a snapshot (.torus.json) read-only beside the living ring'),
  'user-data-dir': valued('DIR', 'keep settings and logs in DIR'),
  ...RING,
  'api-port': valued('N', 'answer programs over HTTP at this port of 127.0.0.1 (docs/rest.md); what follows is for it'),
  ...API_OPTIONS,
  ...ENDS
} as const satisfies Options

/** What the command line says of the lab itself. */
export interface LabStart {
  readonly ring: RingFlags
  readonly threads: number | undefined
  /** Folder in which nodes and keys are kept. */
  readonly data: string | undefined
  readonly passphrase: string | undefined
  /** What nodes of Torus show each other. */
  readonly torusToken: string | undefined
}

/** Reads it; throws OptionError. */
export function labStart(values: Values<typeof RING>): LabStart {
  const { data, 'passphrase-file': file } = values
  if (file !== undefined && data === undefined)
    throw new OptionError(`--passphrase-file wants a data folder: --data (${file})`)
  return {
    ring: ringOptions(values.nodes, values['sample-keys'], values.replicas, values.places),
    threads: wholeNumber('threads', values.threads, { least: 1, most: MAX_THREADS, fallback: undefined }),
    data: data === undefined ? undefined : resolve(data),
    passphrase: file === undefined ? undefined : secretIn(file, 'passphrase'),
    torusToken: torusTokenOf(values['torus-token'])
  }
}
