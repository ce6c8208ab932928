/** Forwards the node states of other threads to the first thread, which writes the manifest for all. */
import type { Id } from '../../../shared/ids'
import type { NodeView } from '../../../shared/model'
import type { ManifestNode } from '../data/manifest'
import type { HostBatch, HostConnection } from '../protocol'
import type { Thread } from './threads'

export class ManifestWriter {
  /** The states last recorded for nodes in other threads. */
  readonly #noted = new Map<Id, ManifestNode['state']>()
  readonly #writer: () => HostConnection | null
  isPaused = false

  /** `writer` returns the first thread, if it is up and nodes are saved. */
  constructor(writer: () => HostConnection | null) {
    this.#writer = writer
  }

  onBatch({ index }: Thread, { nodes: views, removed }: HostBatch): void {
    for (const id of removed) this.#noted.delete(id)
    const writer = this.#writer()
    if (index === 0 || this.isPaused || writer === null) return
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
  const isDown = state === 'crashed' || state === 'left' || state === 'failed'
  return { id, address, port, machine, state: isDown ? state : 'up' }
}
