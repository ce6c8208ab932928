/** The live close-up and its caption, computed from every batch of a lab on virtual time. */
import { afterEach, expect, test } from 'vitest'
import { ok, send } from '../../src/main/lab/test/testing'
import { VirtualLab } from '../../src/main/lab/virtual-lab'
import { narrate, readingMs } from '../../src/renderer/features/slow-motion/narration'
import { classifiedFlights } from '../../src/renderer/state/stage/flights'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { focusOf } from '../../src/renderer/state/stage/live-focus'
import { nodeLabel } from '../../src/shared/ids'
import { leaderOf } from '../../src/shared/services/raft-members'
import { idOf, RING_8 } from '../window/ring'

let lab: VirtualLab
afterEach(() => lab.close())

/** Starts a ring in automatic slow motion. The returned list grows by what the window would show after each batch. */
async function watch({ showsRaft = false, prepare = async () => {} } = {}) {
  lab = new VirtualLab({ settings: { replicas: 3 } })
  await ok(lab, 'lab.start', { count: 8, ids: [...RING_8.ids], sampleKeys: 60 })
  await prepare()
  await lab.time.pass(5000)
  const frames: ReturnType<typeof frameOf>[] = []
  let view = EMPTY_LAB
  const frameOf = () => {
    const focus = showsRaft ? null : focusOf(view)
    const flights = classifiedFlights(view, focus, showsRaft)
    const narration = narrate(view, focus, flights, showsRaft)
    const pointers = focus?.pointers ?? []
    return {
      columns: focus?.nodes.map(({ id }) => nodeLabel(id)).join(' '),
      pointers: pointers.map(({ node, target, state }) => `${nodeLabel(node)} ${state} ${nodeLabel(target)}`),
      labels: flights.flatMap(({ label }) => label ?? []),
      narration,
      headline: narration?.headline.text ?? '',
      stopped: view.nodes.filter(({ state }) => state === 'crashed').map(({ id }) => nodeLabel(id))
    }
  }
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    if (view.clock.slow !== undefined) frames.push(frameOf())
  })
  await ok(lab, 'clock.slow', { automatic: true })
  return frames
}

const until = async (isDone: () => boolean) => expect(await lab.time.until(isDone, 120_000)).toBe(true)
const untilRealTime = () => until(() => lab.model.clock.slow === undefined)

test('a join is narrated in order, and its pointers go from steady through stale to new', async () => {
  const frames = await watch()
  void send(lab, 'node.add', { id: idOf('7000') })
  await untilRealTime()
  const steps = [/^7000 looks up its own id/, /^7000 notifies 8f22/, /^5e91 stabilizes/, /^8f22 sends \d+ keys to 7000/]
  steps.reduce((after, step) => {
    const at = frames.findIndex(({ headline }, i) => i > after && step.test(headline))
    expect(at, String(step)).toBeGreaterThan(after)
    return at
  }, -1)
  expect(new Set(frames.flatMap(({ columns }) => columns ?? []))).toEqual(new Set(['5e91 7000 8f22']))
  const ofPredecessor = frames.flatMap(({ pointers }) => pointers.filter((one) => one.startsWith('5e91')))
  expect([...new Set(ofPredecessor)]).toEqual(['5e91 steady 8f22', '5e91 stale 8f22', '5e91 old 8f22', '5e91 new 7000'])
  expect(frames.at(-1)?.headline).toMatch(/^7000 is on the ring and owns \d+ keys\.$/)
})

test('a headline gives way at once when its caller makes the same call to another node', async () => {
  const frames = await watch()
  void send(lab, 'node.add', { id: idOf('7000') })
  await untilRealTime()
  const saying = (start: string) => frames.find(({ headline }) => headline.startsWith(start))!.narration!
  const first = saying('5e91 stabilizes: it asks 8f22')
  expect(readingMs(first, saying('5e91 stabilizes: it asks 7000'))).toBe(0)
  expect(readingMs(first, saying('7000 notifies'))).toBeGreaterThan(1000)
})

test.each(['route', 'notify', 'push'])(
  'a successor that crashes during %s stays in the close-up, and is never said to act',
  async (label) => {
    const frames = await watch()
    void send(lab, 'node.add', { id: idOf('7000') })
    await until(() => frames.at(-1)?.labels.some((one) => one.startsWith(label)) === true)
    await ok(lab, 'node.crash', { node: idOf('8f22') })
    await untilRealTime()
    const after = frames.filter(({ stopped }) => stopped.includes('8f22'))
    expect(new Set(after.map(({ columns }) => columns))).toEqual(new Set(['5e91 7000 8f22 a6b4']))
    expect(after.filter(({ headline }) => /^8f22 (?!has crashed)/.test(headline))).toEqual([])
    expect(after.at(-1)?.pointers.toSorted()).toEqual([
      '5e91 new 7000',
      '7000 new 5e91',
      '7000 new a6b4',
      'a6b4 new 7000'
    ])
  }
)

test('of two distant actions, the close-up follows the later one', async () => {
  const frames = await watch()
  await ok(lab, 'node.crash', { node: idOf('e8f6') })
  void send(lab, 'node.add', { id: idOf('5000') })
  await untilRealTime()
  const shown = frames.flatMap(({ columns }) => columns ?? [])
  expect([shown[0], shown.at(-1)]).toEqual(['c3d5 e8f6 0a1f', '47d0 5000 5e91'])
})

test('a partition and its healing are followed at one cut', async () => {
  const frames = await watch()
  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: RING_8.ids.slice(0, 3) })
  await untilRealTime()
  expect(frames.at(-1)?.columns).toBe('0a1f 47d0 5e91 e8f6')
  expect(frames.at(-1)?.pointers).toEqual(expect.arrayContaining(['47d0 new 0a1f', '5e91 new e8f6']))
  await lab.time.pass(30_000)
  frames.length = 0
  await ok(lab, 'clock.slow', { automatic: true })
  await ok(lab, 'fault.clear', {})
  await untilRealTime()
  expect(frames.flatMap(({ pointers }) => pointers)).toContain('47d0 stale 0a1f')
  expect(frames.at(-1)?.pointers).toEqual(expect.arrayContaining(['47d0 new 5e91', '5e91 new 47d0']))
})

test('a Raft election is labelled and narrated', async () => {
  const [node = '', ...nodes] = RING_8.ids.slice(0, 5)
  const prepare = async () => void (await ok(lab, 'node.order', { node, order: { raft: { do: 'form', nodes } } }))
  const frames = await watch({ showsRaft: true, prepare })
  await ok(lab, 'node.crash', { node: leaderOf([...lab.model.nodes.values()]) ?? '' })
  await untilRealTime()
  expect(frames.flatMap(({ labels }) => labels)).toEqual(
    expect.arrayContaining(['PreVote 2', 'RequestVote 2', 'granted'])
  )
  const headlines = frames.map(({ headline }) => headline).join('\n')
  expect(headlines).toMatch(/has no leader[^]*has timed out[^]*asks for votes in term 2/)
})
