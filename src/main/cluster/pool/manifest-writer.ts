/** Forwards the node states of other threads and of processes to the first thread, which writes the manifest for all. */
import type { Id } from '../../../shared/ring/ids'
import { isDeadState, type NodeView } from '../../../shared/model/types'
import type { ManifestNode } from '../../host/protocol/manifest-data'
import type { HostConnection } from '../../host/protocol/connection'
import type { HostBatch } from '../../host/protocol/batch'
import type { Thread } from './threads'

export class ManifestWriter {
  /** The states last recorded for nodes in other hosts. */
  readonly #noted = new Map<Id, ManifestNode['state']>()
  readonly #writer: () => HostConnection | null
  isPaused = false

  /** `writer` returns the first thread, if it is up and nodes are saved. */
  constructor(writer: () => HostConnection | null) {
    this.#writer = writer
  }

  onBatch({ index }: Thread, { nodes: views, removed }: HostBatch): void {
    for (const id of removed) this.#noted.delete(id)
    if (index !== 0) this.#note(views)
  }

  /**
   * A system shutdown also makes the lab's processes leave, possibly with keys on their disks. The next run must
   * start them, so only a leave that the lab commanded is recorded.
   */
  onProcessView(view: NodeView, isLeaveCommanded: boolean): void {
    // Preparing its folder has listed it as up.
    if (view.state === 'starting') this.#noted.set(view.id, 'up')
    if (view.state !== 'left' || isLeaveCommanded) this.#note([view])
  }

  #note(views: readonly NodeView[]): void {
    const writer = this.#writer()
    if (this.isPaused || writer === null) return
    // A node's start may still be aborted.
    const nodes = views.filter(({ state }) => state !== 'starting').map(manifestNode)
    const changed = nodes.filter(({ id, state }) => this.#noted.get(id) !== state)
    for (const { id, state } of changed) this.#noted.set(id, state)
    if (changed.length > 0) void writer.call('note', { nodes: changed }).catch(() => undefined)
  }

  clear(): void {
    this.#noted.clear()
  }
}

function manifestNode({ id, address, port, state, machine }: NodeView): ManifestNode {
  return { id, address, port, machine, state: isDeadState(state) ? state : 'up' }
}
