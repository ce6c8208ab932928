import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { LabState, NodeView } from '../../../shared/model/types'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { rpcCsv } from '../exports/csv'
import type { ReportEvidence } from '../exports/evidence'
import { otlpJson } from '../exports/otlp'
import { htmlReport } from '../exports/report'
import { shivizLog } from '../exports/shiviz'

const [A, B, C] = ['a', 'b', 'c'].map((digit) => digit.repeat(40)) as [string, string, string]

const call = (rpc: number, more: Partial<TracedRpc>): TracedRpc => ({
  rpc,
  parent: 0,
  trace: 1,
  kind: 'request',
  from: A,
  to: B,
  method: 'route',
  startedMs: rpc,
  tookMs: 10,
  ok: true,
  hop: 0,
  lamportSent: rpc,
  lamportReceived: rpc + 5,
  thereMs: 2,
  queueMs: 1,
  handlerMs: 5,
  seq: 0,
  ...more
})

/** A calls B, which calls C; then A calls C, which does not answer. */
const RPCS: TracedRpc[] = [
  call(3, { parent: 2, hop: 1, from: B, to: C, startedMs: 105, tookMs: 2, thereMs: 0.5, queueMs: 0, handlerMs: 1 }),
  call(2, { startedMs: 100 }),
  call(4, {
    to: C,
    method: 'write, "quoted"',
    startedMs: 120,
    ok: false,
    error: 'timeout',
    thereMs: null,
    queueMs: null,
    handlerMs: null
  })
]

const node = (id: string, state: NodeView['state']): NodeView =>
  ({ id, address: '<b>&', state, keys: 1, predecessor: A, successors: [B], fingers: [] }) as unknown as NodeView
const STATE = {
  startedAt: 1_000_000,
  settings: { bits: 160 },
  health: {
    sentence: '3 nodes <script>alert(1)</script>',
    predicates: [{ name: 'I1', title: 'x', level: 'holds', nodes: [] }]
  },
  nodes: [node(A, 'running'), node(B, 'running'), node(C, 'crashed')]
} as unknown as LabState
const EVIDENCE: ReportEvidence = {
  clock: { clock: { rate: 1, paused: false } },
  writer: 'torus-lab 1.2.3',
  fromMs: 0,
  toMs: 200,
  state: STATE,
  events: [
    {
      type: 'peer-dead',
      node: A,
      peer: C,
      evidence: 'timeout',
      seq: 9,
      atMs: 131,
      by: { trace: 1, kind: 'request', rpc: 4 }
    }
  ],
  rpcs: RPCS
}

test('ShiViz: events match the documented expression, and a receiver’s vector clock includes the sender’s', () => {
  const [, expression = ''] =
    /its parser expression is `([^`]+)`/.exec(readFileSync('docs/learn/time-travel.md', 'utf8')) ?? []
  const text = [...shivizLog(EVIDENCE)].join('')
  const events = [...text.matchAll(new RegExp(expression, 'g'))].map(({ groups }) => ({
    host: groups?.['host'] as string,
    clock: JSON.parse(groups?.['clock'] as string) as Record<string, number>,
    event: groups?.['event'] as string
  }))
  // Four for each call that was answered, two for one that was not, and the death.
  expect(events).toHaveLength(2 * 4 + 2 + 1)
  expect(text.split('\n')).toHaveLength(2 + 2 * events.length + 1)
  for (const host of ['aaaaaaaa', 'bbbbbbbb', 'cccccccc']) {
    const own = events.filter((event) => event.host === host).map(({ clock }) => clock[host])
    expect(own).toEqual(own.map((_, i) => i + 1))
  }
  const at = (host: string, what: string) => events.find((event) => event.host === host && event.event.includes(what))
  expect(at('bbbbbbbb', 'asked by aaaaaaaa')?.clock).toEqual({ aaaaaaaa: 1, bbbbbbbb: 1 })
  expect(at('cccccccc', 'asked by bbbbbbbb')?.clock).toEqual({ aaaaaaaa: 1, bbbbbbbb: 2, cccccccc: 1 })
  expect(at('aaaaaaaa', 'answer of bbbbbbbb')?.clock['cccccccc']).toBe(2)
  expect(at('aaaaaaaa', 'failed: timeout')?.clock['cccccccc']).toBe(2)
})

test('ShiViz: a file starts with its parser expression and an empty delimiter', () => {
  const [expression = '', delimiter, ...lines] = [...shivizLog(EVIDENCE)].join('').split('\n')
  expect(readFileSync('docs/learn/time-travel.md', 'utf8')).toContain(`\`${expression}\``)
  expect(delimiter).toBe('')
  // ShiViz anchors the expression of a file.
  expect(lines.join('\n').match(new RegExp(`^${expression}$`, 'gm'))).toHaveLength(2 * 4 + 2 + 1)
})

