/** The warning that an exported snapshot lacks keys. A snapshot holds only what the nodes that are up report. */
import type { Request, Responses } from '../api/contract'
import type { Snapshot } from '../formats/snapshot'
import { DEAD_STATES, type NodeView } from '../model/types'
import { plural } from '../util/words'

type ListLosses = (page: Request<'losses.list'>) => Promise<Responses['losses.list']>

/** The largest page of `losses.list`. */
const PAGE_ROWS = 1000
/** The errors with which a lab opens a data folder if a node that is down has the only replicas of some keys. */
const ONLY_ON_DISK = /no running node has|stored only there/

/** Says which keys `snapshot` lacks; null if it is complete. `nodes` are those of the live ring. */
export async function missingKeysWarning(
  snapshot: Snapshot,
  nodes: readonly NodeView[],
  listLosses: ListLosses
): Promise<string | null> {
  // A snapshot of a student's program never lists keys.
  if (snapshot.settings.program === true) return null
  const { lostKeys, details } = snapshot.health
  const { hung = 0, host = 0 } = details?.lostBy ?? {}
  // The list ends with its host. The health is less exact: it omits acknowledged losses, and counts lost updates.
  const lost = await countLost(snapshot, listLosses).then(
    (listed) => listed + host,
    () => lostKeys - hung
  )
  const down = nodes.filter(({ state }) => DEAD_STATES.includes(state))
  // The list of losses starts empty, so it omits the keys of nodes that were already down when the ring was opened.
  const unlisted = down.filter((node) => hadOnlyReplicas(snapshot, node)).length
  const outside = nodes.filter((node) => node.outside === true).length
  const parts = [
    ...(lost === 0 ? [] : [`lacks ${plural(lost, 'key')} that no running node holds`]),
    ...(unlisted === 0
      ? []
      : [`may lack keys of ${plural(unlisted, 'node that was', 'nodes that were')} down when the ring was opened`]),
    ...(outside === 0 ? [] : [`may lack keys of ${plural(outside, 'node')} that the lab sees only from outside`])
  ]
  if (parts.length === 0) return null
  const canRecover = lost + unlisted > 0 && down.some(({ kept = 0 }) => kept > 0)
  return `snapshot ${parts.join(', and ')}${canRecover ? '; restart the nodes that are down, and export again' : ''}`
}

/** How many lost keys have no value in the snapshot. It includes the keys of hung nodes. */
async function countLost({ keys }: Snapshot, listLosses: ListLosses): Promise<number> {
  const lost = new Set<string>()
  for (let offset = 0, total = 1; offset < total; offset += PAGE_ROWS) {
    const page = await listLosses({ offset, limit: PAGE_ROWS })
    total = page.total
    for (const { key } of page.rows) lost.add(key)
  }
  for (const { key, deleted } of keys) if (!deleted) lost.delete(key)
  return lost.size
}

function hadOnlyReplicas({ events }: Snapshot, { id, sinceMs }: NodeView): boolean {
  return events.some(
    (event) =>
      event.type === 'error' && event.atMs >= sinceMs && event.nodes.includes(id) && ONLY_ON_DISK.test(event.text)
  )
}
