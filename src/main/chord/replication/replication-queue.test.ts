import { expect, test } from 'vitest'
import { CHUNK_RECORDS } from '../records/chunks'
import { PAGE, replaced } from '../records/dedup-log'
import { bytes } from '../test/ring-keys'
import { recordWith } from '../test/testing'
import { KEY, setting } from '../test/three-replicas'
import { ReplicationQueue } from './replication-queue'

test('a record is not sent before all the writes that it replaced, however many there are', async () => {
  const sent: [number, number][] = []
  const replicated: string[] = []
  const outbox = new ReplicationQueue({
    batchRecords: CHUNK_RECORDS,
    send: (records, past) => {
      sent.push([records.length, past.length])
      return Promise.resolve({ verdict: 'granted', promised: null, newer: [], life: '', isHalfFull: false })
    },
    onReplicated: ({ key }) => replicated.push(key),
    isRecent: () => true,
    pause: () => Promise.resolve(),
    soon: (task) => task()
  })
  const record = recordWith()
  const past = Array.from({ length: PAGE + 1 }, (_, i) => replaced(record, { wallMs: i, counter: 0, writer: '99' }))
  outbox.add(record, past)
  while (replicated.length === 0) await Promise.resolve()
  expect({ sent, replicated }).toEqual({
    sent: [
      [0, PAGE],
      [1, 1]
    ],
    replicated: ['k']
  })
})

test('expired replaced writes are dropped from the queue of a member that keeps refusing', async () => {
  let isTaken = false
  let arrived = 0
  const written = 5000
  const recent = 100
  const record = recordWith()
  let pauses = 0
  const outbox = new ReplicationQueue({
    batchRecords: CHUNK_RECORDS,
    send: (_, past) => {
      if (!isTaken) return Promise.resolve(null)
      arrived += past.length
      return Promise.resolve({ verdict: 'granted', promised: null, newer: [], life: '', isHalfFull: false })
    },
    onReplicated: () => {},
    isRecent: ({ version }) => version.wallMs >= written - recent,
    pause: () => {
      // The same key is written again between two attempts.
      const wallMs = ++pauses
      if (wallMs <= written)
        outbox.add(record, [replaced({ ...record, version: { wallMs, counter: 0, writer: '99' } }, null)])
      isTaken = wallMs > written
      return Promise.resolve()
    },
    soon: (task) => task()
  })
  outbox.add(record, [])
  while (arrived === 0) await Promise.resolve()
  expect(arrived).toBe(recent + 1)
})

test('writes that arrive in one turn of the event loop share a message to each member', async () => {
  const all = await setting()
  const { ring, c } = all
  // Let the first anti-entropy of the views finish.
  await ring.clock.run(500)
  let messages = 0
  all.lose = ({ method }) => {
    if (method === 'replicate') messages++
    return false
  }
  const puts: Promise<unknown>[] = []
  // Each callback stands for a request that is read from a socket.
  for (const value of ['one', 'two', 'three']) ring.clock.deadline(0, () => void puts.push(c.put(KEY, bytes(value), 0)))
  await ring.clock.run(100)
  await Promise.all(puts)
  expect(messages).toBe(2)
})