test('OTLP: calls are spans of their traces, each a child of its cause', () => {
  const { resourceSpans } = JSON.parse([...otlpJson(EVIDENCE)].join('')) as {
    resourceSpans: { resource: object; scopeSpans: { spans: { [name: string]: string | number }[] }[] }[]
  }
  const spans = resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans))
  const ids = new Set(spans.map((span) => span['spanId']))
  expect(ids.size).toBe(spans.length)
  expect(spans.every((span) => span['traceId'] === '1'.padStart(32, '0'))).toBe(true)
  expect(spans.every((span) => String(span['spanId']).length === 16)).toBe(true)
  // Every parent is there; the trace itself has none.
  const parents = spans.map((span) => span['parentSpanId'])
  expect(parents.filter((parent) => parent === undefined)).toHaveLength(1)
  expect(parents.every((parent) => parent === undefined || ids.has(parent))).toBe(true)
  const inner = spans.find((span) => span['spanId'] === '3'.padStart(16, '0'))
  expect(inner?.['parentSpanId']).toBe(`8${'2'.padStart(15, '0')}`)
  expect(inner?.['startTimeUnixNano']).toBe('1000105000000')
  expect(spans.filter((span) => span['kind'] === 2)).toHaveLength(2)
})

test('OTLP: a call without a cause is the root of its trace, and not its own parent', () => {
  const alone = call(7, { trace: 7 })
  const below = call(8, { trace: 7, parent: 7, hop: 1, from: B, to: C })
  const { resourceSpans } = JSON.parse([...otlpJson({ ...EVIDENCE, rpcs: [alone, below] })].join('')) as {
    resourceSpans: { scopeSpans: { spans: { spanId: string; parentSpanId?: string }[] }[] }[]
  }
  const spans = resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans))
  const ids = spans.map(({ spanId }) => spanId)
  expect(new Set(ids).size).toBe(ids.length)
  expect(spans.filter(({ spanId, parentSpanId }) => spanId === parentSpanId)).toEqual([])
  expect(spans.filter(({ parentSpanId }) => parentSpanId === undefined).map(({ spanId }) => spanId)).toEqual([
    '7'.padStart(16, '0')
  ])
})

test('CSV: a line for each call, unknown cells empty, quotes doubled', () => {
  const lines = [...rpcCsv(RPCS)].join('').split('\r\n')
  expect(lines).toHaveLength(5)
  expect(lines[0]?.startsWith('rpc,parent,trace,kind,hop,from,to,method,startedMs')).toBe(true)
  expect(lines[1]).toBe(`3,2,1,request,1,${B},${C},route,105,2,0.500,0,1,true,,3,8,0`)
  expect(lines[3]).toContain(`"write, ""quoted""",120,10,,,,false,timeout,`)
})

test('the page needs no network and escapes text', () => {
  const page = htmlReport(EVIDENCE)
  expect(page).toContain('<svg')
  expect(page).toContain('3 nodes &lt;script&gt;')
  expect(page).not.toContain('<script')
  expect(page).not.toMatch(/(src|href)=/)
  expect(page).toContain("default-src 'none'")
  expect(page).toContain('&lt;b&gt;&amp;')
})

test('the page does not name the padding of a successor list as a node', () => {
  const padding = (BigInt(`0x${C}`) + 1n).toString(16)
  const nodes = STATE.nodes.map((node) => ({ ...node, successors: [C, padding] }))
  expect(htmlReport({ ...EVIDENCE, state: { ...STATE, nodes } })).toMatch(/<td>c+ padding<\/td>/)
})

test('the page describes events in words, and routine ones do not displace an action', () => {
  const action = {
    type: 'user' as const,
    action: 'node.crash' as const,
    text: 'crash bbbb',
    nodes: [B],
    seq: 1,
    atMs: 1
  }
  const routine = Array.from({ length: 600 }, (_, i) => ({
    ...{ type: 'peer-dead' as const, node: A, peer: B, evidence: 'timeout' as const },
    ...{ seq: i + 2, atMs: i + 2 }
  }))
  const [, table] = htmlReport({ ...EVIDENCE, events: [action, ...routine] }).split('What happened')
  expect(table).toContain('500 of 601 events')
  expect(table).toContain('crash bbbb')
  expect(table).toContain('aaaa gave up on bbbb: no answer in time')
  expect(table).not.toContain('{')
})
