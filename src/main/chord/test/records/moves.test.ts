/** Range hand-offs with retries and orphans in flight, and hostile requests. */
import { describe, expect, test } from 'vitest'
import { idSpace } from '../../../../shared/ring/ids'
import { MemoryRing } from '../memory-ring'
import { ChordError } from '../../errors'
import type { Method, RequestOf } from '../../messages'
import type { Incarnation } from '../../incarnation'
import type { ChordNode } from '../../node'
import { recordWith } from '../testing'
import { after, bytes, covers, fill, inOrder, missing, ownerOf, servesNothingTwice, text, until } from '../ring-keys'

describe('a retry', () => {
  test('across a hand-off is not applied again over a later write', async () => {
    const ring = new MemoryRing()
    await ring.start(4)
    const key = 'k'
    const owner = ownerOf(ring, key)
    const id = ring.hash(key)
    const first: RequestOf<'write'> = {
      keyId: id,
      key,
      value: bytes('A'),
      expiresAtMs: 0,
      deleted: false,
      operation: 'op-a',
      ageMs: 0,
      consistency: 'quorum'
    }
    await ring.finish(Promise.resolve(owner.handle('write', first, 5000)))
    // The range moves to a node right at the key's id.
    const joiner = ring.make('at-the-key', id)
    await ring.finish(joiner.join([owner.self]))
    await ring.settle()
    await ring.finish(owner.put(key, bytes('B'), 0))
    const retry = await ring.finish(
      Promise.resolve(joiner.handle('write', { ...first, ageMs: 2000, consistency: 'quorum' }, 5000))
    )
    expect(retry).toMatchObject({ kind: 'written' })
    expect(text((await ring.finish(owner.get(key))).record?.value)).toBe('B')
  })

  test('is also recognised by the successor of a node that left', async () => {
    const ring = new MemoryRing()
    await ring.start(4)
    const key = 'k'
    const owner = ownerOf(ring, key)
    const write = { keyId: ring.hash(key), key, value: bytes('A'), expiresAtMs: 0, deleted: false }
    await ring.finish(
      Promise.resolve(owner.handle('write', { ...write, operation: 'op-a', ageMs: 0, consistency: 'quorum' }, 5000))
    )
    await ring.finish(
      Promise.resolve(
        owner.handle('write', { ...write, value: bytes('B'), operation: 'op-b', ageMs: 0, consistency: 'quorum' }, 5000)
      )
    )
    const taker = after(ring, owner)
    await ring.leave(owner)
    await ring.settle()
    await ring.finish(
      Promise.resolve(taker.handle('write', { ...write, operation: 'op-a', ageMs: 2000, consistency: 'quorum' }, 5000))
    )
    expect(text((await ring.finish(taker.get(key))).record?.value)).toBe('B')
  })
})

describe('requests from an unknown caller', () => {
  const incarnation = (node: ChordNode): Incarnation => ({ id: node.self.id, life: node.life })
  const call = <M extends Method>(
    ring: MemoryRing,
    node: ChordNode,
    method: M,
    request: RequestOf<M>
  ): Promise<unknown> =>
    ring.finish(
      (async () => node.handle(method, request, 5000))().catch((cause: unknown) => ChordError.from(cause).code)
    )

  test('are refused if a version, expiry time or key is out of bounds', async () => {
    const ring = new MemoryRing()
    await ring.start(3)
    const owner = ownerOf(ring, 'k')
    const base = {
      keyId: ring.hash('k'),
      key: 'k',
      value: bytes('x'),
      expiresAtMs: 0,
      deleted: false,
      operation: '',
      existed: false,
      forkedAtMs: 0
    }
    const far = { ...base, version: { wallMs: 2 ** 53 - 1, counter: 2 ** 53 - 1, writer: owner.self.id } }
    const from = incarnation(inOrder(ring)[0] as ChordNode)
    expect(await call(ring, owner, 'bringHome', { from, records: [far], range: null })).toBe('invalid')
    expect(
      await call(ring, owner, 'write', { ...base, expiresAtMs: 2 ** 53 - 1, ageMs: 0, consistency: 'quorum' })
    ).toBe('invalid')
    expect(
      await call(ring, owner, 'put', { key: 'k', value: bytes('x'), ttlMs: 2 ** 53 - 1, consistency: 'quorum' })
    ).toBe('invalid')
    expect(
      await call(ring, owner, 'put', { key: 'é'.repeat(513), value: bytes('x'), ttlMs: 0, consistency: 'quorum' })
    ).toBe('invalid')
    expect(await call(ring, owner, 'put', { key: '\ud800', value: bytes('x'), ttlMs: 0, consistency: 'quorum' })).toBe(
      'invalid'
    )
    await ring.finish(owner.put('k', bytes('v'), 0))
    expect(text((await ring.finish(owner.get('k'))).record?.value)).toBe('v')
  })
})

describe('ranges', () => {
  test('taken over from a leaving node while another node joins are served by one node at a time', async () => {
    const ring = new MemoryRing()
    await ring.start(6)
    const keys = await fill(ring, 300)
    const leaver = inOrder(ring)[2] as ChordNode
    const leave = leaver.leave(10_000)
    const joiner = ring.make(
      'joiner',
      after(ring, leaver).self.id.replace(/.$/, (digit) => (digit === '0' ? '1' : '0'))
    )
    void joiner.join([after(ring, leaver, 2).self])
    let single = true
    let left = false
    void leave.then(() => {
      left = true
    })
    await until(ring, () => {
      single &&= servesNothingTwice(ring, keys)
      return left
    })
    expect(single).toBe(true)
    ring.crash(leaver)
    await ring.settle()
    expect(await missing(ring, keys)).toEqual([])
  })

  test('ten thousand orphans are handed off promptly, as ranges', async () => {
    const ring = new MemoryRing()
    await ring.start(4)
    const [holder] = inOrder(ring) as [ChordNode]
    const store = ring.stores.get(holder.self.id)
    for (let i = 0; i < 10_000; i++) {
      const key = `stray-${i}`
      const version = { wallMs: ring.clock.wall() - 1000, counter: i, writer: holder.self.id }
      store?.set(recordWith({ keyId: ring.hash(key), key, value: bytes('v'), version }))
    }
    await until(ring, () => [...ring.nodes.values()].every((node) => orphans(ring, node) === 0), 10_000)
    expect([...ring.stores.values()].reduce((sum, one) => sum + one.size, 0)).toBe(10_000)
  })
})

function orphans(ring: MemoryRing, node: ChordNode): number {
  const store = ring.stores.get(node.self.id)
  return [...(store?.range('', '') ?? [])].filter((record) => !covers(node, record.keyId)).length
}

describe('small circles', () => {
  test('store keys that share an id separately, and delete only the named key', async () => {
    const ring = new MemoryRing({ space: idSpace(3), successors: 2 })
    await ring.startAll(['1', '4', '6'].map((id) => ring.make(`n${id}`, id)))
    const keys = await fill(ring, 60)
    expect(await missing(ring, keys)).toEqual([])
    const [node] = inOrder(ring) as [ChordNode]
    expect(await ring.finish(node.delete('never stored'))).toMatchObject({ existed: false })
    expect(await ring.finish(node.delete('key-1'))).toMatchObject({ existed: true })
    expect(await missing(ring, keys)).toEqual(['key-1'])
  })
})
