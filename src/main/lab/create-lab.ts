/** Puts a lab together: the composition that the desktop app, the command line and the tests share. */
import { join } from 'node:path'
import { version } from '../../../package.json'
import type { LabSettings } from '../../shared/model'
import { HostPool } from '../host/pool/host-pool'
import { labStart, labTime } from '../host/lab-time'
import type { HostConnection, HostOptions } from '../host/protocol'
import type { NodeProgram } from '../host/remote/child-process'
import { threadsFor } from '../host/pool/thread-count'
import { Lab } from './lab'
import type { TextReader } from './import/reader'
import { forgetfulSettings, openSettings, withCopies } from './settings-file'

export const DEFAULT_SETTINGS: LabSettings = { successors: 8, stabilizeIntervalMs: 2000, bits: 160 }

export interface CreateLabOptions {
  /** Makes the host of the nodes: in a thread of its own (`WorkerHost`), or in this one (`InlineHost`). */
  connect: (options: HostOptions) => HostConnection
  /** Starts `torus-lab` for nodes that get a process of their own; without it the lab has none of them. */
  program?: NodeProgram
  /** Folder of the .proto files. */
  protoDir: string
  /** Reads texts in a thread of its own (`threadedReader`); without it they are read in this one. */
  reader?: TextReader
  /** Runs forks in a thread of its own; without it they are run in this one. */
  forker?: TextReader
  settings?: Partial<LabSettings>
  /** Folder of the file that keeps the settings between runs; without one they end with the lab. */
  settingsFolder?: string
  /** Folder in which nodes and keys are kept, whatever the settings say. */
  dataDir?: string | undefined
  /** What the records in that folder are encrypted with; nothing when it is left out. */
  passphrase?: string | undefined
  /** Copies of each record in the rings of this run, whatever the settings say, until somebody changes them. */
  replicas?: number | undefined
  /** What nodes of Torus show each other; nothing when it is left out. */
  torusToken?: string | undefined
  /** Threads that the lab's own nodes are spread over; as many as the settings say when it is 'auto', one when it is left out. */
  threads?: number | 'auto' | undefined
}

/** An empty lab. Its host starts with the first command that needs one. */
export function createLab(options: CreateLabOptions): Lab {
  const {
    connect,
    program,
    protoDir,
    reader,
    forker,
    settings,
    settingsFolder,
    dataDir,
    passphrase,
    torusToken,
    threads
  } = options
  const opened = settingsFolder === undefined ? forgetfulSettings() : openSettings(settingsFolder)
  const kept = options.replicas === undefined ? opened : withCopies(opened, options.replicas)
  const { stabilizeIntervalMs, rpcTimeoutMs, replicas } = kept.view().kept
  const start = labStart()
  const { startedAt } = start
  const atMs = labTime(start)
  const wanted = (): number | 'auto' | undefined => (threads === 'auto' ? kept.view().kept.threads || 'auto' : threads)
  return new Lab({
    settings: { ...DEFAULT_SETTINGS, stabilizeIntervalMs, rpcTimeoutMs, replicas, ...settings },
    settingsFile: kept,
    reader,
    forker,
    recordDir: settingsFolder === undefined ? undefined : join(settingsFolder, 'record'),
    scenarioDir: join(protoDir, '..', 'resources', 'scenarios'),
    torusToken,
    startedAt,
    version,
    atMs,
    connect: (current, inMemory) => {
      const keeps = kept.view().kept.keepData && settingsFolder !== undefined
      const folder = dataDir ?? (keeps ? join(settingsFolder, 'data') : null)
      return new HostPool({
        settings: current,
        startedAt,
        connect: (own) => connect({ ...start, ...own, protoDir, dataDir: folder, passphrase, torusToken }),
        threadsFor: (nodes, { bits }) => threadsFor(wanted(), nodes, bits),
        program,
        keeps: folder !== null,
        inMemory,
        atMs
      })
    }
  })
}
