/** A node cannot see how long a write was in flight. A late attempt must not be applied again after its range is lost. */
import { expect, test } from 'vitest'
import { bytes, until } from '../ring-keys'
import { KEY, setting } from '../three-replicas'

test('a retry that was in flight while its range was restarted is in doubt', async () => {
  const all = await setting(5, 6, 1)
  const { ring, c, p, client, reader, heldAt, read } = all
  const one = client.put(KEY, bytes('one'), 0).then(() => 'written', String)
  await until(ring, () => heldAt(c) === 'one')
  // The reply is lost with the owner.
  ring.crash(c)
  all.delayMs = ({ from, method }) => (from === client && method === 'write' ? 300 : 0)
  await until(ring, () => p.coordinates(ring.hash(KEY)))
  await ring.finish(reader.put(KEY, bytes('two'), 0))
  expect(await ring.finish(one)).toMatch(/write in doubt/)
  expect(await read(reader)).toBe('two')
})

test('a first attempt that arrives after its retry was lost with the range is not applied', async () => {
  const { ring, c, client, reader, heldAt, read } = await setting(5, 6, 1)
  ring.network.delayOf = () => 3000
  const one = client.put(KEY, bytes('one'), 0)
  ring.network.delayOf = () => 5
  const joiner = ring.make('joiner', ring.hash(KEY))
  void joiner.join([reader.self])
  await until(ring, () => joiner.coordinates(ring.hash(KEY)))
  await ring.finish(one)
  expect(heldAt(joiner)).toBe('one')
  ring.crash(joiner)
  await until(ring, () => c.coordinates(ring.hash(KEY)))
  await ring.finish(reader.put(KEY, bytes('two'), 0))
  await ring.clock.run(3000)
  expect(await read(reader)).toBe('two')
})

test('a retry is applied if its first attempt was sent after the restart', async () => {
  const all = await setting(5, 6, 1)
  const { ring, c, p, client, read } = all
  ring.crash(c)
  await ring.settle()
  await ring.clock.run(100)
  let writes = 0
  all.lose = ({ method }) => method === 'write' && ++writes === 1
  expect((await ring.finish(client.put(KEY, bytes('one'), 0))).owner.id).toBe(p.self.id)
  expect(await read(client)).toBe('one')
})

test('only the first write of a node to a restarted range takes an extra call', async () => {
  const { ring, c, client } = await setting(5, 6, 1)
  ring.crash(c)
  await ring.settle()
  ring.network.calls.clear()
  for (let i = 0; i < 10; i++) await ring.finish(client.put(KEY, bytes(`${i}`), 0))
  expect(ring.network.calls.get('write')).toBe(11)
})
