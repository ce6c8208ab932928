/** Checks that a node takes its range back, including the partner's changes, when the partner leaves. */
import type { Id } from '../../../shared/ring/ids'
import { isVisible } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import type { ConformanceSession } from './session'
import type { Partner } from './scripted-peer'
import { holdRecord, readOf } from './samples'

export async function checkTakeBack(session: ConformanceSession, partner: Partner): Promise<void> {
  const records = [...partner.records.values()]
  if (!(await returnRange(session, partner, records))) return
  partner.close()
  const servedFrom = async (): Promise<Id | null | undefined> =>
    (await session.call('neighbours', {})).reply?.servedFrom
  const isServed = await session.within(servedFrom, (start) => start === session.id, {
    method: 'neighbours',
    field: 'served_from',
    expected: session.id,
    message: 'does not serve the range that it was given'
  })
  if (!isServed) return
  await checkReturned(session, records)
  const list = async (): Promise<Id[] | undefined> =>
    (await session.call('neighbours', {})).reply?.successors.map((ref) => ref.id)
  await session.within(list, (ids) => ids?.includes(partner.self.id) === false, {
    method: 'neighbours',
    field: 'successors',
    expected: `without ${partner.self.id}`,
    message: 'keeps a dead node in its successor list'
  })
}

/** Sends one record per call, and marks the last call as completing the range. */
async function returnRange(
  session: ConformanceSession,
  partner: Partner,
  records: readonly StoredRecord[]
): Promise<boolean> {
  for (const [i, record] of records.entries()) {
    const whole = i === records.length - 1
    const isTaken = await session.within(
      async () => (await session.call('bringHome', partOf(session, partner, [record], whole))).code,
      (code) => code === 'OK',
      {
        method: 'bringHome',
        field: 'status',
        expected: 'OK',
        message: 'never accepts the range of a leaving predecessor'
      }
    )
    if (!isTaken) return false
  }
  return true
}

const partOf = (session: ConformanceSession, partner: Partner, records: StoredRecord[], whole: boolean) => ({
  from: { id: partner.self.id, life: partner.life },
  records,
  range: { start: session.id, end: partner.self.id, whole }
})

async function checkReturned(session: ConformanceSession, records: readonly StoredRecord[]): Promise<void> {
  for (const record of records) {
    // The node may not have noticed yet that its predecessor has left, and may try to hand the range off again.
    const read = await session.within(
      async () => (await session.call('read', readOf(record.key))).reply,
      (got) => got?.kind === 'found',
      {
        method: 'read',
        field: 'outcome',
        expected: 'found',
        message: 'does not answer for a range that it was given'
      }
    )
    const reply = read?.got
    if (reply?.kind !== 'found') return
    const changes = 'loses or changes records of a range that it was given'
    const revives = 'returns a key that was deleted elsewhere'
    const isRight = isVisible(record, Date.now())
      ? holdRecord(session, 'read', record, reply.record, changes)
      : session.hold(reply.record === null, 'read', 'found.record', null, reply.record?.key, revives)
    if (!isRight) return
  }
}
