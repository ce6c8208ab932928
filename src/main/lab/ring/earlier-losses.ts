/**
 * The keys that a ring had lost before it was reopened or parked. The host has not seen them go, so the lab enters them
 * in the host's ledger. From there on they are counted, listed and found again like any other loss.
 */
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import type { EarlierLoss } from '../../host/protocol/operations'
import type { SavedKey } from '../../store/recovery'
import type { LabContext } from '../lab-context'
import type { StoppedRing } from './ring-plan'

/** The keys of which a running node has a record, including tombstones. */
export async function heldKeys(lab: LabContext): Promise<ReadonlySet<string>> {
  return new Set((await lab.host.call('records', {})).records.map(({ key }) => key))
}

/** The live keys in the folders of nodes that are down. Omits a folder whose keys are unknown. */
export async function savedKeys(lab: LabContext, folders: readonly string[]): Promise<ReadonlyMap<string, SavedKey[]>> {
  if (folders.length === 0) return new Map()
  const { keys } = await lab.host.call('savedKeys', { folders: [...folders] })
  return new Map(folders.flatMap((folder, i) => (keys[i] == null ? [] : [[folder, keys[i]]])))
}

/** Counts these keys as lost, from the next health check on. */
export async function recallLosses(lab: LabContext, losses: EarlierLoss[]): Promise<void> {
  if (losses.length === 0) return
  await lab.host.call('recallLosses', { losses })
  await lab.host.call('sync', {})
}

/** Counts as lost the keys that only the folders of down nodes have. Returns a message for each such node. */
export async function reportOutOfReach(
  lab: LabContext,
  down: readonly { id: Id; state: 'crashed' | 'left' }[],
  keysIn: ReadonlyMap<Id, SavedKey[]>
): Promise<string[]> {
  if ([...keysIn.values()].every((keys) => keys.length === 0)) return []
  const held = await heldKeys(lab)
  const losses: EarlierLoss[] = []
  const messages = down.flatMap(({ id: node, state: cause }) => {
    const alone = keysIn.get(node)?.filter(({ key }) => !held.has(key)) ?? []
    if (alone.length === 0) return []
    for (const saved of alone) losses.push({ ...saved, node, cause })
    const text = `node ${nodeLabel(node)} is down: no running node has ${plural(alone.length, 'key')} of its folder; restart it`
    lab.model.emit({ type: 'error', text, nodes: [node] })
    return [text]
  })
  await recallLosses(lab, losses)
  return messages
}

/** Counts again what a ring had lost when it was parked. Call it once the ring has its keys back. */
export async function recallParkedLosses(lab: LabContext, { lost, state }: StoppedRing): Promise<void> {
  // The keys that went with a whole host have no names. A data folder has brought them back.
  const unnamed = state.health.lostKeys - lost.length
  if (unnamed > 0 && state.health.lostBy?.host !== undefined && state.nodes.every(({ kept }) => kept === undefined))
    lab.model.losses.addUnnamed(unnamed)
  if (lost.length === 0) return
  const held = await heldKeys(lab)
  await recallLosses(
    lab,
    lost.filter(({ key }) => !held.has(key))
  )
}
