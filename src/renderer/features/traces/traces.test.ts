import { describe, expect, it } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import type { LookupView } from '../../../shared/model/types'
import { standaloneSvg } from '../../picture/figure/standalone'
import type { Shape } from '../../picture/figure/shape'
import { DARK, LIGHT } from '../../picture/test/palettes'
import { pathOfHops } from '../../test/hop-path'
import { hopsFigure, hopsOf } from './hops-figure'
import { callAt, spaceTimeFigure, spaceTimeOf } from './space-time-figure'
import { EMPTY_LAB } from '../../state/model/lab-view'
import { callRows, callsOf, drawnTrace, nextTrace, requestRows } from '../../state/model/trace-list'
import { piecesOf, spanOf, waterfallFigure, waterfallRows } from './waterfall-figure'

const underRequest = (calls: readonly TracedRpc[], request?: LookupView) => drawnTrace(EMPTY_LAB, calls, request).rows

const call = (
  rpc: number,
  parent: number,
  from: string,
  to: string,
  startedMs: number,
  change: Partial<TracedRpc> = {}
): TracedRpc => ({
  rpc,
  parent,
  trace: 1,
  kind: 'request',
  from: from.repeat(10),
  to: to.repeat(10),
  method: 'route',
  startedMs,
  tookMs: 2,
  ok: true,
  hop: 0,
  lamportSent: rpc,
  lamportReceived: rpc + 1,
  thereMs: 0.5,
  queueMs: 0.2,
  handlerMs: 0.8,
  seq: rpc,
  ...change
})

/** A get of three hops, one of them to a dead node. The last hop makes a nested call. */
const GET = [
  call(5, 0, '0a1f', '5e91', 100),
  call(7, 0, '0a1f', 'a6b4', 102.2, {
    ok: false,
    error: 'unavailable',
    thereMs: null,
    queueMs: null,
    handlerMs: null,
    tookMs: 3
  }),
  call(8, 0, '0a1f', '8f22', 105.4, { method: 'read', tookMs: 4, handlerMs: 3 }),
  call(9, 8, '8f22', 'c3d5', 106.4, { method: 'stillServing', tookMs: 1.5, handlerMs: 0.4 })
]

const event = (one: TracedRpc): Recorded => {
  const { rpc, parent, trace, kind, from, to, method, startedMs, tookMs, ok, seq } = one
  return {
    type: 'rpc',
    rpc,
    parent,
    trace,
    kind,
    from,
    to,
    method,
    startedMs,
    tookMs,
    ok,
    seq,
    atMs: startedMs + tookMs
  }
}

