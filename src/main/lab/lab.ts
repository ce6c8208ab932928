/** The lab's public face: runs the contract's commands and streams state changes. */
import { traitsOf } from '../../shared/api/commands'
import type { Accepted, Caller, CommandName, Reply } from '../../shared/api/contract'
import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { Update } from '../../shared/model/schemas/stream'
import { SLOW_MESSAGES } from '../../shared/model/slow-motion'
import { sleep } from '../util/timers'
import { failureOf, LabFailure } from '../host/protocol/failure'
import type { HostOp, HostRequest, HostResponse, HttpPorts } from '../host/protocol/operations'
import type { CommandTable } from './commands/types'
import { commandTable } from './commands'
import { monitorFolders } from './health/folder-monitors'
import { PartitionKeys } from './health/partition-keys'
import { ringEnded } from './host-client'
import { labClient } from './lab-client'
import { contextOf, type LabContext } from './lab-context'
import { type LabOptions, LabParts } from './lab-parts'
import type { LabModel } from './state/model'
import type { UnsavedWork } from './ring/unsaved-work'

export class Lab {
  readonly model: LabModel
  readonly unsavedWork: UnsavedWork
  readonly #parts: LabParts
  readonly #monitors: readonly ({ close(): void } | undefined)[]
  readonly #tableOf: (lab: LabContext) => CommandTable
  /** The commands that outlive rings. */
  readonly #commands: CommandTable
  readonly #commandsByRing = new WeakMap<AbortSignal, CommandTable>()
  #closing: Promise<void> | null = null
  #flushing: Promise<void> | null = null

  /** `overrides` replace commands of the table. */
  constructor(options: LabOptions, overrides: (table: CommandTable) => Partial<CommandTable> = () => ({})) {
    this.#parts = new LabParts(options)
    const { model, host } = this.#parts
    this.model = model
    this.unsavedWork = this.#parts.unsavedWork
    this.#monitors = [
      options.system?.monitorForeignNodes(model),
      new PartitionKeys(model, host),
      ...monitorFolders(model, host)
    ]
    this.#tableOf = (lab) => {
      const table = commandTable(lab, labClient(this))
      return { ...table, ...overrides(table) }
    }
    this.#commands = this.#tableOf(contextOf(this.#parts, null))
  }

  /**
   * Runs one command that the API has validated. Never rejects. A refused command changes nothing. A scenario passes the
   * ring that the command is `meant` for.
   */
  async handle<C extends CommandName>(
    command: C,
    request: Accepted<C>,
    caller: Caller = 'window',
    meant?: AbortSignal
  ): Promise<Reply<C>> {
    try {
      if (meant?.aborted === true) throw ringEnded(meant)
      const value = await this.#parts.ring.run(command, request, (ring) => {
        if (this.#closing !== null) throw new LabFailure('cancelled', 'lab is closing')
        if (caller === 'program' && meant === undefined) this.#parts.ring.checkUserRing(command, request)
        // What a lesson has cut off stays listed when the user's ring returns.
        if (traitsOf(command).role === 'replaces' && !this.#parts.ring.isTemporary)
          this.model.expiredTasks = this.model.tasks.filter(({ state }) => state !== 'running')
        const run = () => this.#run(this.#commandsOn(ring), command, request, caller)
        return this.#parts.scenarioRecording.watcher?.during(command, request, run) ?? run()
      })
      // `LongText` and `WrittenJson` serialise to plain values, so the cast holds for API clients.
      return { ok: true, value } as unknown as Reply<C>
    } catch (cause) {
      return { ok: false, error: failureOf(cause) }
    }
  }

  #commandsOn(ring: AbortSignal | null): CommandTable {
    if (ring === null) return this.#commands
    const table = this.#commandsByRing.get(ring) ?? this.#tableOf(contextOf(this.#parts, ring))
    this.#commandsByRing.set(ring, table)
    return table
  }

  async #run<C extends CommandName>(
    table: CommandTable,
    command: C,
    request: Accepted<C>,
    caller: Caller
  ): Promise<unknown> {
    const value = await this.#parts.slowMotion.during(command, request, caller, () => table[command](request))
    // Publish a command's effects before replying. Key requests are too frequent to force a health check each time.
    if (command.startsWith('key.')) await this.#flushAfterTick()
    else this.model.flush(true)
    return value
  }

  /** Resolves when no restore or returning ring is writing keys, or when one stalls. */
  async refilled(): Promise<void> {
    await this.#parts.ring.filled()
  }

  /** Requests that finish in one event-loop tick share a batch, since the recording and every window process each batch. */
  #flushAfterTick(): Promise<void> {
    return (this.#flushing ??= sleep(this.#parts.timers, 0).then(() => {
      this.#flushing = null
      this.model.flush()
    }))
  }

  /** Calls `listener` with a `state` first, then with batches, until the returned function is called. */
  subscribe(listener: (update: Update) => void): () => void {
    return this.model.subscribe(listener)
  }

  /** Calls `listener` with every completed RPC between nodes, until the returned function is called. */
  listenCalls(listener: (calls: RpcColumns) => void): () => void {
    return this.model.listenCalls(listener)
  }

  /** Calls the host directly, bypassing the commands. For benchmarks and tests. */
  callHost<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    return this.#parts.host.call(op, request)
  }

  /** Sets the RPC timeout of a temporary ring, without saving it. Does nothing to the user's ring. */
  async setTemporaryTimeout(rpcTimeoutMs: number): Promise<void> {
    const { model } = this
    if (!this.#parts.ring.isTemporary) return
    model.setSettings({ ...model.settings, rpcTimeoutMs })
    await this.#parts.host.callIfUp('settings', { settings: model.settings })
  }

  /** Makes messages take as long as in slow motion, or no longer. `clock.set` also ends that. */
  async setSlowMessages(isOn: boolean): Promise<void> {
    const { slowMessages = false, rate, paused } = this.model.clock
    if (isOn !== slowMessages) await this.#parts.clock.set(isOn ? SLOW_MESSAGES : { rate, paused })
  }

  /** Sets the ports at which HTTP clients reach the nodes. */
  setHttpPorts(ports: HttpPorts): Promise<void> {
    return this.#parts.host.setHttpPorts(ports)
  }

  /** Stops every node and the host, within about two seconds. */
  close(): Promise<void> {
    if (this.#closing === null) for (const monitor of this.#monitors) monitor?.close()
    return (this.#closing ??= this.#parts.close())
  }
}
