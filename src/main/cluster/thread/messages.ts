/** The messages between the main thread and a host's worker thread. */
import type { Failure } from '../../../shared/api/contract'
import type { HostOp, HostRequest } from '../../host/protocol/operations'
import type { HostOptions } from '../../host/protocol/connection'
import type { HostBatch } from '../../host/protocol/batch'

export type ToHost =
  | { t: 'call'; id: number; op: HostOp; request: HostRequest<HostOp> }
  /** Acknowledges a batch. */
  | { t: 'taken' }
  | { t: 'close' }

export type FromHost =
  | { t: 'answer'; id: number; value: unknown }
  | { t: 'failure'; id: number; error: Failure }
  | { t: 'batch'; batch: HostBatch }
  | { t: 'closed' }

export type HostThreadData = HostOptions
