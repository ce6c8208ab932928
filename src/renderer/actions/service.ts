/** What nodes are asked for that a protocol beside the ring does. */
import type { Id } from '../../shared/ids'
import type { Order, ServiceName } from '../../shared/services'
import { requestOrToast } from './lab'
import { windowStore } from '../state/lab'
import { select } from './window'

/** Asks all of these nodes for the same; each that refuses says why. */
export async function orderAll(nodes: readonly Id[], order: Order): Promise<void> {
  await Promise.all(nodes.map((node) => requestOrToast('node.order', { node, order })))
}

/** Shows the panel of a service, which stays whatever is selected beside it. */
export function showService(service: ServiceName): void {
  const { selection } = windowStore.get()
  // Chosen nodes stay chosen.
  if (selection !== null && selection.kind !== 'node') select(null)
  windowStore.update((state) => ({ ...state, pinned: { kind: 'service', service } }))
}
