/** Keeps the list of nodes for the next run, which the first thread writes for all. */
import type { Id } from '../../../shared/ids'
import type { NodeView } from '../../../shared/model'
import type { ManifestNode } from '../data/manifest'
import type { HostBatch, HostConnection } from '../protocol'
import type { Thread } from './threads'

export class ManifestWriter {
  /** What the next run would know of nodes in other threads than the first. */
  readonly #noted = new Map<Id, ManifestNode['state']>()
  readonly #writer: () => HostConnection | null
  isPaused = false

  /** `writer`: the first thread, where it is there and nodes are kept. */
  constructor(writer: () => HostConnection | null) {
    this.#writer = writer
  }

  onBatch({ index: place }: Thread, { nodes: views, removed }: HostBatch): void {
    for (const id of removed) this.#noted.delete(id)
    const writer = this.#writer()
    if (place === 0 || this.isPaused || writer === null) return
    // The start of a node may still be given up.
    const nodes = views.filter(({ state }) => state !== 'starting').map(sessionNode)
    const changed = nodes.filter(({ id, state }) => this.#noted.get(id) !== state)
    for (const { id, state } of changed) this.#noted.set(id, state)
    if (changed.length > 0) void writer.call('note', { nodes: changed }).catch(() => undefined)
  }

  clear(): void {
    this.#noted.clear()
  }
}

function sessionNode({ id, address, port, state, machine }: NodeView): ManifestNode {
  const isDown = state === 'crashed' || state === 'left' || state === 'failed'
  return { id, address, port, machine, state: isDown ? state : 'up' }
}
