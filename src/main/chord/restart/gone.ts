/** The commands with which an operator gives up a folder or a silent node. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { severalFoldersText } from '../../../shared/wording/restart-wait'
import { ChordError } from '../errors'
import type { RequestOf, ResponseOf } from '../messages'
import { STAND_IN } from './disk'
import type { RestartParts } from './parts'
import * as steps from './restart-steps'
import type { Folder, Roster } from './roster'

/** Serves a request to give up the missing folder, or the silent node, at an address. Throws ChordError. */
export async function declareGoneAt(
  { self, ring, ranges, keeper, exchange, wait }: RestartParts,
  { address, confirm, all, silent }: RequestOf<'declareGone'>
): Promise<ResponseOf<'declareGone'>> {
  const isThere = ({ node }: Pick<Folder, 'node'>): boolean => node.address === address
  const listed = (): Folder[] => {
    const folders = keeper.others.filter(isThere)
    return folders.length > 0
      ? folders
      : wait.missing.filter(isThere).map(({ node }) => standInFor(keeper.roster, node))
  }
  const suspects = silent === null || silent === self.id ? [] : [{ id: silent, address }]
  const found = await exchange.round([...listed().map(({ node }) => node), ...suspects])
  const lost = listed().filter((folder) => exchange.missingAmong([folder], found).length > 0)
  const isSilent = found.some(({ node, reply }) => node.id === silent && reply === 'silent')
  const why = exchange.missingAmong(lost, found)[0]?.why ?? (isSilent ? 'silent' : undefined)
  if (why === undefined) {
    const answers = address === self.address || found.some(steps.standingOf)
    throw new ChordError(
      'invalid',
      `${answers ? 'node runs, and no folder is missing' : 'ring waits for no node'} at: ${address}`
    )
  }
  if (why === 'other-release')
    throw new ChordError('invalid', `node runs another release, so stop it and start this one at: ${address}`)
  // One of them may be intact, and have every key.
  if (lost.length > 1 && !all) throw new ChordError('invalid', severalFoldersText(address, lost.length))
  if (confirm) {
    // This does not go into the roster, whose entries outlive the node: its replacement has the same id.
    if (silent !== null && isSilent) ranges.declareGone(silent)
    keeper.merge(lost.map(steps.declaredGone))
    await keeper.save()
  }
  return { why, isServing: ring.isOnRing && !wait.isClosed, lacksFolder: lost.length === 0 }
}

function standInFor({ folders }: Roster, node: NodeRef): Folder {
  return folders.find((one) => one.disk === STAND_IN && one.node.id === node.id) ?? steps.standIn(node)
}

/** An operator has declared a silent node gone. Its folder is lost with it. */
export function declareGone({ keeper }: RestartParts, id: Id): void {
  keeper.merge(keeper.others.filter(({ node }) => node.id === id).map(steps.declaredGone))
}
