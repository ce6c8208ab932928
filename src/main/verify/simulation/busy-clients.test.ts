import { expect, test } from 'vitest'
import type { Version, WriteRequest } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import type { RequestOutcome } from '../../chord/routing/requests'
import type { FaultableMessage } from '../../faults/message'
import { BusyClients } from './busy-clients'
import type { BusyProfile } from './busy-profile'
import { profileOf } from './profile'
import type { Sending } from '../../sim/network'
import { World } from './world'

const BUSY: BusyProfile = { timeoutMs: 20, toAll: 0, throughNodes: 0 }

/** A ring without faults whose clients use one key. */
function ringOf(seed: number): { world: World; clients: BusyClients } {
  const profile = profileOf(seed, 0, 3, 'busy')
  const conditions = { leastMs: 1, mostMs: 2, inOrder: true }
  const quiet = {
    clean: true,
    start: 'placed',
    skewMs: 0,
    faults: [],
    thinkMs: 10,
    keys: 1,
    clients: 5,
    busy: BUSY
  } as const
  const world = new World({ ...profile, ...quiet, conditions }, { logsAll: false, guarded: false })
  world.place(profile.ids)
  return { world, clients: new BusyClients(world, BUSY) }
}

test('a client without a reply retries the same operation, and the write is applied once', async () => {
  const { world, clients } = ringOf(1)
  await world.clock.run(60_000, () => world.views.wrong().length === 0)
  const attempts = new Map<string, number>()
  let answers = 0
  const send = world.network.send.bind(world.network)
  world.network.send = (message: FaultableMessage, sending: Sending): void => {
    const isWrite = message.method === 'write'
    if (isWrite && !message.isAnswer) {
      const { operation } = message.fields as WriteRequest
      attempts.set(operation, (attempts.get(operation) ?? 0) + 1)
    }
    // Every fourth answer is lost.
    if (isWrite && message.isAnswer && ++answers % 4 === 0) return
    send(message, sending)
  }
  clients.start()
  await world.clock.run(3000)
  clients.stop()
  await world.clock.run(6000)
  expect([...attempts.values()].filter((times) => times > 1).length).toBeGreaterThan(10)
  expect(clients.done).toBeGreaterThan(100)
  expect(world.data.histories.reads()).toBeGreaterThan(30)
  expect(world.data.histories.wrongAnswers()).toEqual([])
  expect(world.errors).toEqual([])
})

test('a write that is still pending is part of the history', async () => {
  const { world, clients } = ringOf(1)
  await world.clock.run(60_000, () => world.views.wrong().length === 0)
  clients.start()
  // The clients never rest, so at some of these moments one has read a write whose reply is still in flight.
  for (let ms = 0; ms < 300; ms++) {
    await world.clock.run(1)
    expect(world.data.histories.wrongAnswers()).toEqual([])
  }
  clients.stop()
  expect(world.data.histories.reads()).toBeGreaterThan(10)
})

test('an acknowledgement that names more copies than there are is noticed', async () => {
  const { world } = ringOf(2)
  await world.clock.run(60_000, () => world.views.wrong().length === 0)
  const node = world.members()[0]?.node as ChordNode
  let outcome: RequestOutcome | undefined
  void node.put('key-0', new Uint8Array(1), 0, 5000, 'all').then((one) => (outcome = one))
  await world.clock.run(5000, () => outcome !== undefined)
  const { version, replicas } = outcome as RequestOutcome
  const record = { keyId: world.hash('key-0'), key: 'key-0', version: version as Version }
  world.data.heldBy(record, replicas)
  expect(world.data.fault).toBeNull()
  world.data.heldBy(record, replicas + 1)
  expect(world.data.fault).toMatchObject({ predicate: 'K9 copies as said' })
})
