/** Builds a lab on gRPC, for the desktop app, the command line and tests. */
import { join } from 'node:path'
import { MAX_BITS } from '../../shared/ring/limits'
import { version } from '../../../package.json'
import type { LabSettings } from '../../shared/model/types'
import { HostPool } from '../cluster/pool/host-pool'
import { labStart, labTime } from '../host/time/lab-time'
import type { HostConnection, HostOptions } from '../host/protocol/connection'
import type { NodeProgram } from '../cluster/remote/child-process'
import { threadsFor } from '../cluster/pool/thread-count'
import { protectDataFolder } from '../store/folder-mode'
import { Lab } from './lab'
import type { TextReader } from './import/reader'
import { openSettings } from './settings/settings-file'
import { initialSettings, inMemorySettings, withDataFolder, withReplicas } from './settings/settings-store'
import { SecureRandom } from '../host/platform/secure-random'
import { readCertificate } from '../rpc/security/certificate-folder'
import { REAL_TIME } from '../util/timers'
import { SavedRecordings } from './history/saved-recordings'
import type { LabModel } from './state/model'

export interface CreateLabOptions {
  /** Creates the nodes' host: in a worker thread (`WorkerHost`) or in this thread (`InlineHost`). */
  connect: (options: HostOptions) => HostConnection
  /** Starts `torus-lab` for nodes that run as separate processes. Without it, the lab has no such nodes. */
  program?: NodeProgram
  /** Folder of the .proto files. */
  protoDir: string
  /** Parses text in a worker thread (`threadedReader`). Default: in this thread. */
  reader?: TextReader
  /** Runs forks in a worker thread. Default: in this thread. */
  forker?: TextReader
  settings?: Partial<LabSettings>
  /** Folder of the settings file. Without it, settings are not saved between runs. */
  settingsFolder?: string
  /** Folder in which nodes and keys are saved, regardless of the settings; null saves none. */
  dataDir?: string | null | undefined
  /** Encrypts the records in that folder. Default: no encryption. */
  passphrase?: string | undefined
  /** Replication factor for this run. Overrides the saved setting until the user changes it. */
  replicas?: number | undefined
  /** Width of ids, unless a saved ring has its own. Default: 160. */
  bits?: number | undefined
  /** The token that Torus nodes present to each other, if any. */
  torusToken?: string | undefined
  /** Called if other accounts can read the data folder. */
  onWarning?: ((text: string) => void) | undefined
  /** Nodes without credentials serve other accounts too. */
  allowAnyone?: boolean | undefined
  /** Number of threads for the lab's nodes. 'auto' follows the settings. Default: one. */
  threads?: number | 'auto' | undefined
}

/** Creates an empty lab. Its host starts with the first command that needs one. */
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
    allowAnyone,
    threads
  } = options
  const usualDataDir = settingsFolder === undefined || dataDir !== undefined ? undefined : join(settingsFolder, 'data')
  const opened = settingsFolder === undefined ? inMemorySettings() : openSettings(settingsFolder, usualDataDir)
  // It is fixed for the run. Otherwise a host that restarts would save its nodes into the folder of another ring.
  const folder = dataDir ?? (opened.view().kept.keepData ? usualDataDir : null) ?? null
  const named = typeof dataDir === 'string' ? withDataFolder(opened, dataDir) : opened
  const warning = folder === null ? undefined : protectDataFolder(folder, 'nodes')
  if (warning !== undefined) options.onWarning?.(warning)
  const settingsFile = options.replicas === undefined ? named : withReplicas(named, options.replicas)
  const start = labStart()
  const { startedAt } = start
  const atMs = labTime(start)
  const wanted = (): number | 'auto' | undefined =>
    threads === 'auto' ? settingsFile.view().kept.threads || 'auto' : threads
  const recordDir = settingsFolder === undefined ? null : join(settingsFolder, 'record')
  return new Lab({
    settings: initialSettings(settingsFile, { bits: options.bits ?? MAX_BITS, ...settings }),
    settingsFile,
    reader,
    forker,
    timers: REAL_TIME,
    random: new SecureRandom(),
    system: {
      readCertificate,
      monitorForeignNodes: (model) => monitorForeignNodes(model, torusToken),
      savedRecordings: (model, queryKeys) => new SavedRecordings(recordDir, model, startedAt, queryKeys)
    },
    startedAt,
    version,
    atMs,
    connect: (current, inMemory) => {
      return new HostPool({
        settings: current,
        startedAt,
        connect: (hostOptions) =>
          connect({ ...start, ...hostOptions, protoDir, dataDir: folder, passphrase, torusToken, allowAnyone }),
        threadsFor: (nodes, { bits }) => threadsFor(wanted(), nodes, bits),
        program,
        allowAnyone,
        keeps: folder !== null,
        inMemory,
        atMs
      })
    }
  })
}

/** Loads the monitor, and with it gRPC, when the first foreign node appears. Most rings never have one. */
function monitorForeignNodes(model: LabModel, torusToken: string | undefined): { close(): void } {
  let monitor: { close(): void } | undefined
  let isLoading = false
  let isClosed = false
  const unsubscribe = model.subscribe(() => {
    if (isLoading || (model.health.strangers ?? []).length === 0) return
    isLoading = true
    void import('./health/foreign-nodes').then(({ ForeignNodeMonitor }) => {
      if (!isClosed) monitor = new ForeignNodeMonitor(model, torusToken)
    })
  })
  return {
    close: () => {
      isClosed = true
      unsubscribe()
      monitor?.close()
    }
  }
}
