/** The oracle rejects planted lies, and the runs in which the window once told some. */
import { expect, test } from 'vitest'
import { nodeLabel } from '../../../../shared/ring/ids'
import { ok } from '../testing'
import { arrowErrors, isTrueOfRange } from './narration-rules'
import { statusErrors } from './summary-rules'
import { type Action, playRun, type Run } from './user'
import { contextOf, Watcher } from './watcher'

test('the oracle rejects false reasons, and rules that do not apply', async () => {
  const watcher = await Watcher.start(8, 60)
  const { lab, ids, present } = watcher
  const [before, hung, next] = ids.slice(2, 5).map(nodeLabel)
  await ok(lab, 'clock.slow', { paced: true })
  await ok(lab, 'node.hang', { node: ids[3]! })
  await watcher.until(() => watcher.frames.at(-1)?.narration.beat.kind === 'unanswered')
  present.flights = [...lab.model.flights]
  const { narration } = watcher.frames.at(-1)!
  const isTrue = (statement: string) => isTrueOfRange(statement, contextOf(narration, false), present)
  const [caller, callee] = [narration.beat.node, narration.beat.peer!].map(nodeLabel)

  const facts = [
    `The successor of ${before} is still ${hung}.`,
    `${caller} calls ${callee}, but ${hung} hangs.`,
    'None was lost.'
  ]
  expect(facts.filter((statement) => !isTrue(statement))).toEqual([])
  const lies = [
    'The pointers are right again.',
    'The pointers are right, but the copies have not settled.',
    `${caller} calls ${callee}, but the message is lost at the cut.`,
    'None was lost, because the node left politely.',
    'None was lost, because every write had reached a node that survived.',
    'A majority must agree, so it never has two owners.',
    'The clock runs fast meanwhile.',
    `${next} waits for a reply, because it is slow.`,
    `${next} now owns the range.`,
    `The only copy was on ${hung}.`
  ]
  expect(lies.filter(isTrue)).toEqual([])
  expect(statusErrors('8 nodes · ring ideal · 59 keys', 0, present)).toEqual(['8 nodes', 'ring ideal', '59 keys'])
})

test('the oracle rejects a timeout in place of a refusal, and "still owns" for a new owner', async () => {
  const watcher = await Watcher.start(8, 60)
  const { lab, ids, shown } = watcher
  const frameAt = async (beat: string) => {
    await watcher.until(() => watcher.frames.at(-1)?.narration.beat.kind === beat)
    return watcher.frames.at(-1)!
  }
  await ok(lab, 'clock.slow', { paced: true })
  await ok(lab, 'node.crash', { node: ids[3]! })

  const { closeUp } = await frameAt('refused')
  const arrows = closeUp.arrows.map((arrow) => (arrow.label === 'refused' ? { ...arrow, label: 'timeout' } : arrow))
  expect(arrowErrors(closeUp, shown)).toEqual([])
  expect(arrowErrors({ ...closeUp, arrows }, shown)).toEqual([`no timeout at ${nodeLabel(ids[2]!)}`])

  const context = contextOf((await frameAt('owner')).narration, false)
  const isTrue = (word: string) => isTrueOfRange(`${nodeLabel(ids[4]!)} ${word} owns the range.`, context, shown)
  expect(['now', 'still'].filter(isTrue)).toEqual(['now'])
})

const RING = { machines: 16, virtualNodes: 1, replicas: 3, keys: 200, followsKey: true, slowMotion: 'actions' } as const
const after = (afterMs: number, kind: Action['kind'], node = 0): Action => ({ kind, afterMs, node })

test('a key is stored again when a put with a TTL is lost with its owner', async () => {
  const actions = [after(5692, 'leave', 3), after(2122, 'ttl'), after(2678, 'crash')]
  const { errors, transcript } = await playRun({ ...RING, machines: 8, keys: 10, seed: 100_173, actions })
  expect(errors).toEqual([])
  expect(transcript.split('\n').at(-1)).toMatch(/^watermelon/)
})

test('two successor arrows over a crashed node share one label', async () => {
  let watcher!: Watcher
  await playRun({ ...RING, seed: 1, actions: [after(1000, 'add'), after(500, 'crash')] }, (one) => (watcher = one))
  const labels = watcher.frames
    .map(({ closeUp }) =>
      closeUp.arrows.filter(({ from, to, state }) => to - from > 1 && state !== 'old' && state !== 'failed')
    )
    .filter(([first, second]) => second !== undefined && first!.to === second.to)
    .map((arrows) => arrows.map(({ label }) => label).join())
  expect(labels).toContain(',successor')
  expect(labels).not.toContain('successor,successor')
})

test('two joins at once mention the vote, and end with three copies and the spare ones', async () => {
  let watcher!: Watcher
  const actions = [after(1000, 'add'), after(300, 'add')]
  const { errors, transcript } = await playRun({ ...RING, seed: 1, actions }, (one) => (watcher = one))
  expect(errors).toEqual([])
  expect(transcript).toContain('The holders vote')
  const { narration, caption, roles } = watcher.frames.at(-1)!
  expect(narration.isOverlapping).toBe(true)
  expect(caption).toMatch(/ on \w+, \w+ and \w+\. .* spare\.$/)
  expect(roles).toContain('spare copy')
})

test.each<[string, Run['actions'], RegExp]>([
  ['Add node twice', [after(1000, 'add'), after(7000, 'add')], /watermelon/],
  [
    'Add node after a delete',
    [after(1000, 'delete'), after(1000, 'get'), after(1000, 'add')],
    /^(?![^]*watermelon)[^]*now owns/
  ],
  ['Add node after a TTL has run out', [after(1000, 'ttl'), after(5000, 'add')], /^(?![^]*watermelon)[^]*now owns/],
  [
    'three crashes, some seconds apart',
    [after(1000, 'crash'), after(2000, 'crash'), after(2000, 'crash')],
    /watermelon and \d+ other keys are lost\. All 3 copies were on nodes that crashed/
  ],
  ['a restart after a leave', [after(1000, 'leave'), after(25_000, 'restart'), after(100, 'esc')], /is about to leave/]
])('the window stays true under %s', async (_, actions, pattern) => {
  const { errors, transcript } = await playRun({ ...RING, seed: 1, actions })
  expect(errors).toEqual([])
  expect(transcript).toMatch(pattern)
})

test('the caption says that the disk of the last node has its keys', async () => {
  const run = { ...RING, machines: 1, keys: 10, seed: 1, hasDisks: true, actions: [after(1000, 'crash any')] }
  const { errors, transcript } = await playRun(run)
  expect(errors).toEqual([])
  expect(transcript).toMatch(/ are lost\. \w+ still has a copy on disk\./)
})
