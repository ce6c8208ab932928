/**
 * The lab behind the contract: every command of the table, and the stream of what changes. It runs on plain Node; doors
 * and windows come on top.
 */
import type { Accepted, CommandName, Reply } from '../../shared/api/contract'
import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { Update } from '../../shared/api/stream'
import { turn } from '../util/pace'
import { failureOf, LabFailure } from '../host/failure'
import type { CommandTable } from './commands/types'
import { commandTable } from './commands'
import { labClient } from './lab-client'
import { LabContext, type LabOptions } from './lab-context'

export class Lab extends LabContext {
  readonly #commands: CommandTable
  #closing: Promise<void> | null = null
  #flushing: Promise<void> | null = null

  constructor(options: LabOptions) {
    super(options)
    this.#commands = commandTable(this, labClient(this))
  }

  /** Answers one command, which a door has validated; never rejects. A refused command has changed nothing. */
  async handle<C extends CommandName>(command: C, request: Accepted<C>): Promise<Reply<C>> {
    try {
      if (this.#closing !== null) throw new LabFailure('cancelled', 'lab is closing')
      const steps = this.recorder?.stepsOf(command, request, this.model) ?? []
      const value = await this.#commands[command](request)
      // What a command did is told before it is answered; requests for keys come too often for a look at the whole ring.
      if (command.startsWith('key.')) await this.#flushAfterTurn()
      else this.model.flush(true)
      this.recorder?.add(steps, this.model.atMs())
      // Out of a door what comes in parts is one.
      return { ok: true, value } as unknown as Reply<C>
    } catch (cause) {
      return { ok: false, error: failureOf(cause) }
    }
  }

  /** Requests that end in one turn of the event loop share a batch: the record and every window work through each one. */
  #flushAfterTurn(): Promise<void> {
    return (this.#flushing ??= turn().then(() => {
      this.#flushing = null
      this.model.flush()
    }))
  }

  /** Calls `listener` with a `state` first, then with batches, until the returned function is called. */
  subscribe(listener: (update: Update) => void): () => void {
    return this.model.subscribe(listener)
  }

  /** Calls `listener` with every call between nodes that ended, until the returned function is called. */
  listenCalls(listener: (calls: RpcColumns) => void): () => void {
    return this.model.listenCalls(listener)
  }

  /** Stops every node and the host, within about two seconds. */
  close(): Promise<void> {
    this.#closing ??= this.end()
    return this.#closing
  }
}
