/**
 * What the lessons say about rings and runs other than their own. Each test runs the experiment, and derives the answer
 * that the lesson must accept from the result.
 */
import { describe, expect, onTestFinished, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import type { Lesson } from '../../../shared/formats/lesson'
import { startLessonRing } from '../../../shared/lessons/run'
import { isSettled } from '../../../shared/model/settled'
import type { LabSettings, NodeRef } from '../../../shared/model/types'
import type { Consistency } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import * as search from '../../chord/services/kademlia/query'
import { nearestTo } from '../../chord/services/kademlia/xor'
import { kademliaRow } from '../../verify/paper/kademlia'
import { shippedLessons } from '../lessons/shipped'
import type { VirtualLab } from '../virtual-lab'
import { idOf } from './lesson-moment'
import { nodeOf, ok, send, settled, virtualLab, waitFor } from './testing'

const whole = (label: string): Id => label.padEnd(40, '0')
const lessonOf = (id: string): Lesson => shippedLessons().find((one) => one.id === id) as Lesson

function newLab(settings: Partial<LabSettings> = {}): VirtualLab {
  const lab = virtualLab(settings)
  onTestFinished(() => lab.close())
  return lab
}

/** A lab with the ring of a lesson, changed by `ring`. */
async function ringOf(id: string, ring: Partial<Lesson['ring']> = {}): Promise<VirtualLab> {
  const lab = newLab()
  const lesson = lessonOf(id)
  await startLessonRing(
    { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) },
    { ...lesson, ring: { ...lesson.ring, ...ring } }
  )
  return lab
}

/** Whether a write is acknowledged. */
async function put(lab: VirtualLab, key: string, data: string, from: Id, consistency?: Consistency): Promise<boolean> {
  return (await send(lab, 'key.put', { key, value: { encoding: 'utf8', data }, from, consistency })).ok
}

async function get(lab: VirtualLab, key: string, from: Id, consistency?: Consistency): Promise<string | undefined> {
  return (await ok(lab, 'key.get', { key, from, consistency })).value?.data
}

/** The option that a lesson accepts for the multiple-choice question that matches `pattern`. */
function accepted(id: string, pattern: RegExp): string | undefined {
  const { frames, check } = lessonOf(id)
  const steps = frames.flatMap((frame) => (frame.ask?.kind === 'choice' ? [frame.ask] : []))
  const question = [...steps, ...check].find((one) => pattern.test(one.ask))
  return question?.options[question.answer]
}

describe('fingers', () => {
  test('lookups on the lesson’s ring take at most log2 N hops, and about half that on average', async () => {
    const lab = await ringOf('fingers')
    const hops: number[] = []
    for (const { id } of lab.model.live())
      for (let i = 0; i < 16; i++) hops.push((await ok(lab, 'key.lookup', { key: `${id} ${i}`, from: id })).hops)
    expect(Math.max(...hops)).toBeLessThanOrEqual(5)
    expect(hops.reduce((sum, one) => sum + one) / hops.length).toBeCloseTo(2.5, 0)
  })
})

describe('joining', () => {
  test('a stale successor names a node that has handed the key over, but a get still finds the key', async () => {
    const lab = await ringOf('joining')
    const [before, joiner, after] = ['47d0', '7000', '8f22'].map(whole) as [Id, Id, Id]
    // The predecessor cannot stabilize, so it does not learn of the new node.
    await ok(lab, 'fault.set', { faults: [{ kind: 'hold', from: before, to: after, method: 'neighbours' }] })
    await ok(lab, 'node.add', { id: joiner })
    await waitFor(lab, () => expect(nodeOf(lab, joiner).servedFrom).toBe(before))
    expect(nodeOf(lab, before).successors[0]).toBe(after)
    const { value, path } = await ok(lab, 'key.get', { key: 'user:0009', from: before })
    // The paper's protocol ends at the first of these nodes.
    expect(path.map(({ to }) => to)).toEqual([after, joiner])
    expect(value?.data).toBe('value of user:0009')
    expect(accepted('joining', /wrong node/)).toBe('Only in the Chord paper')
  })
})

describe('copies', () => {
  test.each([
    { act: 'hang', count: 1, isServed: true },
    { act: 'hang', count: 2, isServed: false },
    // This is why the question names hangs.
    { act: 'crash', count: 2, isServed: true }
  ] as const)('$count of three holders $act at once: served is $isServed', async ({ act, count, isServed }) => {
    const lab = await ringOf('copies', { copies: 3 })
    await ok(lab, 'node.bulk', { act, nodes: ['2b3c', '47d0'].slice(0, count).map(whole), confirm: true })
    await lab.time.pass(20_000)
    expect(await put(lab, 'user:0001', 'new', whole('a6b4'))).toBe(isServed)
    expect(accepted('copies', /can hang at once/)).toBe('One')
  })
})

describe('partition', () => {
  test('writes on both sides converge afterwards, but a read misses an acknowledged one', async () => {
    const lab = await ringOf('partition', { copies: 3 })
    const [owner, other] = ['2b3c', '5e91'].map(whole) as [Id, Id]
    await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ['0a1f', '2b3c', '47d0'].map(whole) })
    expect(await put(lab, 'user:0001', 'first', owner, 'one')).toBe(true)
    await lab.time.pass(100)
    expect(await put(lab, 'user:0001', 'second', other, 'one')).toBe(true)
    expect(await get(lab, 'user:0001', owner, 'one')).toBe('first')
    await ok(lab, 'fault.clear', {})
    await waitFor(lab, async () => {
      for (const { id } of lab.model.live()) expect(await get(lab, 'user:0001', id, 'one')).toBe('second')
    })
    expect(accepted('partition', /keeps answering reads/)).toMatch(/^Only the right side/)
  })
})

