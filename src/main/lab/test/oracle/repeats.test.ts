/** Captions on a ring with a past: actions that the user repeats, and restarts from disk. */
import { expect, onTestFinished, test } from 'vitest'
import { narrationCaption } from '../../../../shared/narration/caption'
import { nodeLabel } from '../../../../shared/ring/ids'
import { summaryCaption } from '../../../../shared/summary/caption'
import { NO_SUMMARIES, summariesAfter } from '../../../../shared/summary/fold'
import { ok, settled } from '../testing'
import { labWithDisks } from './disks'
import { type Action, playRun, type Run } from './user'
import type { Watcher } from './watcher'

const RING = { machines: 16, virtualNodes: 1, replicas: 3, keys: 200, followsKey: true, slowMotion: 'actions' } as const
const after = (afterMs: number, kind: Action['kind']): Action => ({ kind, afterMs, node: 0 })
/** Each action follows when the ring has returned to real time. */
const patiently = (...kinds: Action['kind'][]): Action[] => kinds.map((kind) => after(35_000, kind))

async function play(run: Run) {
  let watcher!: Watcher
  const { errors, transcript } = await playRun(run, (one) => (watcher = one))
  const { what, why } = summaryCaption(summariesAfter(NO_SUMMARIES, watcher.events).all.at(-1)!)
  const restarted = watcher.present.all('node-state', ({ after }) => after === 'starting').at(-1)!.node
  return { errors, transcript, last: watcher.frames.at(-1)!.caption, summary: `${what} ${why}`, restarted }
}

test('the README’s steps name one crash in each of three rounds', async () => {
  const round = [after(1000, 'put'), after(1000, 'add'), ...patiently('crash', 'get')]
  const { errors, transcript } = await play({ ...RING, seed: 2, actions: [...round, ...round, ...round] })
  expect(transcript.match(/ha(s|ve) crashed/g)).toEqual(['has crashed', 'has crashed', 'has crashed'])
  expect(errors, transcript).toEqual([])
})

test('an owner that restarts from its disk is among the holders', async () => {
  const actions = patiently('crash', 'restart')
  const { errors, transcript, last, restarted } = await play({ ...RING, seed: 1, hasDisks: true, actions })
  expect(last).toMatch(new RegExp(`^watermelon and \\d+ other keys are on ${nodeLabel(restarted)}, \\w+ and \\w+\\.`))
  expect(errors, transcript).toEqual([])
})

test('a restart from disk brings lost keys back into the captions', async () => {
  const actions = patiently('crash', 'restart')
  const { errors, transcript, last, summary, restarted } = await play({
    ...RING,
    replicas: 1,
    seed: 1,
    hasDisks: true,
    actions
  })
  expect(errors, transcript).toEqual([])
  const [, others] = /watermelon and (\d+) other keys are lost/.exec(transcript)!
  expect(last).toContain(`watermelon and ${others} other keys are on ${nodeLabel(restarted)}.`)
  expect(summary).toBe(`${nodeLabel(restarted)} joined. It brought back ${Number(others) + 1} lost keys.`)
})

test.each([0, 1, 2])('holder %i of three brings their lost keys back from its disk', async (node) => {
  const actions = [
    after(5000, 'crash'),
    after(200, 'crash'),
    after(200, 'crash'),
    { ...after(35_000, 'restart'), node }
  ]
  const { errors, transcript, last, summary, restarted } = await play({ ...RING, seed: 1, hasDisks: true, actions })
  expect(last).not.toContain('None was lost')
  const [, others] = /watermelon and (\d+) other keys are lost/.exec(transcript)!
  expect(summary).toBe(`${nodeLabel(restarted)} joined. It brought back ${Number(others) + 1} lost keys.`)
  expect(errors, transcript).toEqual([])
})

test('if a disk brings back more keys than the stream reports, the captions give no count', async () => {
  const lab = labWithDisks({ settings: { replicas: 1 } })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 2400, spaced: true })
  const [node] = (await settled(lab, 4)).nodes.map(({ id }) => id)
  await ok(lab, 'node.crash', { node: node! })
  await lab.time.pass(10_000)
  const captions = new Set<string>()
  lab.subscribe(() => {
    const { narration } = lab.model.clock.slow ?? {}
    if (narration !== undefined) captions.add(narrationCaption(narration).join(' '))
  })
  await ok(lab, 'clock.slow', { automatic: true, paced: true })
  await ok(lab, 'node.restart', { node: node! })
  await lab.time.until(() => lab.model.clock.slow === undefined, 180_000)
  expect([...captions].join('\n')).toContain(`${nodeLabel(node!)} now owns the range.`)
  expect([...captions].filter((caption) => /\bkeys?\b/.test(caption))).toEqual([])
})

// After two crashes, one node has three views. A joining node takes them one by one, in any order.
test.each<[number, number, Action[]]>([
  [10, 3, [after(3000, 'add'), after(12_310, 'add'), after(856, 'crash')]],
  [22, 5, [after(3000, 'leave'), after(14_540, 'add'), after(2907, 'add')]]
])('a count has all of a node’s keys, even if its ranges do not adjoin, seed %i', async (seed, replicas, then) => {
  const repaired = [after(5000, 'crash'), after(100, 'esc')]
  const actions = [...repaired, ...repaired, ...then]
  const { errors, transcript } = await play({
    ...RING,
    machines: 8,
    keys: 60,
    replicas,
    seed,
    slowMotion: 'always',
    actions
  })
  expect(errors, transcript).toEqual([])
})
