/** Actions for the services that run on top of the ring: Raft, Kademlia and clock synchronization. */
import type { Id } from '../../shared/ids'
import type { Order, ServiceName } from '../../shared/services'
import { requestOrToast } from './lab'
import { windowStore } from '../state/lab'
import { select } from './window'

/** Sends the same command to each node. Every refusal shows a toast. */
export async function sendToAll(nodes: readonly Id[], command: Order): Promise<void> {
  await Promise.all(nodes.map((node) => requestOrToast('node.order', { node, order: command })))
}

/** Pins the panel of a service, so that it stays open when the selection changes. */
export function showService(service: ServiceName): void {
  const { selection } = windowStore.get()
  // Chosen nodes stay chosen.
  if (selection !== null && selection.kind !== 'node') select(null)
  windowStore.update((state) => ({ ...state, pinned: { kind: 'service', service } }))
}
