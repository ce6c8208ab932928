/**
 * Whatever fails or replaces the ring, its data on disk survives: 300 keys in the folders of four nodes, with one
 * replica and with three.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { startRing } from '../../api/start-ring'
import { startLessonRing } from '../../../shared/lessons/run'
import { expectAll, expectSaved, idsIn, SavedRings, missingIn } from './data-folder-testing'
import type { Lab } from '../lab'
import { shippedLessons } from '../lessons/shipped'
import { FailingHost, ok, refusal, send } from './testing'

const rings = new SavedRings(startRing)
/** A snapshot of another ring, with two nodes and 20 keys. */
let otherRing = ''

/** Takes a node down, so that its keys are only on disk. Returns a function that brings it back. */
async function withOneDown(lab: Lab): Promise<() => Promise<void>> {
  const node = [...lab.model.nodes.values()].reduce((most, one) => (one.keys > most.keys ? one : most)).id
  expect((await ok(lab, 'node.crash', { node })).node.kept).toBeGreaterThan(0)
  return async () => {
    await ok(lab, 'node.restart', { node })
    await expectAll(lab)
  }
}

beforeAll(async () => {
  for (const replicas of [1, 3]) await rings.make(replicas)
  const lab = rings.lab(join(rings.parent, 'other'), 1)
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 20 })
  otherRing = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  await rings.close()
})
afterEach(async () => {
  FailingHost.next = []
  await rings.close()
})
afterAll(() => rings.end())

