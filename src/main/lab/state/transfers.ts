/** The ledger of keys that change hands, from the nodes' own events. */
import type { LabEvent, Recorded } from '../../../shared/events'
import { foldTransfers } from '../../../shared/lab-state'
import type { TransferView } from '../../../shared/model'
import { DEAD_STATES } from '../../host/protocol'

type TransferEvent = Extract<LabEvent, { type: 'transfer' }>

export class Transfers {
  #views: TransferView[] = []

  /** Oldest first. */
  all(): TransferView[] {
    return this.#views
  }

  clear(): void {
    this.#views = []
  }

  /** Takes in what happened, in order; gives the entries that are others than before. `ring` is the state of the lab. */
  take(events: readonly Recorded[], ring: { keys: number; nodes: number }): TransferView[] {
    const changed = new Map<string, TransferView>()
    for (const event of events) {
      if (event.type === 'transfer') changed.set(event.transfer, this.enter(event, ring))
      if (event.type !== 'node-state' || !DEAD_STATES.includes(event.after)) continue
      for (const view of this.abandon(event.node, `node is ${event.after}: ${event.node}`))
        changed.set(view.transfer, view)
    }
    return [...changed.values()]
  }

  /** Enters what a node told; `ring` is the state of the lab at that moment. Gives the entry as it is now. */
  enter(event: Recorded<TransferEvent>, ring: { keys: number; nodes: number }): TransferView {
    const before = this.#views.find((one) => one.transfer === event.transfer)
    const view: TransferView = {
      transfer: event.transfer,
      from: event.from,
      to: event.to,
      cause: event.cause,
      start: event.start,
      end: event.end,
      total: Math.max(event.total, before?.total ?? 0),
      moved: Math.max(event.moved, before?.moved ?? 0),
      ringKeys: before?.ringKeys ?? ring.keys,
      ringNodes: before?.ringNodes ?? ring.nodes,
      state: stateAfter(event.phase, before),
      startedAtMs: before?.startedAtMs ?? event.atMs - event.tookMs,
      tookMs: event.phase === 'started' || event.phase === 'progress' ? null : event.tookMs
    }
    if (event.reason !== undefined) view.reason = event.reason
    if (event.brings !== undefined) view.brings = event.brings
    if (before?.state === 'done' && before.tookMs !== null) view.tookMs = before.tookMs
    this.#views = foldTransfers(this.#views, [view])
    return view
  }

  /** Ends every transfer that a dead node takes part in, with the reason. */
  abandon(node: string, reason: string): TransferView[] {
    const failed = this.#views
      .filter((view) => view.state === 'moving' && (view.from === node || view.to === node))
      .map((view): TransferView => ({ ...view, state: 'failed', reason }))
    this.#views = foldTransfers(this.#views, failed)
    return failed
  }
}

/** Committed is done: ownership has moved. What comes after cannot undo it. */
function stateAfter(phase: TransferEvent['phase'], before: TransferView | undefined): TransferView['state'] {
  if (before?.state === 'done' || phase === 'committed' || phase === 'confirmed') return 'done'
  return phase === 'failed' ? 'failed' : 'moving'
}
