import { describe, expect, test } from 'vitest'
import type { LabEvent, Recorded } from '../../../shared/model/events'
import { writesAfter } from '../../../shared/recording/writes'
import { MAX_MARKS } from '../../../shared/ring/limits'
import { downSteps, EMPTY_MODEL, extended, withWrites } from './timeline-model'
import {
  faultSpans,
  healthSpans,
  keyBars,
  lossMarks,
  memberMarks,
  ratePoints,
  type Scale,
  tickLabel,
  tickTimes,
  userMarks
} from './lanes'

let seq = 0
const at = (atMs: number, event: LabEvent): Recorded => ({ ...event, seq: ++seq, atMs })
const user = (atMs: number, text: string): Recorded => at(atMs, { type: 'user', action: 'key.put', text, nodes: [] })
const health = (atMs: number, level: 'ideal' | 'healing' | 'lost'): Recorded =>
  at(atMs, { type: 'health-changed', level, sentence: '', broken: [] })
const state = (
  atMs: number,
  node: string,
  before: 'running' | 'joining' | 'hung' | null,
  after: 'running' | 'joining' | 'crashed' | 'hung'
): Recorded => at(atMs, { type: 'node-state', node, address: '', before, after })
const transfer = (atMs: number, moved: number, phase: 'started' | 'progress' | 'confirmed'): Recorded =>
  at(atMs, {
    type: 'transfer',
    transfer: 't',
    phase,
    cause: 'join',
    from: 'a',
    to: 'b',
    start: 'a',
    end: 'b',
    total: 30,
    moved,
    tookMs: 0
  })

const CLOCK = { clock: { rate: 1, paused: false } }
const scale: Scale = { fromMs: 0, toMs: 60_000, pxPerMs: 0.02, liveMs: 60_000 }