describe('the list', () => {
  const log = [
    ...GET.map(event),
    event(call(20, 0, '5e91', '8f22', 200, { trace: 2, kind: 'maintenance', method: 'neighbours' }))
  ]

  const ALL = { kind: '', method: '', node: '' }
  const [origin, owner] = ['0a1f'.repeat(10), '8f22'.repeat(10)]
  const request = {
    ...{ trace: 1, op: 'get', key: 'Apple', origin, atMs: 99, tookMs: 1391, ok: true },
    path: [{ from: origin, to: owner, via: 'owner' }]
  } as LookupView

  it('gathers calls by trace, newest first', () => {
    expect(callRows(EMPTY_LAB, log, ALL, [])).toMatchObject([
      { trace: 2, kind: 'maintenance', calls: { count: 1, nodes: 2, failed: 0 } },
      { trace: 1, kind: 'request', method: 'get', calls: { count: 4, nodes: 5, failed: 1 }, startedMs: 100 }
    ])
  })

  it('lists a request once, with its key and its own duration, which includes the time between its calls', () => {
    expect(requestRows([request], ALL)).toMatchObject([{ trace: 1, method: 'get', key: 'Apple', tookMs: 1391 }])
    expect(callRows(EMPTY_LAB, log, ALL, [request])).toMatchObject([{ trace: 2 }])
  })

  it('counts the failed hops of a request that succeeded', () => {
    const path = [false, true].map((ok) => ({ to: '5e91', ok }))
    const [row] = requestRows([{ ...request, ok: true, path } as LookupView], ALL)
    expect(row).toMatchObject({ hasFailed: false, failedHops: 1 })
  })

  it('keeps the row of a request when another one arrives', () => {
    expect(requestRows([request, { ...request, trace: 3 }], ALL)[1]).toBe(requestRows([request], ALL)[0])
  })

  it('finds a request by its operation and its route, in either case', () => {
    const count = (filter: object): number => requestRows([request], { ...ALL, ...filter }).length
    expect([{ method: 'GET' }, { node: '8F22' }, { kind: 'request' }].map(count)).toEqual([1, 1, 1])
    expect([{ method: 'put' }, { node: '5e91' }, { kind: 'join' }].map(count)).toEqual([0, 0, 0])
  })

  it('finds a request by the calls that it made, and by no others', () => {
    const put = { ...request, op: 'put', copies: { held: 2, of: 3 } } as LookupView
    const calls = [{ ...call(1, 0, '8f22', '7777', 100, { method: 'confirm' }), type: 'rpc', atMs: 102 } as Recorded]
    const count = (filter: object): number => requestRows([put], { ...ALL, ...filter }, calls).length
    expect([{ method: 'Confirm' }, { node: '7777' }, { method: 'replicate' }].map(count)).toEqual([1, 1, 0])
  })

  it('narrows by kind, by method and by node', () => {
    const traces = (filter: object) => callRows(EMPTY_LAB, log, { ...ALL, ...filter }, []).map(({ trace }) => trace)
    expect(traces({ kind: 'maintenance' })).toEqual([2])
    expect(traces({ method: 'stillserving' })).toEqual([1])
    expect(traces({ node: 'C3D5' })).toEqual([1])
    expect(traces({ node: '8f22' })).toEqual([2, 1])
  })

  it('lists the calls of one trace, with null for timings that events lack', () => {
    expect(callsOf(log, 1).map(({ rpc, parent, thereMs }) => [rpc, parent, thereMs])).toEqual([
      [5, 0, null],
      [7, 0, null],
      [8, 0, null],
      [9, 8, null]
    ])
  })
})

describe('the waterfall', () => {
  it('begins with the request, handled by the node that received it', () => {
    const request = { trace: 1, op: 'get', origin: '0a1f', atMs: 99, tookMs: 12, ok: true, result: 'found' }
    const rows = waterfallRows(underRequest(GET, request as LookupView))
    expect(rows.map(({ call: { rpc }, depth }) => [rpc, depth])).toEqual([
      [1, 0],
      [5, 1],
      [7, 1],
      [8, 1],
      [9, 2]
    ])
    expect(rows[0]?.call).toMatchObject({ method: 'get', from: '0a1f', thereMs: 0, queueMs: 0, handlerMs: 12 })
    expect(underRequest(GET, undefined)).toEqual(GET)
  })

  it('follows the tree, whatever order the calls come in', () => {
    const rows = waterfallRows([...GET].reverse())
    expect(rows.map(({ call: { rpc }, depth }) => [rpc, depth])).toEqual([
      [5, 0],
      [7, 0],
      [8, 0],
      [9, 1]
    ])
    // A call that is its own parent, or two that are each other's, must not cause an endless loop.
    expect(waterfallRows([call(3, 3, '0a1f', '5e91', 1)])).toHaveLength(1)
  })

  it('splits a call into wire, queue and handler', () => {
    expect(piecesOf(GET[0] as TracedRpc).map(({ tone, from, to }) => [tone, from, Number(to.toFixed(2))])).toEqual([
      ['line-3', 0, 0.5],
      ['warn-fill', 0.5, 0.7],
      ['accent', 0.7, 1.5],
      ['line-3', 1.5, 2]
    ])
    expect(piecesOf(GET[1] as TracedRpc)).toEqual([{ tone: 'bad', from: 0, to: 3 }])
    expect(spanOf(GET)).toEqual({ fromMs: 100, toMs: 109.4 })
  })
})

