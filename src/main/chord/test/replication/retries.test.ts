/** A retried write is applied once, however much was written in between. */
import { clockwiseFrom } from '../../../../shared/ring/ids'
import { MemoryRing } from '../memory-ring'
import { after, bytes, inOrder, ownerOf, text, until } from '../ring-keys'
import { KEY, type Message, setting } from '../three-replicas'
import { idBefore } from '../../arcs'
import { Unsent } from '../../errors'
import type { RequestOf } from '../../messages'
import type { ChordNode } from '../../node'
import type { Transport } from '../../ports'
import { expect, test } from 'vitest'

test('a write that was replaced is not applied again when it is retried at the next coordinator', async () => {
  const ring = new MemoryRing({ replicas: 3, latencyMs: 20 })
  await ring.start(8)
  const c = ownerOf(ring, KEY)
  await until(ring, () =>
    inOrder(ring).every((one) => one.views()?.every(({ members }) => members.length === 3) === true)
  )
  const [first, second, reader] = [3, 4, 5].map((steps) => after(ring, c, steps)) as [ChordNode, ChordNode, ChordNode]
  const heldAt = ({ self }: ChordNode): string | undefined =>
    text(ring.stores.get(self.id)?.get(ring.hash(KEY), KEY)?.value)
  const read = async (): Promise<string | undefined> => text((await ring.finish(reader.get(KEY))).record?.value)
  await ring.finish(second.put(KEY, bytes('old'), 0))
  const other = Array.from({ length: 1000 }, (_, i) => `other-${i}`).find((key) => ownerOf(ring, key) === c) as string

  // Another message to the members is in flight when both writes arrive, so only the newer one is sent after it.
  const read1 = reader.get(KEY)
  await ring.clock.run(30)
  const one = first.put(KEY, bytes('one'), 0)
  one.catch(() => {})
  await ring.clock.run(15)
  const busy = c.put(other, bytes('x'), 0)
  await ring.clock.run(5)
  const two = second.put(KEY, bytes('two'), 0)
  await until(ring, () => heldAt(c) === 'two')
  // The reply to the first write is lost.
  ring.network.hang(first.self.address)
  const seen = [text((await ring.finish(read1)).record?.value)]
  await ring.finish(Promise.all([two, busy]))
  ring.crash(c)
  seen.push(await read())
  ring.network.resume(first.self.address)
  await ring.finish(one)
  seen.push(await read())
  // "one" preceded "two", and there was no third write.
  expect(seen).toEqual(['one', 'two', 'two'])
})

/** "two" has replaced "one", whose client got no reply. `retried` lets it retry, and returns all values read. */
async function replaced() {
  const all = await setting()
  const { ring, c, client, reader, heldAt } = all
  const one = client.put(KEY, bytes('one'), 0)
  one.catch(() => {})
  await until(ring, () => heldAt(c) === 'one')
  ring.network.hang(client.self.address)
  const seen = [await all.read(reader)]
  await ring.finish(reader.put(KEY, bytes('two'), 0))
  seen.push(await all.read(reader))
  const retried = async (): Promise<typeof seen> => {
    ring.network.resume(client.self.address)
    await ring.finish(one)
    return [...seen, await all.read(reader)]
  }
  return { ring, c, reader, retried }
}

test('a write that was replaced is not applied again when its retry comes within its deadline, however busy the owner is', async () => {
  const { ring, c, retried } = await replaced()
  const others = Array.from({ length: 80_000 }, (_, i) => `other-${i}`)
    .filter((key) => ownerOf(ring, key) === c)
    .slice(0, 8192)
  expect(others).toHaveLength(8192)
  const startedMs = ring.clock.now()
  for (let at = 0; at < others.length; at += 256)
    await ring.finish(Promise.all(others.slice(at, at + 256).map((key) => c.put(key, bytes('x'), 0))))
  const tookMs = ring.clock.now() - startedMs
  expect(await retried(), `${others.length} writes in ${tookMs} ms`).toEqual(['one', 'two', 'two'])
})

test('a write that was replaced is not applied again at a node that joined meanwhile, though 1000 others were written', async () => {
  const { ring, c, reader, retried } = await replaced()
  // All of them lie in the part of the range that the joining node gets.
  const keyId = ring.hash(KEY)
  const [{ start } = { start: '' }] = (c.views() ?? []).filter(({ end }) => end === c.self.id)
  const others = Array.from({ length: 200_000 }, (_, i) => `other-${i}`)
    .filter((key) => ownerOf(ring, key) === c && clockwiseFrom(start)(ring.hash(key), keyId) < 0)
    .slice(0, 1000)
  expect(others).toHaveLength(1000)
  await ring.finish(Promise.all(others.map((key) => c.put(key, bytes('x'), 0))))
  const joiner = ring.make('joiner', keyId)
  void joiner.join([reader.self])
  await until(ring, () => joiner.coordinates(keyId))
  expect(await retried()).toEqual(['one', 'two', 'two'])
})