describe('the timeline model', () => {
  test('ignores events that it has already received', () => {
    const events = [user(1, 'put a'), user(2, 'put b')]
    const once = extended(EMPTY_MODEL, events)
    expect(extended(once, events)).toBe(once)
    expect(once.user.map((mark) => mark.text)).toEqual(['put a', 'put b'])
  })

  test('healing is timed from the end of a partition, as in the caption', () => {
    const cut = at(1000, { type: 'health-changed', level: 'healing', sentence: '', broken: [], sides: [['a'], ['b']] })
    const { health: spans } = extended(EMPTY_MODEL, [cut, health(34_800, 'healing'), health(36_700, 'ideal')])
    expect(healthSpans(spans, scale, 60_000, CLOCK).map(({ label }) => label)).toEqual([null, 'healed in 1.9 s', null])
  })

  test('the time to heal does not include a pause or slow motion', () => {
    const events = [
      { ...health(10_000, 'healing'), lagMs: 4000 },
      { ...health(35_000, 'ideal'), lagMs: 28_200 }
    ]
    expect(healthSpans(extended(EMPTY_MODEL, events).health, scale, 60_000, CLOCK)[0]?.label).toBe('healed in 0.8 s')
  })

  test('a running repair is timed on the same clock', () => {
    const { health: spans } = extended(EMPTY_MODEL, [health(0, 'ideal'), health(30_000, 'healing')])
    const clockLag = [
      { atMs: 30_000, lagMs: 0 },
      { atMs: 45_600, lagMs: 15_400 }
    ]
    expect(healthSpans(spans, scale, 45_600, { ...CLOCK, clockLag })[1]?.label).toBe('healing 0.2 s')
  })

  test('the keys of a hung node are not called lost', () => {
    const hung = at(30_000, { type: 'keys-lost', node: 'aaaa', cause: 'hung', keys: 11, sample: [] })
    expect(lossMarks(extended(EMPTY_MODEL, [hung]).losses, [], scale)[0]?.label).toBe('11 keys out of reach')
  })

  test('health spans are contiguous, and the last one is open', () => {
    const { health: spans } = extended(EMPTY_MODEL, [
      health(0, 'ideal'),
      health(5, 'healing'),
      health(6, 'healing'),
      health(9, 'ideal')
    ])
    expect(spans).toEqual([
      { level: 'ideal', fromMs: 0, toMs: 5 },
      { level: 'healing', fromMs: 5, toMs: 9 },
      { level: 'ideal', fromMs: 9, toMs: null }
    ])
  })

  test('a loss of keys is drawn as a mark, and does not end the ideal span', () => {
    const lost = (atMs: number, keys: number): Recorded =>
      at(atMs, { type: 'keys-lost', node: 'b07c', cause: 'crashed', keys, sample: [] })
    const { health: spans, losses } = extended(EMPTY_MODEL, [
      health(0, 'ideal'),
      health(9_000, 'healing'),
      lost(9_010, 800),
      lost(9_020, 14),
      health(10_000, 'lost'),
      health(30_000, 'ideal')
    ])
    expect(spans.map(({ level, toMs }) => [level, toMs])).toEqual([
      ['ideal', 9_000],
      ['healing', 10_000],
      ['ideal', null]
    ])
    const placed = healthSpans(spans, scale, 40_000, CLOCK)
    expect(lossMarks(losses, placed, scale)).toEqual([
      { key: losses[0]?.seq, x: expect.closeTo(180.2), label: '814 keys lost', side: 'left' }
    ])
    // A block left of the mark leaves no space for a label.
    const late = [{ seq: 99, atMs: 10_900, keys: 3, cause: null }]
    expect(lossMarks(late, placed, scale)[0]?.side).toBe('none')
  })

  test('moved keys count once although each event reports the running total', () => {
    const events = [
      transfer(100, 0, 'started'),
      transfer(200, 10, 'progress'),
      transfer(700, 25, 'progress'),
      transfer(900, 30, 'confirmed')
    ]
    const first = extended(EMPTY_MODEL, events.slice(0, 2))
    const { keys, moving } = extended(first, events.slice(2))
    expect(keys).toEqual([
      { atMs: 0, written: 0, moved: 10 },
      { atMs: 500, written: 0, moved: 20 }
    ])
    expect(moving.size).toBe(0)
    expect(first.keys).toEqual([{ atMs: 0, written: 0, moved: 10 }])
  })

  test('writes and moved keys share their buckets, and each write counts once', () => {
    const write: LabEvent = {
      type: 'record-written',
      node: 'a',
      keyId: 'k',
      key: 'k',
      size: 1,
      deleted: false,
      cause: 'put'
    }
    const old = [user(100, 'put k'), transfer(150, 4, 'started')]
    const first = writesAfter([], [at(2_000, write)])
    const writes = writesAfter(first, [at(2_100, write), at(120, write)])
    expect(withWrites(withWrites(extended(EMPTY_MODEL, old), first), writes).keys).toEqual([
      { atMs: 0, written: 1, moved: 4 },
      { atMs: 2_000, written: 2, moved: 0 }
    ])
  })

  test('stays bounded', () => {
    const many = Array.from({ length: MAX_MARKS + 500 }, (_, index) => user(index, `put ${index}`))
    const { user: marks } = extended(EMPTY_MODEL, many)
    expect(marks).toHaveLength(MAX_MARKS)
    expect(marks.at(-1)?.text).toBe(`put ${MAX_MARKS + 499}`)
  })

  test('the number of down nodes is computed backwards from now', () => {
    const { members } = extended(EMPTY_MODEL, [
      state(10, 'a', 'running', 'hung'),
      state(20, 'a', 'hung', 'running'),
      state(30, 'b', 'running', 'crashed')
    ])
    expect(downSteps(members, 1)).toEqual([
      { atMs: -Infinity, down: 0 },
      { atMs: 10, down: 1 },
      { atMs: 20, down: 0 },
      { atMs: 30, down: 1 }
    ])
  })
})

