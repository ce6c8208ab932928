/** Checks how a lone node accepts a neighbour (the scripted partner), hands off a range to it, and takes it back. */
import type { Id } from '../../../shared/ring/ids'
import { type Arc, covered } from '../../chord/arcs'
import type { StoredRecord } from '../../chord/messages'
import type { ConformanceSession } from './session'
import { recordOf, written } from './owner-checks'
import { Partner } from './scripted-peer'
import { checkPair } from './position-checks'
import { BINARY, HOUR_MS, holdRecord, keyWithin, readOf, writeOf } from './samples'
import { checkTakeBack } from './take-back-checks'
import { checkThrough } from './forwarding-checks'

/** The timeout of requests made while the partner withholds its reply to the last part of a range. */
const HELD_MS = 1000
const MOST_BYTES = 2 << 20
/** Three of these exceed the size limit of one call. */
const LARGE = Buffer.alloc(MOST_BYTES / 3 + 1, BINARY)
/** The values in the arc that is handed to the partner and back. */
const VALUES = [
  BINARY,
  Buffer.alloc(0),
  Buffer.from('text'),
  Buffer.from('\0 \0'),
  Buffer.from('é'),
  LARGE,
  LARGE,
  LARGE
]

export async function checkNeighbour(session: ConformanceSession): Promise<void> {
  const partner = await Partner.start(session.node)
  try {
    const stored = await storeArc(session, partner.self.id)
    if (stored === null) return
    if (!(await checkNotify(session, partner))) return
    if (!(await checkGive(session, partner, stored))) return
    await checkPair(session, partner.self)
    await checkThrough(session, partner, stored[2]?.key as string)
    await checkTakeBack(session, partner)
  } finally {
    partner.close()
  }
}

/** Writes varied records into the arc up to `end`. Returns null if the node fails to write them. */
async function storeArc(session: ConformanceSession, end: Id): Promise<StoredRecord[] | null> {
  const stored: StoredRecord[] = []
  for (const [i, value] of VALUES.entries()) {
    const key = keyWithin(session.id, end, `Arc ${i} ${session.mark} é`) as string
    // Let the large values expire.
    const request = writeOf(key, value, `e${i}`, { expiresAtMs: i === 0 ? 0 : Date.now() + HOUR_MS })
    const reply = await written(session, request)
    if (reply === null) return null
    stored.push(recordOf(request, reply.version))
  }
  return stored
}

/** Whether the node adopts the partner as both predecessor and successor. */
async function checkNotify(session: ConformanceSession, partner: Partner): Promise<boolean> {
  const { id } = partner.self
  if ((await session.need('notify', partner.introduction)) === null) return false
  const position = async () => (await session.call('neighbours', {})).reply
  const isTaken = await session.within(
    async () => {
      await session.call('notify', partner.introduction)
      return (await position())?.predecessor.id
    },
    (got) => got === id,
    {
      method: 'notify',
      field: 'predecessor',
      expected: id,
      message: 'answers notify but never takes a predecessor'
    }
  )
  if (!isTaken) return false
  const isNext = await session.within(
    async () => (await position())?.successors[0]?.id,
    (got) => got === id,
    {
      method: 'neighbours',
      field: 'successors[0]',
      expected: id,
      message: 'is alone and never adopts its predecessor as successor'
    }
  )
  if (!isNext) return false
  const isNotified = await session.within(() => partner.isNotified, Boolean, {
    method: 'notify',
    field: 'caller',
    expected: 'a call at its successor',
    message: 'never notifies its successor'
  })
  return isNotified !== null
}

/** The new predecessor lies within the served range, so the node must hand off everything up to its id. */
async function checkGive(
  session: ConformanceSession,
  partner: Partner,
  stored: readonly StoredRecord[]
): Promise<boolean> {
  const { id } = partner.self
  const other = (): Arc | undefined => partner.given.find((part) => !covered(part, [partner.range]))
  const given = async (): Promise<boolean> => {
    await session.call('notify', partner.introduction)
    return partner.hasAll || other() !== undefined || partner.refused !== null
  }
  const isGiven = await session.within(given, Boolean, {
    method: 'bringHome',
    field: 'caller',
    expected: 'a call at its predecessor with range.whole',
    message: 'never hands off its predecessor’s range'
  })
  if (partner.refused !== null) {
    const { method, message } = partner.refused
    const invalid = 'sends its neighbour an invalid request'
    return session.hold(false, method, 'request', 'as own-node.proto specifies', message, invalid)
  }
  if (!isGiven) return false
  const differs = 'hands off a range other than its predecessor’s'
  session.hold(other() === undefined, 'bringHome', 'range.end', id, other()?.end, differs)
  holdGiven(session, partner, stored)
  const key = stored[0]?.key as string
  await checkDuringHandOff(session, key)
  partner.accept()
  await session.within(
    async () => (await session.call('neighbours', {})).reply?.servedFrom,
    (from) => from === id,
    {
      method: 'neighbours',
      field: 'served_from',
      expected: id,
      message: 'keeps serving a range that it handed off'
    }
  )
  const read = await session.need('read', readOf(key))
  const moved = 'answers for a range that it handed off'
  return session.hold(read?.kind === 'moved', 'read', 'outcome', 'moved', read?.kind, moved)
}

/** Checks that every stored record arrived unchanged. */
function holdGiven(session: ConformanceSession, partner: Partner, stored: readonly StoredRecord[]): void {
  const received = stored.filter(({ key }) => partner.records.has(key))
  const lacks = 'omits records from a range that it hands off'
  const all = `${stored.length} keys`
  session.hold(received.length === stored.length, 'bringHome', 'records', all, `${received.length} keys`, lacks)
  const changes = 'changes records of a range that it hands off'
  received.every((record) => holdRecord(session, 'bringHome', record, partner.records.get(record.key), changes))
  const most = 'sends more than 2 MiB of records in one call'
  const bytes = partner.mostBytes
  session.hold(bytes <= MOST_BYTES, 'bringHome', 'records', `at most ${MOST_BYTES} bytes`, `${bytes} bytes`, most)
  const givers = [...partner.givers].join()
  session.hold(givers === session.id, 'bringHome', 'from.id', session.id, givers, 'sends records under the wrong id')
}

/** Accesses a key while the last part of its range is unacknowledged, when the receiver may already serve it. */
async function checkDuringHandOff(session: ConformanceSession, key: string): Promise<void> {
  const [write, read] = await Promise.all([
    session.call('write', writeOf(key, 'late', 'f9'), HELD_MS),
    session.call('read', readOf(key), HELD_MS)
  ])
  const message = 'acknowledges a write during a hand-off that the new owner does not get'
  session.hold(write.reply?.kind !== 'written', 'write', 'outcome', 'moved', write.reply?.kind, message)
  const reads = 'answers a read during a hand-off, when the new owner may already serve the key'
  session.hold(read.reply?.kind !== 'found', 'read', 'outcome', 'moved', read.reply?.kind, reads)
}
