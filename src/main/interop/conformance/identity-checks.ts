/** Read-only conformance checks of a node's identity and its position on the ring. */
import { between, type Id, SPACE_160 } from '../../../shared/ids'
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
    'says another address than its own'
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
    'has a life that others may have too'
  )
  session.hold(
    second.life === first.life,
    'ping',
    'life',
    first.life,
    second.life,
    'says another life with each answer'
  )
}

/** Waits until the node serves a range, then checks and returns its neighbours. */
export async function checkPosition(session: ConformanceSession): Promise<Neighbours | null> {
  const first = await session.need('neighbours', {})
  if (first === null) return null
  const look = async (): Promise<Neighbours | null> => (await session.call('neighbours', {})).reply
  await session.within(look, (place) => place?.servedFrom != null, {
    method: 'neighbours',
    field: 'served_from',
    expected: 'the start of its range',
    message: 'never serves a range'
  })
  const place = (await look()) ?? first
  const { id } = session
  session.hold(place.node.id === id, 'neighbours', 'node.id', id, place.node.id, 'says another id than in Ping')
  session.hold(
    place.life === session.life,
    'neighbours',
    'life',
    session.life,
    place.life,
    'says another life than in Ping'
  )
  const ids = place.successors.filter(({ address }) => address !== '').map((ref) => ref.id)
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
  return place
}

export async function checkRoute(session: ConformanceSession, place: Neighbours): Promise<void> {
  const own = await session.need('route', { id: session.id, avoid: [], near: false })
  if (own === null) return
  const said = own.kind === 'owner' ? own.owner.id : own.kind
  if (
    session.hold(said === session.id, 'route', 'owner', session.id, said, 'does not own its own id') &&
    own.kind === 'owner'
  ) {
    session.hold(
      own.predecessor === place.predecessor.id,
      'route',
      'owner.predecessor',
      place.predecessor.id,
      own.predecessor,
      'names another predecessor in Route than in Neighbours'
    )
  }
  const head = place.successors[0]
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
  place: Neighbours,
  { predecessor, next }: { predecessor: Id; next: Id | undefined }
): void {
  const before = place.predecessor.id
  const says = 'answers notify but never takes a predecessor'
  session.hold(before === predecessor, 'notify', 'predecessor', predecessor, before, says)
  const head = place.successors[0]?.id
  const wrong = 'does not take the node next to it as successor'
  if (next !== undefined) session.hold(head === next, 'neighbours', 'successors[0]', next, head, wrong)
}