describe('lanes', () => {
  test('simultaneous actions of one kind become one mark with a count', () => {
    const { user: marks } = extended(EMPTY_MODEL, [
      user(1000, 'get a'),
      user(1100, 'get b'),
      user(1200, 'get c'),
      user(30_000, 'crash b07c')
    ])
    expect(userMarks(marks, scale).map((mark) => mark.label)).toEqual(['get × 3', 'crash b07c'])
  })

  test('a label moves left near the live edge, and is hidden if it does not fit', () => {
    const { user: marks } = extended(EMPTY_MODEL, [user(58_000, 'crash b07c'), user(59_500, 'put x')])
    expect(userMarks(marks, scale).map((mark) => mark.side)).toEqual(['left', 'none'])
  })

  test('a join is one mark with its last state, and nodes that start together are counted', () => {
    const events = ['a', 'b', 'c'].flatMap((node, index) => [
      state(1000 + index, node, null, 'joining'),
      state(1050 + index, node, 'joining', 'running')
    ])
    const { episodes } = extended(EMPTY_MODEL, [...events, state(40_000, 'dddd', 'running', 'crashed')])
    expect(memberMarks(episodes, scale).map(({ label, status }) => [label, status])).toEqual([
      ['3 nodes', 'running'],
      ['dddd', 'crashed']
    ])
  })

  test('a healed span shows its duration, and an open one counts up', () => {
    const { health: spans } = extended(EMPTY_MODEL, [
      health(0, 'ideal'),
      health(10_000, 'healing'),
      health(18_300, 'ideal'),
      health(50_000, 'healing')
    ])
    const placed = healthSpans(spans, scale, 50_800, CLOCK)
    expect(placed.map(({ kind, label }) => [kind, label])).toEqual([
      ['ideal', null],
      ['healing', 'healed in 8.3 s'],
      ['ideal', null],
      ['healing', 'healing 0.8 s']
    ])
    expect(placed[3]?.labelSide).toBe('left')
    expect(placed[1]?.width).toBeCloseTo(166)
  })

  test('if the labels of two health spans would overlap, only the later one is shown', () => {
    const { health: spans } = extended(EMPTY_MODEL, [
      health(0, 'ideal'),
      health(40_000, 'healing'),
      health(40_300, 'ideal'),
      health(49_000, 'healing')
    ])
    const labels = healthSpans(spans, scale, 49_400, CLOCK).flatMap((span) => span.label ?? [])
    expect(labels).toEqual(['healing 0.4 s'])
  })

  test('faults span the time they were active, and overlapping ones merge', () => {
    const fault = (atMs: number, name: string, phase: 'set' | 'began' | 'ended' | 'cleared'): Recorded =>
      at(atMs, {
        type: 'fault',
        phase,
        fault: name,
        group: 'g',
        title: '',
        kind: 'cut',
        text: `cut ${name}`,
        nodes: []
      })
    const { faults } = extended(EMPTY_MODEL, [
      fault(1_000, 'f1', 'set'),
      fault(10_000, 'f1', 'began'),
      fault(15_000, 'f2', 'began'),
      fault(20_000, 'f1', 'ended'),
      fault(30_000, 'f2', 'cleared'),
      fault(50_000, 'f3', 'began')
    ])
    expect(faultSpans(faults, scale, 55_000)).toEqual([
      { x: 200, width: 400, text: 'cut f1, cut f2' },
      { x: 1000, width: 100, text: 'cut f3' }
    ])
  })

  test('key bars and the call rate are scaled to the height of their lane', () => {
    const bars = keyBars([{ atMs: 0, written: 400, moved: 2 }], scale, 15)
    expect(bars.map((bar) => [bar.tone, Math.round(bar.height)])).toEqual([
      ['written', 15],
      ['moved', 2]
    ])
    const points = ratePoints(
      [
        { atMs: 0, rpcs: 50 },
        { atMs: 250, rpcs: 100 }
      ],
      250,
      scale,
      30
    )
    expect(points.map(([, y]) => y)).toEqual([15, 0, 30, 30])
  })

  test('the axis has a label every 96 px or more', () => {
    expect(tickTimes({ ...scale, fromMs: 12_000, toMs: 50_000 })).toEqual([
      15_000, 20_000, 25_000, 30_000, 35_000, 40_000, 45_000, 50_000
    ])
    expect([tickLabel(0), tickLabel(80_000), tickLabel(3_600_000)]).toEqual(['00:00', '01:20', '1:00:00'])
  })
})