describe.each([1, 3])('with copies: %i', (replicas) => {
  test.each(['gone', 'nonsense'])(
    'a folder whose CURRENT file is %s is recovered, and the original is quarantined',
    async (how) => {
      const folder = rings.folder(replicas)
      const [node = ''] = idsIn(folder)
      const place = join(folder, 'nodes', node)
      if (how === 'gone') rmSync(join(place, 'CURRENT'))
      else writeFileSync(join(place, 'CURRENT'), how)
      const lab = rings.lab(folder, replicas)
      const message = await rings.open(lab)
      expect(message).toContain('4 nodes are back with their saved data.')
      expect(message).toContain(`set aside as ${place}.damaged-1; its readable records were recovered.`)
      await expectAll(lab)
      await expectSaved(rings, folder, replicas)
    }
  )

  test('a completely unreadable folder: the node starts empty, and the missing keys are reported', async () => {
    const folder = rings.folder(replicas)
    const [node = ''] = idsIn(folder)
    const place = join(folder, 'nodes', node)
    for (const name of readdirSync(place)) writeFileSync(join(place, name), 'nonsense')
    const lab = rings.lab(folder, replicas)
    expect(await rings.open(lab)).toContain(
      `set aside as ${place}.damaged-1; none of it is readable; the number of keys stored only there is unknown.`
    )
    if (replicas === 3) return expectAll(lab)
    await vi.waitFor(async () => expect((await missingIn(lab)).length).toBeLessThan(300))
  })

  test('records that a disk lost are reported, and are restored from replicas if there are any', async () => {
    const folder = rings.folder(replicas)
    const [node = ''] = idsIn(folder)
    const place = join(folder, 'nodes', node)
    const log = readdirSync(place).find((name) => name.endsWith('.log')) ?? ''
    const bytes = readFileSync(join(place, log))
    const middle = Math.floor(bytes.length / 2)
    writeFileSync(join(place, log), bytes.fill(0x55, middle, middle + 100))
    const lab = rings.lab(folder, replicas)
    const message = await rings.open(lab)
    expect(message).toContain(`Node ${node.slice(0, 4)}: records missing on disk: `)
    if (replicas === 1) {
      const missing = Number(/missing on disk: (\d+) of/.exec(message)?.[1])
      return vi.waitFor(async () => expect(await missingIn(lab)).toHaveLength(missing))
    }
    await expectAll(lab)
    await vi.waitFor(() => expect(lab.model.state().copies).toMatchObject({ wanted: 3, short: 0 }))
    await expectSaved(rings, folder, replicas)
  })

  test('a node whose folder another program has locked is skipped, and can restart once the lock is released', async () => {
    const folder = rings.folder(replicas)
    const [, node = ''] = idsIn(folder)
    const program = new ClassicLevel(join(folder, 'nodes', node))
    await program.open()
    const lab = rings.lab(folder, replicas)
    const message = await rings.open(lab)
    expect(message).toContain(`is left out: data folder is in use: ${join(folder, 'nodes', node)}; `)
    const missing = Number(/ (\d+) keys are stored only there, and out of reach\./.exec(message)?.[1])
    // Those of the others are read once their ranges are served again.
    if (replicas === 1) await vi.waitFor(async () => expect(await missingIn(lab)).toHaveLength(missing))
    else {
      expect(message).toContain('the other nodes have all its keys.')
      await expectAll(lab)
    }
    expect(lab.model.nodes.get(node)).toMatchObject({
      state: 'failed',
      kept: replicas === 1 ? missing : expect.any(Number)
    })
    expect(await refusal(lab, 'node.restart', { node })).toMatchObject({ code: 'conflict' })
    await program.close()
    await ok(lab, 'node.restart', { node })
    await expectAll(lab)
    await expectSaved(rings, folder, replicas)
  })

  test('a start that fails for all nodes, or is interrupted by closing the lab, leaves the saved ring intact', async () => {
    const folder = rings.folder(replicas)
    const others = idsIn(folder).map((node) => new ClassicLevel(join(folder, 'nodes', node)))
    await Promise.all(others.map((other) => other.open()))
    const lab = rings.lab(folder, replicas)
    expect(await rings.open(lab)).toContain('The ring did not start: data folder is in use')
    expect(lab.model.nodes.size).toBe(0)
    await Promise.all(others.map((other) => other.close()))
    for (const afterMs of [0, 5, 20, 50, 100]) {
      const cut = rings.lab(folder, replicas)
      const opening = rings.open(cut)
      await new Promise((resolve) => setTimeout(resolve, afterMs))
      await cut.close()
      await opening
    }
    await expectSaved(rings, folder, replicas)
  })

  test('added nodes that fail to start do not affect the others', async () => {
    const folder = rings.folder(replicas)
    const lab = rings.lab(folder, replicas)
    await rings.open(lab)
    const [taken = ''] = idsIn(folder)
    await refusal(lab, 'lab.start', { count: 3, ids: ['1'.repeat(40), taken] })
    const { port } = lab.model.nodes.get(taken) ?? {}
    await refusal(lab, 'node.add', { id: '2'.repeat(40), port })
    await expectAll(lab)
    await expectSaved(rings, folder, replicas)
  })

  test('a lesson leaves the saved ring intact, whether it is closed or cut short', async () => {
    const folder = rings.folder(replicas)
    const lab = rings.lab(folder, replicas)
    await rings.open(lab)
    const bringUp = await withOneDown(lab)
    const [lesson] = shippedLessons()
    const io = {
      call: send.bind(null, lab) as never,
      sleep: (ms: number) => new Promise<void>((r) => setTimeout(r, ms))
    }
    await startLessonRing(io, lesson!)
    expect(lab.model.state().aside).toMatchObject({ nodes: 3, down: expect.any(Number) })
    await ok(lab, 'node.add', {})
    expect(idsIn(folder)).toHaveLength(4)
    expect(await ok(lab, 'lab.reopen', {})).toMatchObject({ nodes: { length: 3 }, down: 1 })
    expect(lab.model.state().aside).toBeUndefined()
    expect([...lab.model.nodes.keys()].sort()).toEqual(idsIn(folder))
    await bringUp()
    await startLessonRing(io, lesson!)
    await expectSaved(rings, folder, replicas)
  })

  test('a scenario leaves the saved ring intact, and that ring comes back', async () => {
    const folder = rings.folder(replicas)
    const lab = rings.lab(folder, replicas)
    await rings.open(lab)
    const play = async (steps: object[]) => {
      await ok(lab, 'scenario.run', { text: JSON.stringify({ name: 'mine', nodes: 3, steps }), confirm: true })
      await vi.waitFor(() => expect(lab.model.scenario?.state).not.toBe('running'))
      return lab.model.scenario?.state
    }
    const [down = ''] = idsIn(folder)
    const { kept } = (await ok(lab, 'node.crash', { node: down })).node
    expect(await play([{ crash: 'n0' }, { expect: { live: 2 } }])).toBe('passed')
    expect(await play([{ expect: { live: 7, withinMs: 100 } }])).toBe('failed')
    expect(lab.model.state().aside).toMatchObject({ nodes: 3, down: kept })
    await ok(lab, 'lab.reopen', {})
    expect(lab.model.nodes.get(down)).toMatchObject({ state: 'crashed', kept })
    await ok(lab, 'node.restart', { node: down })
    await expectAll(lab)
    await play([{ crash: 'n0' }])
    await expectSaved(rings, folder, replicas)
  })
})