test.each([
  ['at the same coordinator', false],
  ['at the next one', true]
])('a delete that is retried %s reports correctly whether the key existed', async (_where, dies) => {
  const { ring, c, client } = await setting()
  const answers: boolean[] = []
  for (const key of [KEY, 'never written']) {
    const owner = ownerOf(ring, key)
    const request = {
      ...{ keyId: ring.hash(key), key, value: bytes(''), expiresAtMs: 0, deleted: true },
      ...{ operation: `delete ${key}`, ageMs: 0, consistency: 'quorum' as const }
    }
    const first = await ring.finish(Promise.resolve(owner.handle('write', request, 5000)))
    if (dies && owner === c) {
      ring.crash(c)
      await until(ring, () => inOrder(ring).some((one) => one.coordinates(ring.hash(key))))
    }
    const next = inOrder(ring).find((one) => one.coordinates(ring.hash(key))) ?? client
    const again = await ring.finish(Promise.resolve(next.handle('write', { ...request, ageMs: 5 }, 5000)))
    for (const one of [first, again]) answers.push(one.kind === 'written' && one.existed)
  }
  expect(answers).toEqual([true, true, false, false])
})

test('a write that was replaced is not applied again if only another member knows of it', async () => {
  const all = await setting()
  const { ring, c, p, client, reader, read } = all
  // P receives neither write; C and M hold both.
  all.lose = ({ from, to, method }) => from === c && to === p && method === 'replicate'
  const one = { keyId: ring.hash(KEY), key: KEY, value: bytes('one'), expiresAtMs: 0, deleted: false }
  const request = { ...one, operation: 'one', ageMs: 0, consistency: 'quorum' as const }
  await ring.finish(Promise.resolve(c.handle('write', request, 5000)))
  await ring.finish(client.put(KEY, bytes('two'), 0))
  ring.crash(c)
  all.lose = () => false
  await until(ring, () => p.coordinates(ring.hash(KEY)))
  await ring.finish(Promise.resolve(p.handle('write', { ...request, ageMs: 500 }, 5000)))
  expect(await read(reader)).toBe('two')
})

test.each([
  ['after its replacement was handed off', false],
  ['at the next coordinator after its replacement was handed off', true]
])('a write is not applied again %s from a node that the others had removed', async (_where, dies) => {
  const all = await setting()
  const { ring, c, reader, heldAt, read } = all
  const one: RequestOf<'write'> = {
    ...{ keyId: ring.hash(KEY), key: KEY, value: bytes('one'), expiresAtMs: 0, deleted: false },
    ...{ operation: 'one', ageMs: 0, consistency: 'all' }
  }
  const send = (node: ChordNode, ageMs: number) =>
    ring.finish(Promise.resolve(node.handle('write', { ...one, ageMs }, 5000)))
  await send(c, 0)
  // Only c receives "two"; it is neither replicated nor retried.
  all.lose = ({ method }) => method === 'replicate'
  reader.put(KEY, bytes('two'), 0).catch(() => {})
  await until(ring, () => heldAt(c) === 'two')
  ring.network.hang(c.self.address)
  all.lose = ({ from }) => from === reader
  const next = after(ring, c)
  await until(ring, () => next.views()?.some(({ end }) => end === c.self.id) === true)
  expect(heldAt(next)).toBe('one')
  // It hands off its records before any node requests them.
  all.lose = ({ from, to }) => from === reader || to === c
  ring.network.resume(c.self.address)
  await until(ring, () => heldAt(next) === 'two')
  expect(await read(next)).toBe('two')
  const last = dies ? after(ring, next) : next
  if (dies) ring.crash(next)
  await until(ring, () => last.coordinates(ring.hash(KEY)))
  await send(last, 3000)
  expect(await read(last)).toBe('two')
})

test.each([
  ['though one member of their view lives', 1],
  ['however long it waits for the members of the next view', 3]
])('a retry is in doubt if the nodes that knew of the write have died, %s', async (_, replicas) => {
  const all = await setting()
  const { ring, c, p, m, client, heldAt } = all
  // M receives neither write.
  all.lose = ({ from, to, method }) => from === c && to === m && ['replicate', 'branches', 'push'].includes(method)
  const one = { keyId: ring.hash(KEY), key: KEY, value: bytes('one'), expiresAtMs: 0, deleted: false }
  const request = { ...one, operation: 'one', ageMs: 0, consistency: 'quorum' as const }
  const startedMs = ring.clock.now()
  await ring.finish(Promise.resolve(c.handle('write', request, 5000)))
  await ring.finish(client.put(KEY, bytes('two'), 0))
  for (const dead of [c, p]) ring.crash(dead)
  all.delayMs = ({ method }) => (method === 'confirm' ? 400 : 0)
  await until(ring, () => m.views().some(({ end, members }) => end === c.self.id && members.length >= replicas))
  expect(heldAt(m)).toBe('old')
  const ageMs = ring.clock.now() - startedMs
  expect(await ring.finish(Promise.resolve(m.handle('write', { ...request, ageMs }, 5000)))).toEqual({
    kind: 'doubtful'
  })
})