describe('space and time', () => {
  it('draws requests and answers downward in time, and no answer for a failed call', () => {
    const plan = spaceTimeOf(GET, 600, 400)
    expect(plan.nodes.map((id) => id.slice(0, 4))).toEqual(['0a1f', '5e91', '8f22', 'a6b4', 'c3d5'])
    expect(plan.messages).toHaveLength(7)
    for (const { y1, y2 } of plan.messages) expect(y2).toBeGreaterThan(y1)
    expect(plan.messages.filter(({ ok }) => !ok).map(({ rpc }) => rpc)).toEqual([7])
  })

  it('finds the message under a pointer', () => {
    const plan = spaceTimeOf(GET, 600, 400)
    const { x1, y1, x2, y2, rpc } = plan.messages[0] as (typeof plan.messages)[0]
    expect(callAt(plan, (x1 + x2) / 2, (y1 + y2) / 2)).toBe(rpc)
    expect(callAt(plan, 5, 395)).toBeNull()
  })
})

const lookup = (hops: number, tookMs = 1): LookupView =>
  ({ ok: true, hops, path: pathOfHops(hops), timeouts: 0, tookMs, lookup: `${hops}/${tookMs}` }) as LookupView

it('counts hops beside ½·log₂ N, and names those that took the most', () => {
  const view = hopsOf(
    [...Array.from({ length: 90 }, () => lookup(2)), lookup(1), lookup(3), lookup(6, 9), { ...lookup(9), ok: false }],
    16
  )
  expect([view.bins, view.total, view.expected]).toEqual([[0, 1, 90, 1, 0, 0, 1], 93, 2])
  expect(view.outliers[0]?.lookup).toBe('6/9')
  expect(hopsOf([], 1)).toEqual({ bins: [], total: 0, mean: 0, expected: 0, outliers: [] })
})

describe.each([
  ['dark', DARK],
  ['light', LIGHT]
])('pictures, %s', (theme, palette) => {
  const svg = (shapes: Shape[], height: number, of = 'get of three hops') =>
    standaloneSvg([{ tag: 'g', attrs: { transform: 'translate(0 56)' }, children: shapes }], {
      width: 720,
      height: height + 56,
      palette,
      caption: { title: 'Torus Lab', lines: [of] }
    })

  it('a waterfall', async () => {
    const shapes = waterfallFigure(waterfallRows(GET), 720, 8)
    await expect(svg(shapes, 120)).toMatchFileSnapshot(`pictures/waterfall-${theme}.svg`)
  })

  it('a space-time diagram', async () => {
    const shapes = spaceTimeFigure(spaceTimeOf(GET, 720, 420), 720, 420, 8)
    await expect(svg(shapes, 420)).toMatchFileSnapshot(`pictures/space-time-${theme}.svg`)
  })

  it('hops of many lookups', async () => {
    const many = Array.from({ length: 1000 }, (_, i) => lookup(i % 7 === 0 ? 1 : i % 3 === 0 ? 4 : i % 2 === 0 ? 2 : 3))
    await expect(svg(hopsFigure(hopsOf(many, 64), 720, 240), 240, '1,000 lookups')).toMatchFileSnapshot(
      `pictures/hops-${theme}.svg`
    )
  })
})

it('the next trace is the one that ended next', () => {
  const call = (seq: number, trace: number) => ({ type: 'rpc', seq, trace, atMs: seq }) as Recorded
  const routine = { ...call(4, 10), kind: 'maintenance' } as Recorded
  const events = [call(1, 7), call(2, 8), call(3, 7), routine, call(5, 9), { type: 'rpc', seq: 6, atMs: 6 } as Recorded]
  expect(nextTrace(events, 5, -1)?.trace).toBe(7)
  expect(nextTrace(events, 3, -1)).toEqual({ trace: 8, seq: 2, atMs: 2 })
  expect(nextTrace(events, 2, -1)).toBeUndefined()
  expect(nextTrace(events, 3, 1)?.trace).toBe(9)
  expect(nextTrace(events, 5, 1)).toBeUndefined()
})