test('with several threads, the saved ring survives a locked folder, a temporary ring and a failed restore', async () => {
  const folder = rings.folder(1)
  const [node = ''] = idsIn(folder)
  const program = new ClassicLevel(join(folder, 'nodes', node))
  await program.open()
  const lab = rings.lab(folder, 1, { threads: 2 })
  expect(await rings.open(lab)).toContain('is left out: data folder is in use')
  await program.close()
  await ok(lab, 'node.restart', { node })
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 10 })
  await ok(lab, 'lab.reopen', {})
  await expectAll(lab)
  FailingHost.next = ['bulk']
  await refusal(lab, 'snapshot.restore', { text: otherRing, confirm: true })
  await expectAll(lab)
  await expectSaved(rings, folder, 1)
})

test.each(['reset', 'replace begin', 'start', 'bulk', 'replace end'])(
  'a restore that fails at %s rolls back to the previous ring',
  async (step) => {
    const folder = rings.folder(1)
    const lab = rings.lab(folder, 1)
    await rings.open(lab)
    const bringUp = await withOneDown(lab)
    FailingHost.next = [step]
    expect((await refusal(lab, 'snapshot.restore', { text: otherRing, confirm: true })).message).toMatch(
      /failed on purpose.*; the previous ring is back: 3 nodes, \d+ keys$/
    )
    expect([...lab.model.nodes.keys()].sort()).toEqual(idsIn(folder))
    await bringUp()
    await expectSaved(rings, folder, 1)
  }
)

test('a restore is refused if an earlier one left nodes.before behind, and the saved ring stays intact', async () => {
  const folder = rings.folder(1)
  mkdirSync(join(folder, 'nodes.before', 'a1'), { recursive: true })
  const lab = rings.lab(folder, 1)
  await rings.open(lab)
  const bringUp = await withOneDown(lab)
  expect((await refusal(lab, 'snapshot.restore', { text: otherRing, confirm: true })).message).toContain(
    `folder is in the way: ${join(folder, 'nodes.before')}; the previous ring is back: 3 nodes`
  )
  await bringUp()
  await expectSaved(rings, folder, 1)
})

test('a restore interrupted by closing the lab leaves either the old or the new ring intact', async () => {
  for (const afterMs of [5, 50, 150, 400]) {
    const folder = rings.folder(1)
    const lab = rings.lab(folder, 1)
    await rings.open(lab)
    const restoring = send(lab, 'snapshot.restore', { text: otherRing, confirm: true })
    await new Promise((resolve) => setTimeout(resolve, afterMs))
    await lab.close()
    const { ok: isRestored } = await restoring
    if (!isRestored) {
      await expectSaved(rings, folder, 1)
      continue
    }
    const next = rings.lab(folder, 1)
    expect(await rings.open(next)).toBe('2 nodes are back with their saved data.')
    await vi.waitFor(() => expect(next.model.keys).toBe(20))
  }
})

