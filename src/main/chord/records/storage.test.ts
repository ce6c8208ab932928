import { describe, expect, test } from 'vitest'
import type { NodeEvent } from '../../../shared/model/events'
import { SimClock } from '../../sim/clock'
import { MemoryStore } from '../../store/memory-store'
import type { DataReply, RequestOf, StoredRecord, Version } from '../messages'
import { RETRY_MS } from './dedup-log'
import { NO_TICKET, RecentWrites } from './recent-writes'
import { ticketIn } from './tickets'
import { Storage } from './storage'
import { recordWith } from '../test/testing'

const SELF = '80'
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

interface Fixture {
  clock: SimClock
  store: MemoryStore
  storage: Storage
  events: NodeEvent[]
  write(keyId: string, value: string, more?: Partial<RequestOf<'write'>>): Promise<DataReply>
}

let operations = 0

function fixture(): Fixture {
  const clock = new SimClock()
  const store = new MemoryStore()
  const events: NodeEvent[] = []
  const storage = new Storage(SELF, store, clock, (event) => events.push(event))
  const write: Fixture['write'] = async (keyId, value, more) =>
    storage.write({
      keyId,
      key: `key ${keyId}`,
      value: bytes(value),
      expiresAtMs: 0,
      deleted: false,
      operation: `op ${++operations}`,
      ageMs: 0,
      consistency: 'quorum',
      ...more
    })
  return { clock, store, storage, events, write }
}

function versionOf(reply: DataReply): Version {
  if (reply.kind !== 'written') throw new Error(`not written: ${reply.kind}`)
  return reply.version
}

const valueAt = ({ storage }: Fixture, keyId: string): string | null => {
  const reply = storage.read(keyId, `key ${keyId}`)
  return reply.kind === 'found' && reply.record !== null ? new TextDecoder().decode(reply.record.value) : null
}

/** A record as another node would send it. */
function foreign(keyId: string, wallMs: number, value: string): StoredRecord {
  const version = { wallMs, counter: 0, writer: '99' }
  return recordWith({ keyId, key: `key ${keyId}`, value: bytes(value), version })
}

describe('writes', () => {
  test('the later write wins, even within one millisecond and with a stopped clock', async () => {
    const one = fixture()
    for (const value of ['a', 'b', 'c']) await one.write('50', value)
    expect(valueAt(one, '50')).toBe('c')
    expect(one.store.size).toBe(1)
  })

  test('a write is newer than what the key has, even from a writer whose clock is ahead (L5)', async () => {
    const one = fixture()
    one.storage.storeReplica(foreign('50', one.clock.wall() + 60_000, 'ahead'))
    await one.write('50', 'mine')
    expect(valueAt(one, '50')).toBe('mine')
  })

  test('a retry with the same operation id is not applied twice (L10)', async () => {
    const one = fixture()
    const first = versionOf(await one.write('50', 'a', { operation: 'retried' }))
    await one.write('50', 'b')
    const again = versionOf(await one.write('50', 'a', { operation: 'retried' }))
    expect(again).toEqual(first)
    expect(valueAt(one, '50')).toBe('b')
  })

  test('a late record does not overwrite a newer one (L8)', async () => {
    const one = fixture()
    await one.write('50', 'new')
    one.storage.storeReplica(foreign('50', 1, 'old'))
    expect(valueAt(one, '50')).toBe('new')
  })

  test('a delete is a tombstone: it is held, not read, and an older record does not undo it (L6)', async () => {
    const one = fixture()
    await one.write('50', 'v')
    await one.write('50', '', { deleted: true })
    expect(valueAt(one, '50')).toBeNull()
    expect([one.store.size, one.storage.liveKeys()]).toEqual([1, 0])
    one.storage.storeReplica(foreign('50', 1, 'old'))
    expect(valueAt(one, '50')).toBeNull()
  })

  test('each change is reported once, and a copy that changes nothing is not', async () => {
    const one = fixture()
    await one.write('50', 'v')
    one.storage.storeReplica(foreign('50', 1, 'old'))
    const written = one.events.filter((event) => event.type === 'record-written')
    expect(written).toEqual([
      { type: 'record-written', node: SELF, keyId: '50', key: 'key 50', size: 1, deleted: false, cause: 'put' }
    ])
  })
})

