/** Checks that a node forwards requests for its neighbour's keys, and ignores a wrong predecessor or range. */
import { randomBytes } from 'node:crypto'
import { addToId, type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { ConformanceSession } from './session'
import type { Partner } from './scripted-peer'
import { BINARY, HOUR_MS, holdValue, keyWithin } from './samples'

const EIGHTH = 1n << 157n
const consistency = 'quorum' as const

/** `held` is a key that the node has handed off to the partner. */
export async function checkThrough(session: ConformanceSession, partner: Partner, held: string): Promise<void> {
  const key = keyWithin(session.id, partner.self.id, `Through ${session.mark} é`) as string
  if (await checkPutThrough(session, partner, key)) await checkDeleteThrough(session, partner, key)
  // Makes the record that comes back newer than any copy that the node still has.
  await session.need('put', { key: held, value: Buffer.from('changed while away'), ttlMs: 0, consistency })
  await checkFarther(session, partner)
  await checkMisplaced(session, partner)
}

async function checkPutThrough(session: ConformanceSession, partner: Partner, key: string): Promise<boolean> {
  const request = { key, value: BINARY, ttlMs: HOUR_MS, consistency }
  const put = await session.need('put', request, 'does not forward a value to the owner of its key')
  if (put === null) return false
  const { id } = partner.self
  session.hold(put.owner?.id === id, 'put', 'owner', id, put.owner?.id, 'does not name the owner that it called')
  const received = partner.records.get(key)
  const message = 'does not forward a value unchanged to the owner of its key'
  if (!holdValue(session, ['put', 'value'], BINARY, received?.value, message) || received === undefined) return false
  const got = await session.need('get', { key, consistency })
  if (got === null) return false
  const gives = 'does not return what the owner of a key stores'
  holdValue(session, ['get', 'value'], BINARY, got.found ? got.value : null, gives)
  return session.hold(
    got.expiresAtMs === received.expiresAtMs,
    'get',
    'expires_at_ms',
    received.expiresAtMs,
    got.expiresAtMs,
    gives
  )
}

async function checkDeleteThrough(session: ConformanceSession, partner: Partner, key: string): Promise<void> {
  for (const existed of [true, false]) {
    const reply = await session.need('delete', { key, consistency })
    if (reply === null) return
    const message = 'disagrees with the owner on whether a deleted key existed'
    session.hold(reply.existed === existed, 'delete', 'existed', existed, reply.existed, message)
  }
  const isDeleted = partner.records.get(key)?.deleted === true
  session.hold(isDeleted, 'delete', 'deleted', true, isDeleted, 'does not forward a delete to the owner of its key')
}

/** A node farther away than the partner notifies. The partner is alive, so it must remain the predecessor. */
async function checkFarther(session: ConformanceSession, partner: Partner): Promise<void> {
  const node = { id: addToId(SPACE_160, session.id, EIGHTH), address: partner.self.address }
  await session.call('notify', { ...partner.introduction, node, life: randomBytes(16).toString('hex') })
  const position = await session.need('neighbours', {})
  const { id } = partner.self
  const message = 'replaces its predecessor with one that is farther away'
  session.hold(position?.predecessor.id === id, 'notify', 'predecessor', id, position?.predecessor.id, message)
}

/** Offers a range in the middle of the partner's, which no node could legitimately hand off to this one. */
async function checkMisplaced(session: ConformanceSession, partner: Partner): Promise<void> {
  const [start, end] = [1n, 2n].map((n) => addToId(SPACE_160, session.id, n * EIGHTH)) as [Id, Id]
  const from = { id: partner.self.id, life: partner.life }
  await session.call('bringHome', { from, records: [], range: { start, end, whole: true } })
  // It may refuse the range or treat it as already served, but its served range must not change.
  const served = (await session.need('neighbours', {}))?.servedFrom
  const message = 'serves a range that is not adjacent to its own'
  session.hold(served === partner.self.id, 'bringHome', 'served_from', partner.self.id, served, message)
}
