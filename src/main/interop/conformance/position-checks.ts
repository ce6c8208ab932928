/** Checks a node's served range and routing, both alone and with the partner as its only neighbour. */
import { addToId, type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { Neighbours } from '../../chord/messages'
import { checkRoute } from './identity-checks'
import type { ConformanceSession } from './session'

const QUARTER = 1n << 158n

/** A lone node must serve the whole ring and name itself as the owner of every id. */
export async function checkRoutes(session: ConformanceSession, position: Neighbours): Promise<void> {
  await checkRoute(session, position)
  const { node } = session
  if (position.successors[0]?.id !== node.id) return
  // Its predecessor may have left a moment ago.
  await session.within(
    async () => (await session.call('neighbours', {})).reply?.servedFrom,
    (from) => from === node.id,
    { method: 'neighbours', field: 'served_from', expected: node.id, message: 'is alone and does not serve all ids' }
  )
  for (const steps of [1n, QUARTER, 3n * QUARTER, SPACE_160.size - 1n])
    // A predecessor that has left remains in place until another node notifies.
    if (!(await holdOwner(session, addToId(SPACE_160, node.id, steps), node, [node.id, position.predecessor.id])))
      return
}

/** In a ring of two, checks the owner at both ends of each arc. */
export async function checkPair(session: ConformanceSession, partner: NodeRef): Promise<void> {
  const { node } = session
  const rows: [Id, NodeRef, Id][] = [
    [addToId(SPACE_160, node.id, 1n), partner, node.id],
    [partner.id, partner, node.id],
    [addToId(SPACE_160, partner.id, 1n), node, partner.id],
    [node.id, node, partner.id]
  ]
  for (const [id, owner, predecessor] of rows) {
    if (!(await holdOwner(session, id, owner, [predecessor]))) return
    const found = await session.need('lookup', { id })
    if (found === null) return
    const message = 'finds an owner other than the node at or after the id'
    if (!session.hold(isSame(found.owner, owner), 'lookup', 'owner', owner, found.owner, message)) return
  }
}

async function holdOwner(session: ConformanceSession, id: Id, owner: NodeRef, before: readonly Id[]): Promise<boolean> {
  const reply = await session.need('route', { id, avoid: [], near: false })
  if (reply === null) return false
  const isRight = reply.kind === 'owner' && isSame(reply.owner, owner) && before.includes(reply.predecessor)
  const message = 'does not name the node at or after an id as its owner, with that node’s predecessor'
  return session.hold(isRight, 'route', 'owner', { owner, predecessor: before[0] }, reply, message)
}

const isSame = (a: NodeRef, b: NodeRef): boolean => a.id === b.id && a.address === b.address
