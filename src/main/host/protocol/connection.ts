/** How the lab starts a host and talks to it: commands in, batches out. */
import type { LabSettings } from '../../../shared/model/types'
import type { HostBatch } from './batch'
import type { HostOp, HostRequest, HostResponse } from './operations'

export interface HostOptions {
  settings: LabSettings
  /** The wall time at which the lab started, in fractional ms since 1970: the zero of `atMs`. */
  startedAt: number
  /** The folder of the .proto files. */
  protoDir: string
  /** The folder in which nodes and keys are saved between runs. Without it, they are held in memory. */
  dataDir?: string | null
  /** Decrypts the records in that folder, if they are encrypted. */
  passphrase?: string | undefined
  /** The token that Torus nodes present to each other; none by default. */
  torusToken?: string | undefined
  /** Nodes without credentials serve other accounts too. */
  allowAnyone?: boolean | undefined
  /** The same zero on the machine's monotonic clock, in ms, which all threads share (lab-time.ts). */
  startedTick?: number | undefined
  /** Set for every thread of a ring except the first, which writes the manifest for all. */
  isExtra?: boolean | undefined
  /** No observer can attach, so neither traffic nor the history of keys is recorded. */
  isUnobserved?: boolean | undefined
  /** Leave the data folder untouched, as after a reset with `inMemory`. */
  inMemory?: boolean | undefined
}

/** The lab's handle on a host. When `call` returns, every batch with its effects has been delivered. */
export interface HostConnection {
  /** Rejects with LabFailure. */
  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>>
  onBatch(listener: (batch: HostBatch) => void): void
  /** The listener is called once if the host exits without being closed. */
  onExit(listener: (reason: string) => void): void
  /** Stops all nodes and the host, within two seconds after processes have handed off the keys to be saved. */
  close(): Promise<void>
}
