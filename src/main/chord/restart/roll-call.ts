/** Finds out which data folders of the roster are present, for a range that needs them all. */
import type { NodeRef } from '../../../shared/model/types'
import { STAND_IN } from './disk'
import type { RestartParts } from './parts'
import type { RollCall } from './ports'
import { standingOf } from './restart-steps'
import type { Folder } from './roster'

/** Calls the node of each other folder that may hold records, except those that it `skips`. */
export async function callFolders(
  { keeper, exchange }: RestartParts,
  skips: (node: NodeRef) => boolean
): Promise<RollCall> {
  const listed = (): Folder[] => keeper.others.filter(({ disk, node }) => disk !== STAND_IN && !skips(node))
  for (;;) {
    const called = listed()
    const found = await exchange.round(called.map(({ node }) => node))
    const folders = listed()
    // The replies may name further folders, or other addresses.
    if (folders.some(({ disk, node }) => !called.some((one) => one.disk === disk && one.node.address === node.address)))
      continue
    const present = found.filter((one) => folders.some(({ disk }) => disk === standingOf(one)?.disk))
    const missing = exchange.missingAmong(folders, found).sort((a, b) => (a.node.address < b.node.address ? -1 : 1))
    const areAllServing = missing.length === 0 && present.every((one) => standingOf(one)?.phase === 'serving')
    return { present: present.map(({ node }) => node), missing, areAllServing }
  }
}
