import { expect, test } from 'vitest'
import { summaryCaption } from '../../../shared/summary/caption'
import type { Recorded } from '../../../shared/model/events'
import { NO_SUMMARIES, summariesAfter } from '../../../shared/summary/fold'
import { subjectAt } from '../../../shared/walkthrough/subjects'
import { titleOf } from '../../../shared/walkthrough/walkthrough'
import { memberMarks } from './lanes'
import { EMPTY_MODEL, extended } from './timeline-model'

const change = (node: number, atMs: number, before: string, after: string) => ({
  ...{ type: 'node-state', node: `a${100 + node}`, address: '' },
  ...{ before, after, atMs }
})
const join = (node: number, fromMs: number, toMs: number, end = 'running') => [
  { type: 'user', action: 'node.add', text: 'add', nodes: [], atMs: fromMs },
  change(node, fromMs, 'starting', 'joining'),
  change(node, toMs, 'joining', end)
]
const wave = (first: number, count: number, fromMs: number, toMs: number) =>
  Array.from({ length: count }, (_, i) => join(first + i, fromMs, toMs)).flat()
const initialMembers = (first: number, count: number) =>
  Array.from({ length: count }, (_, i) => change(first + i, 0, 'starting', 'running'))

test.each([
  ['one finished join, then four that overlap', [...join(0, 0, 100), ...wave(1, 4, 500, 900)], 5],
  ['a slow wave, then another', [...wave(0, 21, 0, 4000), ...wave(21, 29, 4100, 5000)], 50],
  ['a join that fails', [...wave(0, 4, 0, 900), ...join(4, 100, 500, 'failed')], 4],
  ['joins just after the start of the ring', [...initialMembers(50, 8), ...wave(0, 5, 200, 400)], 5],
  ['a pause', [...wave(0, 3, 0, 100), ...wave(3, 4, 9000, 9100)], 4]
])('the caption, the walkthrough and the timeline count the same nodes: %s', (_, unsorted, joined) => {
  const events = unsorted.sort((a, b) => a.atMs - b.atMs).map((event, i) => ({ ...event, seq: i + 1 }) as Recorded)
  const caption = summaryCaption(summariesAfter(NO_SUMMARIES, events).all.at(-1)!)
  expect(caption.what).toBe(`${joined} nodes joined.`)
  expect(titleOf(subjectAt(events, caption.seq)!)).toBe(`${joined} nodes joined`)
  const scale = { fromMs: 0, toMs: 60_000, pxPerMs: 0.02, liveMs: 60_000 }
  const marks = memberMarks(extended(EMPTY_MODEL, events).episodes, scale)
  expect(marks.findLast(({ status }) => status === 'running')?.title).toBe(`${joined} nodes joined`)
})
