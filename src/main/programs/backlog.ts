/** Work that a ring has yet to finish because of a debugger or a busy machine. Neither may cause a timeout. */
import type { ProgramState } from '../../shared/programs/level-result'
import type { Id } from '../../shared/ring/ids'
import { NO_STATE } from './protocol'

/** A call, a step or a queued message. */
interface Work {
  readonly trace: object
}

interface NodeWork {
  readonly busySinceMs: number | null
  readonly reported: ProgramState
  readonly lastStep: Work | null
  readonly inbox: readonly Work[]
}

const STALL_MS = 100

/** A node's first step does not count, because it includes the start of the program. */
const isBusy = (node: NodeWork): node is NodeWork & { busySinceMs: number } =>
  node.busySinceMs !== null && node.reported !== NO_STATE

export class Backlog {
  readonly #nodes: ReadonlyMap<Id, NodeWork>
  readonly #isLive: boolean
  readonly #inTransit = new Set<Work>()

  constructor(nodes: ReadonlyMap<Id, NodeWork>, isLive: boolean) {
    this.#nodes = nodes
    this.#isLive = isLive
  }

  /** Counts a call's message as pending until it has arrived. */
  track(call: Work, arrived: Promise<void>): void {
    if (!this.#isLive) return
    this.#inTransit.add(call)
    void arrived.then(() => this.#inTransit.delete(call))
  }

  /** Whether a step takes so long, as at a breakpoint, that all ticks and timeouts must wait for it. */
  isStalled(atMs: number): boolean {
    for (const node of this.#nodes.values()) if (isBusy(node) && node.busySinceMs < atMs - STALL_MS) return true
    return false
  }

  /**
   * Whether the live ring is still carrying or handling a message of this trace. That takes no time worth counting
   * unless the machine is busy, and one false timeout can split the new ring of a correct program for good.
   */
  has(trace: Work['trace']): boolean {
    if (!this.#isLive) return false
    const busy = [...this.#nodes.values()].filter(isBusy)
    const pending = [...this.#inTransit, ...busy.flatMap(({ lastStep, inbox }) => [lastStep, ...inbox])]
    return pending.some((one) => one?.trace === trace)
  }
}