test.each([
  ['moved', 'quorum'],
  ['unreachable', 'two']
] as const)('a write that was stored and answered "%s" is in doubt after its range is lost', async (_, consistency) => {
  const all = await setting(5, 8)
  const { ring, c, reader, heldAt, read } = all
  const client = after(ring, c, 5)
  const keyId = ring.hash(KEY)
  // After its first attempt the client cannot connect for a while, so it knows that later attempts had no effect.
  const transport = ring.network.transports.get(client.self.address) as Transport
  const call = transport.call.bind(transport)
  let isCut = false
  transport.call = (to, method, ...rest) =>
    isCut && method === 'write' ? Promise.reject(new Unsent('no connection')) : call(to, method, ...rest)
  const isCopy = ({ from, method }: Message): boolean => from === c && ['replicate', 'push'].includes(method)
  all.breaks = isCopy
  const one = client.put(KEY, bytes('one'), 0, 5000, consistency).then(() => 'written', String)
  await until(ring, () => heldAt(c) === 'one')
  isCut = true
  if (consistency === 'two') await ring.clock.run(10)
  all.breaks = (message) => isCopy(message) && message.method === 'replicate'
  const joiner = ring.make('joiner', keyId)
  void joiner.join([reader.self])
  await until(ring, () => joiner.coordinates(keyId))
  all.breaks = () => false
  expect(await read(reader)).toBe('one')
  await ring.finish(reader.put(KEY, bytes('two'), 0, 5000, 'all'))
  for (const dead of [joiner, c]) ring.crash(dead)
  await until(ring, () => inOrder(ring).some((node) => node.coordinates(keyId)))
  // The only remaining member knows of both writes, and goes as well.
  const last = inOrder(ring).filter((node) => heldAt(node) !== undefined)
  for (const dead of last) ring.crash(dead)
  await until(ring, () => inOrder(ring).some((node) => node.coordinates(keyId)))
  isCut = false
  expect(await ring.finish(one)).toMatch(/write in doubt/)
  expect(await read(client)).toBeUndefined()
})

test('a retry is in doubt at a node that joined after the range was lost', async () => {
  const ring = new MemoryRing()
  await ring.start(5)
  const c = ownerOf(ring, KEY)
  const [next, client] = [1, 2].map((steps) => after(ring, c, steps)) as [ChordNode, ChordNode]
  const one = { keyId: ring.hash(KEY), key: KEY, value: bytes('one'), expiresAtMs: 0, deleted: false }
  const request = { ...one, operation: 'one', ageMs: 0, consistency: 'quorum' as const }
  const startedMs = ring.clock.now()
  await ring.finish(Promise.resolve(c.handle('write', request, 5000)))
  await ring.finish(client.put(KEY, bytes('two'), 0))
  ring.crash(c)
  await until(ring, () => next.coordinates(ring.hash(KEY)))
  const joiner = ring.make('joiner', ring.hash(KEY))
  void joiner.join([client.self])
  await until(ring, () => joiner.coordinates(ring.hash(KEY)))
  const ageMs = ring.clock.now() - startedMs
  const reply = ring.finish(Promise.resolve(joiner.handle('write', { ...request, ageMs }, 5000)))
  expect(await reply).toEqual({ kind: 'doubtful' })
})

test.each([
  ['coordinates the view again', true],
  ['hands it off as an orphan', false]
])(
  'a write is not applied again after a newer one came back from the disk of a node that %s',
  async (_how, isOwner) => {
    const all = await setting()
    const { ring, c, p, reader, heldAt, read } = all
    const keyId = ring.hash(KEY)
    const one: RequestOf<'write'> = {
      ...{ keyId, key: KEY, value: bytes('one'), expiresAtMs: 0, deleted: false },
      ...{ operation: 'one', ageMs: 0, consistency: 'all' }
    }
    const send = (node: ChordNode, ageMs: number) =>
      ring.finish(Promise.resolve(node.handle('write', { ...one, ageMs }, 5000)))
    await send(c, 0)
    // "two" is only on the disk of c. The fact that it replaced "one" is lost with the memory of c.
    all.lose = ({ from }) => from === c
    c.put(KEY, bytes('two'), 0).catch(() => {})
    await until(ring, () => heldAt(c) === 'two')
    const disk = ring.stores.get(c.self.id)
    ring.crash(c)
    await until(ring, () => p.coordinates(keyId))
    expect(await read(reader)).toBe('one')
    const id = isOwner ? c.self.id : idBefore(reader.self.id)
    const back = ring.make('back', id, disk)
    void back.join([reader.self])
    const owner = isOwner ? back : p
    await until(ring, () => owner.coordinates(keyId) && heldAt(owner) === 'two')
    expect(await read(reader)).toBe('two')
    await send(owner, 3000)
    expect(await read(reader)).toBe('two')
  }
)

test('a late acknowledgement counts, even if lookups no longer succeed', async () => {
  const all = await setting()
  const { ring, c, client } = all
  all.delayMs = ({ from, method }) => (from === client && method === 'write' ? 800 : 0)
  const written = client.put(KEY, bytes('new'), 0, 1000)
  await ring.clock.run(1)
  all.lose = ({ from, method }) => from === client && method !== 'write'
  all.breaks = ({ from, method }) => from === client && method === 'write'
  await ring.finish(written)
  expect(all.heldAt(c)).toBe('new')
})
