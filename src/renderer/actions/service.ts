/** Actions for the services that run on top of the ring: Raft, Kademlia and clock synchronization. */
import { type Id, nodeLabel } from '../../shared/ring/ids'
import type { Order, ServiceName } from '../../shared/model/services/registry'
import { majorityWarning } from '../../shared/model/services/raft-members'
import { requestOrToast } from './lab'
import { windowStore } from '../state/window/lab'
import { confirmFirst, select } from './window'

/** Sends the same command to each node. Every refusal shows a toast. */
export async function sendToAll(nodes: readonly Id[], command: Order): Promise<void> {
  await Promise.all(nodes.map((node) => requestOrToast('node.order', { node, order: command })))
}

/** Asks the member `at` to remove a member. Asks for confirmation if the Raft group would lose its majority. */
export function removeMember(at: Id, member: Id): void {
  const run = (): void => void sendToAll([at], { raft: { do: 'remove', nodes: [member] } })
  const text = majorityWarning(windowStore.get().live.nodes, 'remove', [member])
  if (text === null) run()
  else confirmFirst({ title: `Remove ${nodeLabel(member)} and lose the majority?`, text, verb: 'Remove', run })
}

/** Pins the panel of a service, so that it stays open when the selection changes. */
export function showService(service: ServiceName): void {
  const { selection } = windowStore.get()
  // Chosen nodes stay chosen.
  if (selection !== null && selection.kind !== 'node') select(null)
  windowStore.update((state) => ({ ...state, pinned: { kind: 'service', service } }))
}