test('a restored ring replaces the old one, and other files in the folder stay', async () => {
  const folder = rings.folder(1)
  const before = idsIn(folder)
  cpSync(join(folder, 'nodes', before[0]!), join(folder, 'nodes', `${before[0]}.damaged-1`), { recursive: true })
  const lab = rings.lab(folder, 1)
  await rings.open(lab)
  const { nodes } = await ok(lab, 'snapshot.restore', { text: otherRing, confirm: true })
  expect(readdirSync(join(folder, 'nodes')).sort()).toEqual([...nodes, `${before[0]}.damaged-1`].sort())
  expect(existsSync(join(folder, 'nodes.before'))).toBe(false)
  await lab.close()
  const next = rings.lab(folder, 1)
  expect(await rings.open(next)).toBe('2 nodes are back with their saved data.')
  await vi.waitFor(() => expect(next.model.keys).toBe(20))
})

test('a restore moves aside, instead of deleting, the folders of a ring that the lab never opened', async () => {
  const folder = rings.folder(1)
  const unseen = idsIn(folder).map((id) => `${id}.forgotten-1`)
  await ok(rings.lab(folder, 1), 'snapshot.restore', { text: otherRing, confirm: true })
  expect(readdirSync(join(folder, 'nodes'))).toEqual(expect.arrayContaining(unseen))
})

test('the remaining steps of a scenario do not run on the ring that replaced its own', async () => {
  const lab = rings.lab(rings.folder(1), 1)
  await rings.open(lab)
  // The wait ends when another ring comes.
  const steps = [{ after: 600_000, delete: ['user:0001'] }]
  await ok(lab, 'scenario.run', { text: JSON.stringify({ name: 'mine', nodes: 3, steps }), confirm: true })
  await vi.waitFor(() => expect(lab.model.state()).toMatchObject({ aside: { nodes: 4 }, health: { live: 3 } }))
  // The lab is busy with the scenario's ring for a moment longer.
  await vi.waitFor(() => ok(lab, 'snapshot.restore', { text: otherRing, confirm: true }))
  await vi.waitFor(() => expect(lab.model.scenario?.state).toBe('failed'))
  expect(lab.model.scenario?.failures.join()).toContain("the scenario's ring was replaced")
  expect(lab.model.keys).toBe(20)
})

test('forgetting a node deletes its keys only with confirmation', async () => {
  const folder = rings.folder(1)
  const lab = rings.lab(folder, 1)
  await rings.open(lab)
  const [one = '', other = ''] = idsIn(folder)
  for (const node of [one, other]) {
    await ok(lab, 'node.crash', { node })
    expect(lab.model.nodes.get(node)?.kept).toBeGreaterThan(0)
  }
  await ok(lab, 'node.forget', { node: one })
  await ok(lab, 'node.forget', { node: other, confirm: true })
  expect(readdirSync(join(folder, 'nodes')).filter((name) => name.startsWith(one))).toEqual([`${one}.forgotten-1`])
  expect(existsSync(join(folder, 'nodes', other))).toBe(false)
  const reported = lab.model.record
    .page(Infinity, 1000)
    .events.flatMap((event) => (event.type === 'error' ? event.text : []))
  expect(reported).toContain(`records of ${one} stay on disk: ${join(folder, 'nodes', one)}.forgotten-1`)
})

test('a reset deletes its ring’s folders, except one that another program has locked', async () => {
  const folder = rings.folder(1)
  const [node = ''] = idsIn(folder)
  const program = new ClassicLevel(join(folder, 'nodes', node))
  await program.open()
  const lab = rings.lab(folder, 1)
  await rings.open(lab)
  await ok(lab, 'lab.reset', { confirm: true })
  await program.close()
  expect(readdirSync(join(folder, 'nodes'))).toEqual([node])
  expect(await ok(lab, 'lab.reopen', {})).toEqual({ nodes: [], down: 0 })
})
