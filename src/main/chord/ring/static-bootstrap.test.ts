import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { clockwiseFrom, type Id, idSpace, inArc, toId } from '../../../shared/ring/ids'
import { MemoryRing } from '../test/memory-ring'
import type { ChordNode } from '../node'
import { foldFingers, sameFingers } from '../routing/fingers'
import { StaticBootstrap } from './static-bootstrap'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

/** `count` initial members with their pointers installed, before their first round. */
function initialMembers(ring: MemoryRing, count: number): ChordNode[] {
  const nodes = Array.from({ length: count }, (_, i) => ring.make(`node-${i}`))
  const { space, successors, replicas } = ring
  const bootstrap = new StaticBootstrap(
    nodes.map(({ self, life }) => ({ ...self, life })),
    { space, successors, replicas }
  )
  for (const node of nodes) node.placeAsInitialMember(bootstrap.pointersOf(node.self.id))
  return nodes
}

const verifyAll = (ring: MemoryRing, nodes: readonly ChordNode[]): Promise<unknown> =>
  ring.finish(Promise.all(nodes.map((node) => node.finishBootstrap())))

describe('the state of an initial member', () => {
  const space = idSpace(6)
  const ids = fc.uniqueArray(fc.integer({ min: 0, max: 63 }), { minLength: 2, maxLength: 20 })

  test('has the neighbours, fingers and views that a scan of all initial members gives', async () => {
    await fc.assert(
      fc.property(ids, fc.integer({ min: 1, max: 4 }), (positions, replicas) => {
        const all = positions.map((place) => toId(space, BigInt(place)))
        const members = all.map((id) => ({ id, life: `incarnation of ${id}`, address: `host:${id}` }))
        const bootstrap = new StaticBootstrap(members, { space, successors: 3, replicas })
        for (const id of all) {
          const others = [...all].sort(clockwiseFrom(id)).slice(1)
          const { predecessor, successors, others: fingers, servedFrom, views = [] } = bootstrap.pointersOf(id)
          expect([predecessor.id, servedFrom]).toEqual([others.at(-1), others.at(-1)])
          expect(successors.map((one) => one.id)).toEqual(others.slice(0, 3))
          const known = [...fingers, ...successors].map((one) => one.id)
          expect(sameFingers(foldFingers(space, id, known), foldFingers(space, id, others))).toBe(true)
          const holdersOf = (end: Id): Id[] => [...all].sort(clockwiseFrom(end)).slice(0, replicas)
          expect(views.every((view) => view.members.map((one) => one.id).join() === holdersOf(view.end).join())).toBe(
            true
          )
          const own = views.filter(({ members: holders }) => holders.some((one) => one.id === id)).map(({ end }) => end)
          const wanted = all.filter((end) => holdersOf(end).includes(id))
          expect(own.sort()).toEqual(wanted.sort())
          for (const [i, view] of views.entries())
            expect(views.slice(i + 1).every((other) => !inArc(view.start, other.end, view.end))).toBe(true)
        }
      })
    )
  })
})

describe('a statically bootstrapped ring', () => {
  test.each([1, 3])('is ideal once each node has queried its successor: %i copies', async (replicas) => {
    const ring = new MemoryRing({ replicas })
    const nodes = initialMembers(ring, 70)
    expect(nodes.every(({ state }) => state === 'starting')).toBe(true)
    await verifyAll(ring, nodes)
    expect(ring.wrong()).toEqual([])
    // No announcements were needed: each node only queried its successor.
    expect(ring.events.filter(({ type }) => type === 'peer-dead' || type === 'view-changed')).toHaveLength(70)
    await ring.finish((nodes[0] as ChordNode).put('k', bytes('v'), 0))
    expect((await ring.finish((nodes[1] as ChordNode).get('k'))).record?.value).toEqual(bytes('v'))
  })

  test.each([1, 3])('recovers from initial members that stop before their first query: %i copies', async (replicas) => {
    const ring = new MemoryRing({ replicas })
    const nodes = initialMembers(ring, 30)
    const inOrder = [...nodes].sort((a, b) => (a.self.id < b.self.id ? -1 : 1))
    const ended = inOrder.slice(4, 6)
    for (const node of ended) ring.crash(node)
    await verifyAll(
      ring,
      nodes.filter((node) => !ended.includes(node))
    )
    await ring.settle()
    expect(ring.nodes.size).toBe(28)
    const first = inOrder[0] as ChordNode
    for (let i = 0; i < 40; i++) await ring.finish(first.put(`k${i}`, bytes('v'), 0))
  })
})
