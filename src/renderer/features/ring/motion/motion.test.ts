import { describe, expect, test } from 'vitest'
import type { Recorded } from '../../../../shared/model/events'
import type { TransferView } from '../../../../shared/model/types'
import { easeMove, KEY_DOT_MS, MOVE_STAYS_MS, MAX_KEY_DOTS } from '../../../picture/ease'
import { paceAfter } from './frame-pace'
import { MoveBoard } from './move-board'
import { motionsOf } from './narrate'
import { MAX_TRAFFIC_PER_SECOND, TrafficMeter } from './traffic-meter'

const transfer = (change: Partial<TransferView> = {}): TransferView => ({
  transfer: 't',
  from: 'a',
  to: 'b',
  cause: 'join',
  start: 's',
  end: 'b',
  total: 30,
  moved: 0,
  ringKeys: 200,
  ringNodes: 17,
  state: 'moving',
  startedAtMs: 0,
  tookMs: null,
  ...change
})

describe('the next frame', () => {
  const still = { airborne: 0, flows: 0, motions: 0, isRoutine: false }

  test('comes immediately for motions that the user follows, after a pause for flows and maintenance, and otherwise never', () => {
    expect(paceAfter(still)).toBe('never')
    expect(paceAfter({ ...still, motions: 3 })).toBe('next')
    expect(paceAfter({ ...still, motions: 17 })).toBe('soon')
    expect(paceAfter({ ...still, motions: 3, isRoutine: true })).toBe('soon')
    expect(paceAfter({ ...still, motions: 200, flows: 40 })).toBe('soon')
    expect(paceAfter({ ...still, motions: 200, flows: 40, airborne: 1 })).toBe('next')
  })
})

describe('move board', () => {
  const run = (board: MoveBoard, fromMs: number, toMs: number): void => {
    for (let now = fromMs; now <= toMs; now += 16) board.advance(now)
  }

  test('no dot flies for a key that has not arrived', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take([transfer({ moved: 5 })], 0)
    run(board, 0, 3000)
    expect(board.shown()[0]).toMatchObject({ launched: 5, landed: 5, endedAtMs: null })
  })

  test('a 38 ms transfer is replayed with at most 24 dots in flight, then stays a while', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take([transfer({ moved: 30, state: 'done', tookMs: 38 })], 0)
    let most = 0
    for (let now = 0; now < 3000 && board.shown()[0]?.endedAtMs === null; now += 16) {
      board.advance(now)
      most = Math.max(most, board.shown()[0]?.airborne.length ?? 0)
    }
    expect(most).toBeGreaterThan(5)
    expect(most).toBeLessThanOrEqual(MAX_KEY_DOTS)
    const ended = board.shown()[0]?.endedAtMs ?? 0
    expect(ended).toBeGreaterThan(KEY_DOT_MS)
    board.advance(ended + MOVE_STAYS_MS - 1)
    expect(board.shown()).toHaveLength(1)
    board.advance(ended + MOVE_STAYS_MS + 1)
    expect(board.shown()).toHaveLength(0)
  })

  test('twenty moves at once share the 24 dots', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take(
      Array.from({ length: 20 }, (_, index) => transfer({ transfer: String(index), moved: 30, state: 'done' })),
      0
    )
    for (let now = 0; now < 2000; now += 16) {
      board.advance(now)
      expect(board.shown().reduce((sum, move) => sum + move.airborne.length, 0)).toBeLessThanOrEqual(MAX_KEY_DOTS)
    }
  })

  test('one dot represents several keys in a large transfer', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take([transfer({ total: 5000, moved: 5000, state: 'done', ringKeys: 80_000 })], 0)
    run(board, 0, 3000)
    const [move] = board.shown()
    expect(move?.launched).toBeLessThanOrEqual(48)
    expect(move?.endedAtMs).not.toBeNull()
  })

  test('ignores transfers that ended before the window opened, and those of an empty ring', () => {
    const board = new MoveBoard()
    board.take([transfer({ state: 'done', moved: 30 })], 0)
    board.take([transfer({ transfer: 'u', total: 0, ringKeys: 0 })], 0)
    expect(board.shown()).toHaveLength(0)
  })

  test('with reduced motion the keys land immediately', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take([transfer({ moved: 30, state: 'done' })], 0)
    board.advance(1, true)
    expect(board.shown()[0]).toMatchObject({ airborne: [], endedAtMs: 1 })
  })

  test('a failed move ends with the keys that arrived', () => {
    const board = new MoveBoard()
    board.take([], 0)
    board.take([transfer({ moved: 7, state: 'failed', reason: 'f360 crashed' })], 0)
    run(board, 0, 2000)
    expect(board.shown()[0]).toMatchObject({ landed: 7, endedAtMs: expect.any(Number) })
  })
})

describe('traffic meter', () => {
  test('draws 400 a second, sums the rest into flows, and counts dropped ones as seen', () => {
    const meter = new TrafficMeter()
    let drawn = 0
    for (let index = 0; index < 2000; index++) if (meter.admit('a', index % 2 === 0 ? 'b' : 'c', index / 2.1)) drawn++
    meter.addDropped(500, 950)
    expect(drawn).toBe(MAX_TRAFFIC_PER_SECOND)
    expect(meter.read(950)).toEqual({ drawn: 400, seen: 2500 })
    const flows = meter.flows(950)
    expect(flows.map((flow) => flow.to).sort()).toEqual(['b', 'c'])
    expect(meter.flows(950 + 10_000)).toEqual([])
    expect(meter.read(3000)).toEqual({ drawn: 0, seen: 0 })
  })

  test('light traffic is drawn in full', () => {
    const meter = new TrafficMeter()
    for (let at = 0; at < 5000; at += 5) expect(meter.admit('a', 'b', at)).toBe(true)
  })
})

describe('narration', () => {
  const event = (data: object): Recorded => ({ seq: 1, atMs: 1, ...data }) as Recorded

  test('a failed rpc is a lost message', () => {
    expect(
      motionsOf(event({ type: 'rpc', from: 'a', to: 'b', method: 'ping', startedMs: 0, tookMs: 1, ok: false }))
    ).toEqual([{ kind: 'message', from: 'a', to: 'b', lost: true, durationMs: 180, tone: 'bad' }])
  })

  test('a delayed message flies for as long as its delay', () => {
    const started = { type: 'rpc-started', from: 'a', to: 'b', method: 'ping' }
    expect(motionsOf(event({ ...started, latencyMs: 500 }))[0]).toMatchObject({ durationMs: 500 })
    expect(motionsOf(event({ ...started, latencyMs: 5 }))).toEqual([])
  })

  test('only fingers to new nodes light up, three at the most', () => {
    const span = (node: string, from: number) => ({ from, to: from, node })
    const moved = motionsOf(
      event({
        type: 'fingers-changed',
        node: 'a',
        before: [span('b', 1)],
        after: [span('b', 1), span('c', 2), span('d', 3), span('e', 4), span('f', 5)]
      })
    )
    expect(moved.map((motion) => 'to' in motion && motion.to)).toEqual(['c', 'd', 'e'])
  })

  test('an informational event causes no motion', () => {
    expect(motionsOf(event({ type: 'health-changed', level: 'ideal', sentence: '', broken: [] }))).toEqual([])
    expect(motionsOf(event({ type: 'stabilized', node: 'a', successor: 'a', changed: false, tookMs: 1 }))).toEqual([])
  })
})

test('the easing starts fast and ends at one', () => {
  expect([easeMove(0), easeMove(1)]).toEqual([0, 1])
  expect(easeMove(0.3)).toBeGreaterThan(0.6)
})
