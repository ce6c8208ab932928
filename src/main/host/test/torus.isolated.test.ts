/** The Torus service on real nodes, and mixed rings of lab and Torus nodes: values, TTLs and deletes move both ways. */
import { describe, expect, test, vi } from 'vitest'
import { addToId, clockwiseFrom, type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { TorusClient } from '../../interop/torus/client'
import { hexOf, idFromBytes, idToBytes, nodeToWire } from '../../interop/torus/ids'
import { UnnamedValueStore } from '../../interop/torus/unnamed-values'
import { type TestPeer, torusHash } from '../../interop/torus/test/test-peer'
import {
  bytes,
  cleanups,
  client,
  closed,
  get,
  keysIn,
  type Node,
  node,
  ours,
  settled,
  torus,
  torusGet,
  WAIT
} from './mixed-ring'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

describe('the service of one node', () => {
  test('answers as Torus does', async () => {
    const [{ ref }] = await ours(1)
    const call = client.call.bind(client)
    expect(await call(ref.address, 'Ping', { message: 'x' }, TEST_DEADLINE_MS)).toMatchObject({ message: 'pong' })
    expect((await call(ref.address, 'GetPredecessor', {}, TEST_DEADLINE_MS)).predecessor).toBeNull()
    const { successors } = await call(ref.address, 'GetSuccessorList', {}, TEST_DEADLINE_MS)
    expect(successors.map(({ id }) => idFromBytes(id))).toEqual([ref.id])
    await call(ref.address, 'Set', { key: 'user:1', value: Buffer.from('Ada') }, TEST_DEADLINE_MS)
    expect(await torusGet(ref.address, 'user:1')).toBe('Ada')
    const path = await call(ref.address, 'LookupPath', { key: 'user:1' }, TEST_DEADLINE_MS)
    expect(path).toMatchObject({ key: 'user:1', hops: 0, path: [{ host: '127.0.0.1' }] })
    expect(path.keyHash.toString('hex')).toBe('abc3a47b8ad18b855c687d9ca2c6091ee7312db5')
    const { node: info } = await call(ref.address, 'GetNodeInfo', {}, TEST_DEADLINE_MS)
    expect(info).toMatchObject({ keyCount: 1, replicaCount: 0 })
    const whole = { startId: idToBytes(ref.id), endId: idToBytes(ref.id) }
    const { keys, count } = await call(ref.address, 'TransferKeys', whole, TEST_DEADLINE_MS)
    expect([count, keys[0]?.key]).toEqual([1, 'abc3a47b8ad18b855c687d9ca2c6091ee7312db5'])
    const { entries } = await call(ref.address, 'GetFingerTable', {}, TEST_DEADLINE_MS)
    expect(entries.length === 0 || entries.length === 160).toBe(true)
    await call(ref.address, 'Delete', { key: 'user:1' }, TEST_DEADLINE_MS)
    await call(ref.address, 'Delete', { key: 'user:1' }, TEST_DEADLINE_MS)
    expect(await torusGet(ref.address, 'user:1')).toBeNull()
  })

  test('keeps TTLs that Torus forgets', async () => {
    const [{ ref, running }] = await ours(1)
    const set = { key: 'brief', value: Buffer.from('v'), ttlSeconds: 3600 }
    await client.call(ref.address, 'Set', set, TEST_DEADLINE_MS)
    const left = ((await running.node.get('brief')).record?.expiresAtMs ?? 0) - Date.now()
    expect(left).toBeGreaterThan(3_600_000 - TEST_DEADLINE_MS)
    const range = { startId: Buffer.alloc(0), endId: Buffer.alloc(0) }
    const { keys } = await client.call(ref.address, 'TransferKeys', range, TEST_DEADLINE_MS)
    expect(keys[0]?.ttlSeconds).toBeGreaterThan(3600 - TEST_DEADLINE_MS / 1000)
  })

  test('addresses a replica by padded id, unpadded id or key name', async () => {
    const [{ ref }] = await ours(1)
    const id = torusHash('key489')
    expect(hexOf(id)).toBe('1ecb4c7ad2834d57df415a665c290a8e8d89c1')
    const found = async (key: string): Promise<boolean> =>
      (await client.call(ref.address, 'GetReplica', { key }, TEST_DEADLINE_MS)).found
    await client.call(ref.address, 'SetReplica', { key: hexOf(id), value: Buffer.from('v') }, TEST_DEADLINE_MS)
    expect([await found(id), await found(hexOf(id))]).toEqual([true, true])
    await client.call(ref.address, 'DeleteReplica', { key: 'key489' }, TEST_DEADLINE_MS)
    expect(await found(id)).toBe(false)
  })

  test('DeleteTransferredKeys counts the unchanged transferred keys, and deletes none', async () => {
    const [{ ref }] = await ours(1)
    for (const key of ['a', 'b'])
      await client.call(ref.address, 'Set', { key, value: Buffer.from(key) }, TEST_DEADLINE_MS)
    const range = { startId: idToBytes(ref.id), endId: idToBytes(ref.id) }
    const gone = async (): Promise<number> =>
      (await client.call(ref.address, 'DeleteTransferredKeys', range, TEST_DEADLINE_MS)).count
    expect(await gone()).toBe(0)
    await client.call(ref.address, 'TransferKeys', range, TEST_DEADLINE_MS)
    await client.call(ref.address, 'Set', { key: 'b', value: Buffer.from('newer') }, TEST_DEADLINE_MS)
    expect(await gone()).toBe(1)
    expect([await torusGet(ref.address, 'a'), await torusGet(ref.address, 'b')]).toEqual(['a', 'newer'])
  })

  test.each([
    ['Get', { key: '' }, 'key cannot be empty'],
    ['Set', { key: 'k', ttlSeconds: -1 }, 'time to live is negative: -1'],
    ['FindSuccessor', { id: Buffer.alloc(21, 1) }, 'id does not fit in 160 bits: 21 bytes'],
    ['SetReplica', { key: 'no id' }, 'key is not a hex id: "no id"'],
    ['Notify', {}, 'node is missing'],
    ['Notify', { node: { host: 'unix:/x', port: 1 } }, 'node has no host name: "unix:/x"'],
    ['Notify', { node: { host: '127.0.0.1', port: 0 } }, 'node has no port: 0'],
    ['NotifyNodeLeaving', {}, 'leaving_node is missing']
  ] as const)('%s refuses %j', async (method, request, message) => {
    const [{ ref }] = await ours(1)
    await expect(client.call(ref.address, method, request as never, TEST_DEADLINE_MS)).rejects.toThrow(message)
  })

  test('dials only allowed host names', async () => {
    const [{ ref }] = await ours(1)
    const peer = await torus()
    const node = { ...nodeToWire(peer.self), host: 'localhost' }
    await expect(client.call(ref.address, 'Notify', { node }, TEST_DEADLINE_MS)).rejects.toThrow(
      'address is outside the networks of this ring: localhost:'
    )
  })

  test('ignores a peer that does not answer as the node that it claims to be', async () => {
    const [{ ref, running }] = await ours(1)
    const peer = await torus()
    const liar = { node: { ...nodeToWire(peer.self), id: Buffer.alloc(20, 7) } }
    await expect(client.call(ref.address, 'Notify', liar, TEST_DEADLINE_MS)).rejects.toThrow('another node runs at')
    const impostor = { node: nodeToWire({ id: 'f'.repeat(40), address: '127.0.0.1:1' }) }
    await expect(client.call(ref.address, 'Notify', impostor, TEST_DEADLINE_MS)).rejects.toThrow(
      'no node answers at: 127.0.0.1:1'
    )
    expect(running.node.beliefs().predecessor).toBe(ref.id)
  })

  test('ignores forged leave notifications about a live lab node', async () => {
    const nodes = await ours(2)
    const [first, second] = nodes as [Node, Node]
    await closed(nodes, [])
    await client.call(first.ref.address, 'NotifyNodeLeaving', { leavingNode: nodeToWire(second.ref) }, TEST_DEADLINE_MS)
    await client.call(
      first.ref.address,
      'NotifyPredecessorLeaving',
      { newSuccessor: nodeToWire(first.ref) },
      TEST_DEADLINE_MS
    )
    await client.call(
      first.ref.address,
      'NotifySuccessorLeaving',
      { newPredecessor: nodeToWire(first.ref) },
      TEST_DEADLINE_MS
    )
    expect(first.running.node.beliefs().successors).toContain(second.ref.id)
    await closed(nodes, [])
  })

  test('requires the token if there is one', async () => {
    const { ref } = await node([], { torusToken: 'secret' })
    await expect(client.call(ref.address, 'Ping', {}, TEST_DEADLINE_MS)).rejects.toThrow('missing auth token')
    const wrong = new TorusClient('wrong')
    await expect(wrong.call(ref.address, 'Ping', {}, TEST_DEADLINE_MS)).rejects.toThrow('invalid auth token')
    const right = new TorusClient('secret')
    expect((await right.call(ref.address, 'Ping', {}, TEST_DEADLINE_MS)).message).toBe('pong')
    wrong.close()
    right.close()
  })
})

describe('a node of Torus on our ring', () => {
  test('receives a range larger than one message, and its keys are read and written through lab nodes', async () => {
    const nodes = await ours(3)
    const [first] = nodes
    const peer = await torus()
    const large = new Uint8Array(1024 * 1024).fill(7)
    const keys = Array.from({ length: 60 }, (_, i) => `key${i}`)
    for (const key of keys) await first.running.node.put(key, bytes(key), 0)
    // Beforehand, its future predecessor is known from the ids.
    const ids = nodes.map(({ ref }) => ref.id).sort()
    const before = ids.filter((id) => id < peer.self.id).at(-1) ?? (ids.at(-1) as Id)
    const heavy = keysIn(before, peer.self.id, 6)
    for (const key of heavy) await first.running.node.put(key, large, 0)
    await peer.join(first.ref.address)
    await closed(nodes, [peer])
    const mine = [...new Set([...keys, ...heavy])].filter((key) => inArc(before, torusHash(key), peer.self.id))
    await expect.poll(() => mine.filter((key) => !peer.keys.has(torusHash(key))), WAIT).toEqual([])
    for (const one of nodes) {
      for (const key of keys) if (!heavy.includes(key)) expect(await get(one, key)).toBe(key)
    }
    for (const key of keys) if (!heavy.includes(key)) expect(await torusGet(peer.self.address, key)).toBe(key)
    const [key] = heavy as [string]
    await first.running.node.put(key, bytes('through us'), 0)
    expect(peer.keys.get(torusHash(key))?.toString()).toBe('through us')
    expect(await torusGet(nodes.at(-1)?.ref.address as string, key)).toBe('through us')
    await first.running.node.delete(key)
    expect([peer.keys.has(torusHash(key)), await get(first, key)]).toEqual([false, undefined])
  })

  test('has its replicas updated up to its last successor when a lab node writes one of its keys', async () => {
    const nodes = await ours(5)
    const peer = await torus()
    await peer.join(nodes[0].ref.address)
    await closed(nodes, [peer])
    await expect.poll(() => peer.successors.length, WAIT).toBe(5)
    const [key] = keysIn(peer.predecessor?.id as Id, peer.self.id, 1) as [string]
    const last = (peer.successors.at(-1) as NodeRef).address
    const copy = { key: hexOf(torusHash(key)) }
    await expect.poll(() => nodes[0].running.node.put(key, bytes('old'), 0), WAIT).toMatchObject({ owner: peer.self })
    await client.call(last, 'SetReplica', { ...copy, value: Buffer.from('old') }, TEST_DEADLINE_MS)
    await nodes[0].running.node.put(key, bytes('new'), 0)
    expect((await client.call(last, 'GetReplica', copy, TEST_DEADLINE_MS)).value.toString()).toBe('new')
  })

  test('has a key deleted when the TTL that a lab node set expires', async () => {
    const nodes = await ours(1)
    const [first] = nodes
    const peer = await torus()
    await peer.join(first.ref.address)
    await closed(nodes, [peer])
    const [key] = keysIn(first.ref.id, peer.self.id, 1) as [string]
    await expect
      .poll(async () => {
        await first.running.node.put(key, bytes('brief'), 1500)
        return peer.keys.has(torusHash(key))
      }, WAIT)
      .toBe(true)
    await expect.poll(() => peer.keys.has(torusHash(key)), WAIT).toBe(false)
    expect(await get(first, key)).toBeUndefined()
  })

  test('can crash, and the lab nodes repair the ring and keep serving', async () => {
    const nodes = await ours(3)
    const peer = await torus()
    await peer.join(nodes[0].ref.address)
    await closed(nodes, [peer])
    peer.crash()
    await closed(nodes, [])
    await nodes[0].running.node.put('after', bytes('v'), 0)
    for (const one of nodes) expect(await get(one, 'after')).toBe('v')
  })
})

describe('our nodes on a ring of Torus', () => {
  /** Two nodes of Torus with `count` keys. */
  async function torusRing(count: number): Promise<{ peers: [TestPeer, TestPeer]; keys: string[] }> {
    const peers: [TestPeer, TestPeer] = [await torus(), await torus()]
    await peers[1].join(peers[0].self.address)
    await closed([], peers)
    const keys = Array.from({ length: count }, (_, i) => `key${i}`)
    for (const key of keys) {
      await client.call(peers[0].self.address, 'Set', { key, value: Buffer.from(key) }, TEST_DEADLINE_MS)
    }
    return { peers, keys }
  }

  test('take over their range, serve it, and hand it back when they leave', async () => {
    const { peers, keys } = await torusRing(60)
    // With random ids, both nodes could own no key.
    const first = await node([peers[0].self], { id: addToId(SPACE_160, torusHash('key0'), 1000n) })
    await closed([first], peers)
    const second = await node([first.ref, peers[1].self])
    const nodes = [first, second]
    await closed(nodes, peers)
    const own = (one: Node): string[] => {
      const { servedFrom } = one.running.node.beliefs()
      return keys.filter((key) => servedFrom !== null && inArc(servedFrom, torusHash(key), one.ref.id))
    }
    await expect.poll(() => own(first).length + own(second).length, WAIT).toBeGreaterThan(0)
    for (const key of keys) {
      for (const one of nodes) expect(await get(one, key), key).toBe(key)
      for (const { self } of peers) expect(await torusGet(self.address, key), key).toBe(key)
    }
    const [mine = ''] = own(first).length > 0 ? own(first) : own(second)
    await client.call(peers[1].self.address, 'Set', { key: mine, value: Buffer.from('newer') }, TEST_DEADLINE_MS)
    expect(await get(second, mine)).toBe('newer')
    await client.call(peers[0].self.address, 'Delete', { key: mine }, TEST_DEADLINE_MS)
    for (const { self } of peers) expect(await torusGet(self.address, mine)).toBeNull()

    for (const one of [second, first]) {
      const outcome = await one.running.node.leave(TEST_DEADLINE_MS)
      expect(outcome).toEqual(expect.objectContaining({ complete: true, stays: false }))
      await one.running.close(50)
    }
    await closed([], peers)
    for (const key of keys) {
      for (const { self } of peers) expect(await torusGet(self.address, key)).toBe(key === mine ? null : key)
    }
  })

  test.each([
    ['the copies that they serve for a dead node', 'SetReplica', 10],
    ['more keys without names than one message holds', 'BulkStore', 1024 * 1024]
  ])('hand over %s when they leave', async (_, how, size) => {
    const { peers } = await torusRing(0)
    const one = await node([peers[0].self])
    await closed([one], peers)
    const ids = keysIn(one.running.node.beliefs().predecessor, one.ref.id, 6).map(torusHash)
    const value = Buffer.alloc(size, 7)
    for (const key of ids.map(hexOf)) {
      if (how === 'SetReplica') await client.call(one.ref.address, how, { key, value }, TEST_DEADLINE_MS)
      else await client.call(one.ref.address, 'BulkStore', { items: { [key]: value } }, TEST_DEADLINE_MS)
    }
    expect(await one.running.node.leave(TEST_DEADLINE_MS)).toMatchObject({ complete: true })
    expect(ids.filter((id) => !peers.some(({ keys }) => keys.has(id)))).toEqual([])
  })

  test('hand off unnamed values to each other, and do not leave while the successor refuses them', async () => {
    const [leaver, successor] = (await ours(2)) as [Node, Node]
    await closed([leaver, successor], [])
    const [key] = keysIn(successor.ref.id, leaver.ref.id, 1) as [string]
    const items = { [hexOf(torusHash(key))]: Buffer.from('v') }
    await client.call(leaver.ref.address, 'BulkStore', { items }, TEST_DEADLINE_MS)
    const full = vi.spyOn(UnnamedValueStore.prototype, 'put').mockImplementation(() => {
      throw new Error('no room')
    })
    cleanups.push(() => full.mockRestore())
    expect(await leaver.running.node.leave(300)).toMatchObject({ stays: true })
    full.mockRestore()
    expect(await leaver.running.node.leave(TEST_DEADLINE_MS)).toMatchObject({ stays: false })
    await leaver.running.close(50)
    expect(await get(successor, key)).toBe('v')
  })

  test.each(['an import', 'a replica'])(
    'do not pass on a stale value from %s in place of their record',
    async (how) => {
      const lab = await node([])
      const order = clockwiseFrom(lab.ref.id)
      const peers = [await torus(), await torus()].sort((a, b) => order(a.self.id, b.self.id))
      const [successor, joiner] = peers as [TestPeer, TestPeer]
      const [key] = keysIn(successor.self.id, joiner.self.id, 1) as [string]
      await lab.running.node.put(key, bytes('new'), 0)
      // Torus keeps its copy of an imported range if the importing node crashes before it has deleted the copy.
      const value = Buffer.from('stale')
      if (how === 'an import') successor.keys.set(torusHash(key), value)
      else await client.call(lab.ref.address, 'SetReplica', { key: hexOf(torusHash(key)), value }, TEST_DEADLINE_MS)
      await successor.join(lab.ref.address)
      await settled([lab], [successor])
      await expect.poll(() => successor.calls, WAIT).toContain('TransferKeys')
      await joiner.join(lab.ref.address)
      await settled([lab], peers)
      expect(await get(lab, key)).toBe('new')
    }
  )

  test('store the keys that a leaving Torus node hands off', async () => {
    const { peers, keys } = await torusRing(60)
    const nodes = [await node([peers[0].self])]
    nodes.push(await node([nodes[0]?.ref as NodeRef]))
    await closed(nodes, peers)
    await peers[0].leave()
    await closed(nodes, [peers[1]])
    for (const key of keys) for (const one of nodes) await expect.poll(() => get(one, key), WAIT).toBe(key)
    await peers[1].leave()
    await closed(nodes, [])
    for (const key of keys) for (const one of nodes) await expect.poll(() => get(one, key), WAIT).toBe(key)
  })
})
