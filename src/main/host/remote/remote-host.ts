/** A process with one node, on this machine or another one: a host that is asked over the network. */
import type { ClockOffset } from '../../../shared/answers'
import type { NodeView } from '../../../shared/model'
import type { ProcessOps } from '../observed/commands'
import type { Handlers, HostOp, HostRequest, HostResponse } from '../protocol'
import type { NodeOrder } from './process-host'

export abstract class RemoteHost {
  /** A pool holds it beside threads, which are hosts as well. */
  readonly host = this
  /** Until when it has told everything, lab time, ms. */
  toldMs = -Infinity
  /** The node as it was last seen; null before it is known who it is. */
  abstract readonly view: NodeView | null
  /** Whether it answers commands at this moment. */
  abstract readonly answers: boolean
  /** Its clock, where another machine may have it. */
  abstract readonly clock: ClockOffset | null
  /** How far the times that it tells may be off from ours, ms. */
  abstract readonly errorMs: number
  /** What happens to the process itself; all else is asked of its node. */
  private readonly own: Handlers = {
    crash: () => this.crash(),
    crashMany: () => this.crash(),
    hang: async () => ({ node: await this.suspend() }),
    resume: async () => ({ node: await this.resume() }),
    leave: ({ abandonKeys }) => this.leave(abandonKeys),
    rpcs: async (request) => {
      if (!this.answers) return { rows: [] }
      const [{ rows }, use] = await Promise.all([this.ask('rpcs', request), this.ask('use', {})])
      return { rows, use: this.clock === null ? use : { ...use, clock: this.clock } }
    }
  }

  /** Stands before the names that the node gives to messages in hand. */
  get prefix(): string {
    return `${this.view?.id.slice(0, 8) ?? ''}.`
  }

  /** Rejects with LabFailure, also where it does not answer. */
  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    const own = this.own[op] as ((request: HostRequest<O>) => Promise<HostResponse<O>>) | undefined
    return own?.(request) ?? (this.ask(op as keyof ProcessOps, request as never) as Promise<never>)
  }

  abstract start(order: NodeOrder): Promise<NodeView>
  /** Nothing is told of it any more. */
  abstract close(): Promise<void>
  protected abstract crash(): Promise<HostResponse<'crash'>>
  protected abstract suspend(): Promise<NodeView>
  protected abstract resume(): Promise<NodeView>
  protected abstract leave(abandonKeys: boolean): Promise<HostResponse<'leave'>>
  protected abstract ask<O extends keyof ProcessOps>(
    op: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']>
}