describe('operations', () => {
  test('a retry is recognised by its record, wherever that has moved', async () => {
    const one = fixture()
    one.storage.storeReplica({ ...foreign('50', 7, 'a'), operation: 'moved' })
    expect(versionOf(await one.write('50', 'a', { operation: 'moved', ageMs: 5, consistency: 'quorum' })).wallMs).toBe(
      7
    )
  })

  test('a retry is recognised by the log that moved with the range, even after a later write (L10)', async () => {
    const one = fixture()
    const version = { wallMs: 7, counter: 0, writer: '99' }
    const later = foreign('50', 8, 'later')
    const by = later.version
    one.storage.recent.replaced.add({ operation: 'first', keyId: '50', version, existed: false, by }, 0)
    one.storage.storeReplica(later)
    expect(
      versionOf(await one.write('50', 'earlier', { operation: 'first', ageMs: 5, consistency: 'quorum' }))
    ).toEqual(version)
    expect(valueAt(one, '50')).toBe('later')
  })

  test('a retry that may have been applied at a node that is gone is not applied here', async () => {
    const one = fixture()
    await one.clock.run(100)
    one.storage.recent.beganAnew({ start: '40', end: '60' }, 100)
    await one.clock.run(10)
    const ticket = ticketIn(await one.write('50', 'v', { ageMs: 9, ticket: NO_TICKET }))
    expect(valueAt(one, '50')).toBeNull()
    expect(await one.write('50', 'v', { ageMs: 9, ticket })).toMatchObject({ kind: 'written' })
    // Each of these was in flight for 100 ms, and without a ticket it may have been for any time.
    await one.clock.run(100)
    expect(await one.write('51', 'v', { ageMs: 11, ticket })).toEqual({ kind: 'doubtful' })
    expect(await one.write('51', 'v', { ageMs: 1 })).toEqual({ kind: 'doubtful' })
    expect(await one.write('51', 'v', { ageMs: 150, consistency: 'quorum' })).toEqual({ kind: 'doubtful' })
    expect(await one.write('51', 'v', { ageMs: 0, consistency: 'quorum' })).toMatchObject({ kind: 'written' })
    expect(await one.write('70', 'v', { ageMs: 50, consistency: 'quorum' })).toMatchObject({ kind: 'written' })
    await one.clock.run(RETRY_MS)
    expect(await one.write('52', 'v', { ageMs: 1 })).toMatchObject({ kind: 'written' })
  })

  test('a ticket from before the last restart of a range, or from an earlier run, is replaced', async () => {
    const one = fixture()
    await one.clock.run(100)
    const earlier = new RecentWrites(0)
    for (const recent of [earlier, one.storage.recent]) recent.beganAnew({ start: '40', end: '60' }, 100)
    const request = { keyId: '50', ageMs: 0, ticket: NO_TICKET } as RequestOf<'write'>
    const ofEarlierRun = ticketIn(earlier.refusalOf(request, 100) as DataReply)
    const ticket = ticketIn(await one.write('50', 'v', { ticket: ofEarlierRun }))
    expect(ticket).toBeDefined()
    await one.clock.run(10)
    one.storage.recent.beganAnew({ start: '40', end: '60' }, 110)
    expect(ticketIn(await one.write('50', 'v', { ticket }))).toBeDefined()
  })
})

describe('expiry', () => {
  test('a key is unreadable from its expiry time, and becomes a tombstone of the same version', async () => {
    const one = fixture()
    const version = versionOf(await one.write('50', 'v', { expiresAtMs: one.clock.wall() + 100 }))
    await one.write('51', 'w')
    await one.clock.run(99)
    expect(valueAt(one, '50')).toBe('v')
    await one.clock.run(1)
    expect(valueAt(one, '50')).toBeNull()
    expect([one.store.size, one.storage.liveKeys()]).toEqual([2, 1])
    one.storage.sweep()
    expect(one.store.get('50', 'key 50')).toMatchObject({ version, deleted: true, value: new Uint8Array() })
    expect(one.events.at(-1)).toMatchObject({ type: 'record-dropped', key: 'key 50', cause: 'expired' })
    one.storage.storeReplica({ ...foreign('50', 1, 'old') })
    expect(valueAt(one, '50')).toBeNull()
  })
})

test('the only copy of a key is not read before the disk has its newest write', async () => {
  const one = fixture()
  await one.write('60', 'earlier')
  const { promise: flushed, resolve: flush } = Promise.withResolvers<void>()
  one.store.flushed = () => flushed
  void one.write('50', 'a')
  const answered: string[] = []
  const reads = ['50', '60'].map(async (id) => {
    await one.storage.readFlushed(id, `key ${id}`)
    answered.push(id)
  })
  await one.clock.run(1000)
  expect(answered).toEqual(['60'])
  flush()
  await Promise.all(reads)
})

test('a retry is not acknowledged before the disk has the first attempt', async () => {
  const one = fixture()
  const { promise: flushed, resolve: flush } = Promise.withResolvers<void>()
  one.store.flushed = () => flushed
  let answered = 0
  const attempts = [0, 5].map((ageMs) => one.write('50', 'a', { operation: 'slow', ageMs }).then(() => answered++))
  await one.clock.run(1000)
  expect(answered).toBe(0)
  flush()
  await Promise.all(attempts)
})
