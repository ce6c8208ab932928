/** The options of a pool, and the current configuration that each of its hosts must get, including hosts that start later. */
import type { LabSettings } from '../../../shared/model/types'
import type { HostOp, HostRequest } from '../../host/protocol/operations'
import type { HostConnection, HostOptions } from '../../host/protocol/connection'
import type { NodeProgram } from '../remote/child-process'

export interface HostPoolOptions extends Pick<HostOptions, 'settings' | 'startedAt' | 'allowAnyone'> {
  /** Starts a thread. */
  connect(options: Required<Pick<HostOptions, 'settings' | 'isExtra' | 'inMemory'>>): HostConnection
  /** How many threads a ring of this size should use. */
  threadsFor(nodes: number, settings: LabSettings): number
  /** Starts a node in its own process. Without it, the pool has only threads. */
  readonly program: NodeProgram | undefined
  /** Whether nodes are saved between runs. */
  readonly keeps: boolean
  readonly inMemory: boolean
  atMs(): number
}

export class PoolConfig {
  readonly options: HostPoolOptions
  settings: LabSettings
  /** Whether the ring runs in memory and leaves the data folder untouched. */
  inMemory: boolean
  /** The latest request of each command that a new host has to replay. */
  latest: { [O in 'clock' | 'faults' | 'httpPorts']?: HostRequest<O> } = {}

  constructor(options: HostPoolOptions) {
    this.options = options
    this.settings = options.settings
    this.inMemory = options.inMemory
  }

  /** Whether new nodes are saved for the next run. */
  get isPersistent(): boolean {
    return this.options.keeps && !this.inMemory
  }

  onCall(op: HostOp, request: object): void {
    if (op === 'clock' || op === 'faults' || op === 'httpPorts') this.latest = { ...this.latest, [op]: request }
    if (op !== 'reset') return
    this.inMemory = (request as HostRequest<'reset'>).inMemory === true
    this.latest = this.latest.httpPorts === undefined ? {} : { httpPorts: this.latest.httpPorts }
  }
}