describe('clocks', () => {
  test('an owner that is 90 s behind keeps a key with a TTL of 60 s for 150 s', async () => {
    const lab = await ringOf('clocks')
    const { owner } = await ok(lab, 'key.lookup', { key: 'ticket' })
    const from = lab.model.live().find(({ id }) => id !== owner)!.id
    await ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes: owner!, offsetMs: -90_000 }] })
    await ok(lab, 'key.put', { key: 'ticket', value: { encoding: 'utf8', data: 'valid' }, ttlSeconds: 60, from })
    await lab.time.pass(149_000)
    expect(await get(lab, 'ticket', from)).toBe('valid')
    await lab.time.pass(2000)
    expect(await get(lab, 'ticket', from)).toBeUndefined()
    expect(accepted('clocks', /90 s behind/)).toBe('150 s')
  })

  // docs/learn/clocks.md and docs/run/guarantees.md state this.
  test.each([
    { level: 'one', winner: 'earlier' },
    { level: 'quorum', winner: 'later' }
  ] as const)('without a partition, a fast clock lets the $winner write win at $level', async ({ level, winner }) => {
    const lab = await ringOf('partition', { copies: 3 })
    const [fast, other] = ['2b3c', '47d0'].map(whole) as [Id, Id]
    await ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes: fast, offsetMs: 5000 }] })
    await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
    expect(await put(lab, 'user:0001', 'earlier', fast, level)).toBe(true)
    await lab.time.pass(10)
    expect(await put(lab, 'user:0001', 'later', other, level)).toBe(true)
    await lab.time.pass(1000)
    expect(await get(lab, 'user:0001', other, 'quorum')).toBe(winner)
  })
})

describe('machines', () => {
  /** The keys that remain after each group of machines has crashed at once, and the ring has settled. */
  async function keysAfter(...groups: string[][]): Promise<number> {
    const lab = await ringOf('machines')
    for (const nodes of groups) {
      await ok(lab, 'node.bulk', { act: 'crash', nodes, confirm: true })
      await waitFor(lab, () => expect(isSettled(lab.model.state(), 'all')).toBe(true))
    }
    return lab.model.state().keys
  }

  test('a key is lost only if three machines crash before its copies are recreated', async () => {
    expect(await keysAfter(['m2', 'm3'])).toBe(60)
    expect(await keysAfter(['m2'], ['m3'], ['m4'])).toBe(60)
    expect(await keysAfter(['m2', 'm3', 'm4'])).toBeLessThan(60)
    expect(lessonOf('machines').frames.at(-1)?.after).toMatch(/three crashes before/)
  })
})

describe('kademlia', () => {
  /** The rounds of the lesson's search for the `size` closest nodes, if every node knows all others. */
  function rounds(size: number): number {
    const nodes = lessonOf('kademlia').ring.nodes.map((label) => ({ id: whole(label) }) as NodeRef)
    let query = search.begin({ id: whole('12da') } as NodeRef, nodes, size, nearestTo(idOf('user:0077')))
    while (!search.isOver(query)) {
      for (let next = search.next(query); next !== null; next = search.next(query))
        query = search.withPending(query, next)
      const oldest = query.questions.find(({ answer }) => answer === 'open')!
      query = search.ended(query, oldest.node.id, { answer: 'answered', tookMs: 1 })
    }
    return Math.max(...query.questions.map(({ round }) => round))
  }

  test('larger buckets shorten the route to the closest node, but can add rounds to a search', () => {
    const draw = { seed: 'lesson', hash: idOf, sizes: [4, 20], lookups: 200, nodesPerSize: 2048 }
    const [small = 0, large = 0] = kademliaRow(2048, draw).hops
    expect(large).toBeLessThan(small - 0.5)
    expect(rounds(20)).toBeGreaterThan(rounds(4))
    expect(accepted('kademlia', /route to the closest node/)).toBe('Shorter')
  })
})

describe('invariants', () => {
  test('I2 is checked on the lesson’s ring, and only L0 is violated between the crash and the repair', async () => {
    const lab = await ringOf('invariants')
    const seen = [lab.model.health]
    lab.subscribe(() => void seen.push(lab.model.health))
    await ok(lab, 'node.crash', { node: whole('c3d5') })
    await settled(lab, lessonOf('invariants').ring.nodes.length - 1)
    expect(new Set(seen.map(({ regime }) => regime))).toEqual(new Set(['full']))
    expect(new Set(seen.flatMap(({ broken }) => broken))).toEqual(new Set(['L0']))
  })

  test.each([
    { hung: 1, isViolated: false },
    { hung: 8, isViolated: true }
  ])('“Healing” says nothing about I1: $hung adjacent nodes of 16 hang', async ({ hung, isViolated }) => {
    const lab = newLab()
    await ok(lab, 'lab.start', { count: 16 })
    const ids = (await settled(lab, 16)).nodes.map(({ id }) => id)
    await ok(lab, 'node.bulk', { act: 'hang', nodes: ids.slice(0, hung), confirm: true })
    await waitFor(lab, () => {
      const { sentence, broken } = lab.model.state().health
      expect(sentence).toMatch(/^Healing \d/)
      expect(broken).toContain('L0')
      expect(broken.includes('I1')).toBe(isViolated)
    })
    expect(accepted('invariants', /“Healing/)).toBe('Only that the ring is not ideal')
  })
})
