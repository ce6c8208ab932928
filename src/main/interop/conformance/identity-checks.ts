/** Read-only conformance checks of a node's identity and its position on the ring. */
import { between, type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { Neighbours } from '../../chord/messages'
import { hashId } from '../../rpc/wire/hash'
import type { ConformanceSession } from './session'

export async function checkIdentity(session: ConformanceSession): Promise<void> {
  const first = await session.need('ping', {})
  const second = await session.need('ping', {})
  if (first === null || second === null) return
  session.node = first.node
  session.life = first.life
  const expected = hashId(SPACE_160, first.node.address)
  const { address } = session
  session.hold(
    first.node.address === address,
    'ping',
    'node.address',
    address,
    first.node.address,
    'reports an address other than its own'
  )
  session.hold(
    first.node.id === expected,
    'ping',
    'node.id',
    expected,
    first.node.id,
    'has an id that is not the hash of its address'
  )
  session.hold(
    first.life.length >= 24,
    'ping',
    'life',
    'at least 24 hex digits',
    first.life,
    'has an incarnation id that is too short to be unique'
  )
  session.hold(
    second.life === first.life,
    'ping',
    'life',
    first.life,
    second.life,
    'reports a different incarnation id in each reply'
  )
}

/** Waits until the node serves a range, then checks and returns its neighbours. */
export async function checkPosition(session: ConformanceSession): Promise<Neighbours | null> {
  const first = await session.need('neighbours', {})
  if (first === null) return null
  const poll = async (): Promise<Neighbours | null> => (await session.call('neighbours', {})).reply
  await session.within(poll, (position) => position?.servedFrom != null, {
    method: 'neighbours',
    field: 'served_from',
    expected: 'the start of its range',
    message: 'never serves a range'
  })
  const position = (await poll()) ?? first
  const { id } = session
  const { node } = position
  session.hold(node.id === id, 'neighbours', 'node.id', id, node.id, 'reports a different id than in Ping')
  session.hold(
    position.life === session.life,
    'neighbours',
    'life',
    session.life,
    position.life,
    'reports a different incarnation id than in Ping'
  )
  const ids = position.successors.filter(({ address }) => address !== '').map((ref) => ref.id)
  session.hold(ids.length > 0, 'neighbours', 'successors', 'at least one node', 'none', 'has no successor')
  const isOrdered = ids.every(
    (one, i) => (ids.length === 1 && one === id) || between(i === 0 ? id : (ids[i - 1] as Id), one, id)
  )
  session.hold(
    isOrdered,
    'neighbours',
    'successors',
    'clockwise, each once, without itself',
    ids,
    'has a successor list out of order'
  )
  return position
}

export async function checkRoute(session: ConformanceSession, position: Neighbours): Promise<void> {
  const own = await session.need('route', { id: session.id, avoid: [], near: false })
  if (own === null) return
  const reported = own.kind === 'owner' ? own.owner.id : own.kind
  if (
    session.hold(reported === session.id, 'route', 'owner', session.id, reported, 'does not own its own id') &&
    own.kind === 'owner'
  ) {
    session.hold(
      own.predecessor === position.predecessor.id,
      'route',
      'owner.predecessor',
      position.predecessor.id,
      own.predecessor,
      'names a different predecessor in Route than in Neighbours'
    )
  }
  const head = position.successors[0]
  if (head === undefined || head.id === session.id) return
  const next = await session.need('route', { id: head.id, avoid: [], near: false })
  const named = next?.kind === 'owner' ? next.owner.id : next?.kind
  session.hold(
    named === head.id,
    'route',
    'owner',
    head.id,
    named,
    'does not name its successor as the owner of its id'
  )
}

/** Checks a ring member's pointers against its true neighbours. */
export function checkAmongOthers(
  session: ConformanceSession,
  position: Neighbours,
  { predecessor, next }: { predecessor: Id; next: Id | undefined }
): void {
  const before = position.predecessor.id
  const message = 'answers notify but never takes a predecessor'
  session.hold(before === predecessor, 'notify', 'predecessor', predecessor, before, message)
  const head = position.successors[0]?.id
  const wrong = 'does not adopt the next node as successor'
  if (next !== undefined) session.hold(head === next, 'neighbours', 'successors[0]', next, head, wrong)
}
