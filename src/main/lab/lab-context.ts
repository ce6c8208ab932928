/** What every command works with: the host of the nodes, what is known of them, and what is kept between runs. */
import { failureOf, LabFailure } from '../host/failure'
import {
  DEAD_STATES,
  type HostConnection,
  type HostOp,
  type HttpPorts,
  type HostRequest,
  type HostResponse
} from '../host/protocol'
import { type ClockView, HOST_ENDED, type LabSettings } from '../../shared/model'
import { FaultController } from './fault-controller'
import { LabModel, type LabModelOptions } from './state/model'
import { SavedRecordings } from './history/saved-recordings'
import { OpenedRecordings } from './history/opened-recordings'
import type { StoppedRing } from './ring-plan'
import { RequestTraces } from './state/request-trace'
import type { ScenarioRecorder } from './scenario-recorder'
import { PartitionKeys } from './health/partition-keys'
import { inlineReader, type TextReader } from './import/reader'
import { ForeignNodeMonitor } from './health/foreign-nodes'
import { forgetfulSettings, type SettingsFile } from './settings-file'

export interface LabOptions extends LabModelOptions {
  /**
   * Makes a host for these settings; called again when the host before it ended by itself. `inMemory`: what is kept on disk waits
   * for another ring.
   */
  connect: (settings: LabSettings, inMemory: boolean) => HostConnection
  /** What is kept between runs; without it, settings end with the lab. */
  settingsFile?: SettingsFile
  /** Reads texts that come in; without it the lab reads them in its own thread. */
  reader?: TextReader | undefined
  /** Runs forks; without it they are run in the lab's own thread. */
  forker?: TextReader | undefined
  /** Folder of the records of all runs; without it none is kept. */
  recordDir?: string | undefined
  /** Folder of the scenarios that come with the lab. */
  scenarioDir?: string
  /** What nodes of Torus want to see. */
  torusToken?: string | undefined
}

/** Work that others must not meet. */
interface Exclusive {
  what: string
  role: 'whole' | 'yields' | 'reset'
}

export class LabContext {
  readonly model: LabModel
  readonly settingsFile: SettingsFile
  readonly reader: TextReader
  readonly faults: FaultController
  readonly #strangers: ForeignNodeMonitor
  readonly #sideKeys: PartitionKeys
  readonly requests: RequestTraces
  readonly forker: TextReader
  readonly scenarioDir: string | undefined
  /** What is done by hand is written down, while there is one. */
  recorder: ScenarioRecorder | null = null
  /** Requests of this run that were answered; their numbers are their names. */
  lookups = 0
  /** Records that came with snapshots. */
  readonly opened = new OpenedRecordings()
  /** Records on disk. */
  readonly savedRecordings: SavedRecordings
  readonly #options: LabOptions
  #host: HostConnection | null = null
  #exclusive: Exclusive | null = null
  #httpPorts: HttpPorts | null = null
  /** Why the host before this one ended. */
  #ended: string | undefined
  readonly #timers = new Set<NodeJS.Timeout>()

  constructor(options: LabOptions) {
    this.#options = options
    this.settingsFile = options.settingsFile ?? forgetfulSettings()
    this.reader = options.reader ?? inlineReader
    this.forker = options.forker ?? inlineReader
    this.model = new LabModel(options)
    this.faults = new FaultController(this)
    this.savedRecordings = new SavedRecordings(options.recordDir ?? null, this.model, options.startedAt, (query) =>
      this.callHostIfUp('keyStretch', query)
    )
    void this.savedRecordings.keep(this.settingsFile.view().kept.keepRecord)
    this.#strangers = new ForeignNodeMonitor(this.model, options.torusToken)
    this.#sideKeys = new PartitionKeys(this)
    this.requests = new RequestTraces(this.model)
    this.scenarioDir = options.scenarioDir
  }

  /** Does it once so much time has passed, unless the ring is another one by then, or the lab has ended. */
  later(ms: number, task: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer)
      task()
    }, ms)
    this.#timers.add(timer)
  }

  /** Stops every node and the host, within about two seconds. */
  async end(): Promise<void> {
    this.#forgetTimers()
    this.faults.close()
    this.#strangers.close()
    this.#sideKeys.close()
    // Asked before the nodes stop, which takes their keys along.
    void this.savedRecordings.keepKeys()
    await Promise.all([this.#host?.close(), this.reader.close(), this.forker.close()]).finally(() => this.model.close())
    await this.savedRecordings.keep(false)
  }

  /** Asks the host, starting one if there is none. */
  async callHost<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    return (this.#host ?? (await this.#connect())).call(op, request)
  }

  /**
   * Runs what must not meet another of its kind: `what` says to others what they would meet. What a reset may cut short
   * `yields` to it: the host ends its part, and so it ends with a failure.
   */
  async alone<T>(what: string, work: () => Promise<T>, role: Exclusive['role'] = 'whole'): Promise<T> {
    const other = this.#exclusive
    if (other !== null && !(role === 'reset' && other.role === 'yields'))
      throw new LabFailure('conflict', `lab is busy: ${other.what}`)
    const mine = { what, role }
    this.#exclusive = mine
    try {
      return await work()
    } finally {
      if (this.#exclusive === mine) this.#exclusive = null
    }
  }

  /** Runs an accepted command of the user: it is told before its effects, and so is its failure. */
  async act<T>(action: string, text: string, nodes: string[], work: () => Promise<T>): Promise<T> {
    this.model.emit({ type: 'user', action, text, nodes })
    try {
      return await work()
    } catch (cause) {
      this.model.emit({ type: 'error', text: `${text}: ${failureOf(cause).message}`, nodes })
      throw cause
    }
  }

  /** Asks the host if there is one. */
  async callHostIfUp<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O> | undefined> {
    return this.#host?.call(op, request)
  }

  /** Programs reach the nodes at these ports from now on. */
  async setHttpPorts(ports: HttpPorts): Promise<void> {
    this.#httpPorts = ports
    await this.callHostIfUp('httpPorts', ports)
  }

  /** Changes the pace of protocol time, in the host first. */
  async setClock(clock: ClockView): Promise<void> {
    await this.callHost('clock', clock)
    this.model.setClock(clock)
  }

  /** The ring is another one from now on, without faults. `aside`: one's own, which waits meanwhile. */
  restart(settings: LabSettings, aside: StoppedRing | null = null): void {
    this.#forgetTimers()
    this.faults.reset()
    this.model.restart(settings, aside)
  }

  #forgetTimers(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
  }

  async #connect(): Promise<HostConnection> {
    const host = this.#options.connect(this.model.settings, this.model.parked !== null)
    this.#host = host
    host.onBatch((batch) => {
      if (this.#host === host) this.model.absorb(batch)
    })
    host.onExit((reason) => {
      if (this.#host !== host) return
      this.#host = null
      this.#ended = `${HOST_ENDED}${reason}`
      this.model.hostEnded(reason)
      this.faults.hostEnded()
    })
    const dead = [...this.model.nodes.values()].filter((node) => DEAD_STATES.includes(node.state))
    if (dead.length > 0 || this.#ended !== undefined) await host.call('recall', { nodes: dead, ended: this.#ended })
    if (this.#httpPorts !== null) await host.call('httpPorts', this.#httpPorts)
    if (!this.faults.isEmpty) await host.call('faults', this.faults.request())
    return host
  }
}
