/** Tracks key transfers between nodes, from the nodes' events. */
import { exactLabel } from '../../../shared/ring/ids'
import type { LabEvent, Recorded } from '../../../shared/model/events'
import { foldTransfers } from '../../../shared/model/lab-state'
import { DEAD_STATES, type TransferView } from '../../../shared/model/types'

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

  /** Applies events in order and returns the entries that changed. `ring` is the ring's current size. */
  take(events: readonly Recorded[], ring: { keys: number; nodes: number }): TransferView[] {
    const changed = new Map<string, TransferView>()
    for (const event of events) {
      if (event.type === 'transfer') changed.set(event.transfer, this.enter(event, ring))
      if (event.type !== 'node-state') continue
      const isHung = event.after === 'hung'
      if (!isHung && !DEAD_STATES.includes(event.after)) continue
      for (const view of this.abandon(event.node, `node is ${event.after}: ${exactLabel(event.node)}`, isHung))
        changed.set(view.transfer, view)
    }
    return [...changed.values()]
  }

  /** Applies one transfer event and returns the updated entry. `ring` is the ring's size at that moment. */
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

  /**
   * Fails every transfer in progress that involves a dead node. Of a hung node's, it fails those that the node sends: a
   * stopped process cannot report their end, whereas a live sender reports its timeout.
   */
  abandon(node: string, reason: string, isHung = false): TransferView[] {
    const failed = this.#views
      .filter((view) => view.state === 'moving' && (view.from === node || (!isHung && view.to === node)))
      .map((view): TransferView => ({ ...view, state: 'failed', reason }))
    this.#views = foldTransfers(this.#views, failed)
    return failed
  }
}

/** A committed transfer is done: ownership has moved, and no later phase can undo that. */
function stateAfter(phase: TransferEvent['phase'], before: TransferView | undefined): TransferView['state'] {
  if (before?.state === 'done' || phase === 'committed' || phase === 'confirmed') return 'done'
  return phase === 'failed' ? 'failed' : 'moving'
}
