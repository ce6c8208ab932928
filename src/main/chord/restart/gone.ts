/** The commands with which an operator gives up a folder. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../errors'
import type { RequestOf, ResponseOf } from '../messages'
import type { RestartParts } from './parts'
import * as steps from './restart-steps'
import type { Folder, Roster } from './roster'

/** Serves a request to give up the missing folder of the node at an address. Throws ChordError. */
export async function declareGoneAt(
  { self, ring, keeper, exchange, wait }: RestartParts,
  { address, confirm }: RequestOf<'declareGone'>
): Promise<ResponseOf<'declareGone'>> {
  const isThere = ({ node }: Pick<Folder, 'node'>): boolean => node.address === address
  const listed = (): Folder[] => {
    const folders = keeper.others.filter(isThere)
    return folders.length > 0
      ? folders
      : wait.missing.filter(isThere).map(({ node }) => standInFor(keeper.roster, node))
  }
  const found = await exchange.round(listed().map(({ node }) => node))
  const lost = listed().filter((folder) => exchange.missingAmong([folder], found).length > 0)
  const [missing] = exchange.missingAmong(lost, found)
  if (missing === undefined) {
    const answers = address === self.address || found.some(steps.standingOf)
    throw new ChordError(
      'invalid',
      `${answers ? 'node runs, and no folder is missing' : 'ring waits for no node'} at: ${address}`
    )
  }
  if (missing.why === 'other-release')
    throw new ChordError('invalid', `node runs another release, so stop it and start this one at: ${address}`)
  if (confirm) {
    keeper.merge(lost.map(steps.declaredGone))
    await keeper.save()
  }
  return { why: missing.why, isServing: ring.isOnRing && !wait.isClosed }
}

function standInFor({ folders }: Roster, node: NodeRef): Folder {
  return folders.find((one) => one.disk === '' && one.node.id === node.id) ?? steps.standIn(node)
}

/** An operator has declared a silent node gone. Its folder is lost with it. */
export function declareGone({ keeper }: RestartParts, id: Id): void {
  keeper.merge(keeper.others.filter(({ node }) => node.id === id).map(steps.declaredGone))
}
