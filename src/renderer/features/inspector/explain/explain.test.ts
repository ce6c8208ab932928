import { expect, it } from 'vitest'
import type { LabEvent, Recorded } from '../../../../shared/model/events'
import type { KeyChange } from '../../../../shared/recording/types'
import type { LabState, LookupView, NodeState, NodeView } from '../../../../shared/model/types'
import { causesOf } from '../../../state/text/causes'
import { detailFrom, trueFingers } from '../../../state/model/truth'
import { bestPath, hopTruths, hopVerdict, liveIds } from './hop-truth'
import { historyOf, placementReason } from './key-history'
import { effectTree, lastOf, otherEnd } from './repairs'
import { wrongBeliefs } from './stale-beliefs'
import { nodeView } from '../../../test/node-view'

const log = (...events: [number, LabEvent][]): Recorded[] =>
  events.map(([atMs, event], i) => ({ ...event, seq: i + 1, atMs }))

const node = (id: string, state: NodeState = 'running', changes: Partial<NodeView> = {}): NodeView =>
  nodeView(id, { state, ...changes })

const change = (atMs: number, one: string, did: KeyChange['did'], version: string): KeyChange => ({
  atMs,
  node: one,
  did,
  version,
  deleted: false,
  size: 1
})

const crash = (id: string, atMs: number): [number, LabEvent] => [
  atMs,
  { type: 'node-state', node: id, address: '', before: 'running', after: 'crashed' }
]

it('describes the history of a key: written, handed off, dropped, lost with a node', () => {
  const handOff: LabEvent = {
    type: 'transfer',
    transfer: 't1',
    phase: 'committed',
    cause: 'join',
    from: '40aa',
    to: '30aa',
    start: '2000',
    end: '30aa',
    total: 3,
    moved: 3,
    tookMs: 8
  }
  const events = log([100, handOff], crash('30aa', 900))
  const changes = [
    change(10, '40aa', 'took', '5.0.40aa'),
    change(95, '30aa', 'took', '5.0.40aa'),
    change(105, '40aa', 'dropped', '5.0.40aa'),
    change(901, '30aa', 'dropped', '5.0.40aa')
  ]
  const steps = historyOf({ changes }, '2aaa', events)
  expect(steps.map(({ nodes, text, tone, event }) => [nodes.join(), text, tone, event?.seq])).toEqual([
    ['40aa', 'written here', 'ok', undefined],
    ['30aa', 'copied here from 40aa (join)', 'move', 1],
    ['40aa', 'dropped after the hand-off; 30aa holds it', 'plain', 1],
    ['30aa', 'lost with this node, which crashed; no copy is left', 'bad', 2]
  ])
  const row = { key: 'k', id: '2aaa', owner: '30aa', holders: ['30aa'], size: 1, expiresAt: null }
  expect(placementReason(row, steps, row.owner)).toBe(
    '30aa is the first live node at or after its id: copied from 40aa (join).'
  )
  expect(placementReason({ ...row, holders: [] }, steps, row.owner)).toBe('30aa should hold it but does not yet.')
  expect(placementReason(null, steps, null)).toBe('No running node holds it.')

  // The transfer explains the copy that was lost, and not a later one.
  const rewritten = historyOf({ changes: [...changes, change(2000, '30aa', 'took', '9.0.30aa')] }, '2aaa', events)
  expect(placementReason(row, rewritten, row.owner)).toMatch(/: it was written there\.$/)
})

it('merges parallel copies of one write, and lists a newer version separately', () => {
  const changes = [
    change(10, '40aa', 'took', '5.0.40aa'),
    change(11, '50aa', 'took', '5.0.40aa'),
    change(12, '60aa', 'took', '5.0.40aa'),
    change(500, '40aa', 'replaced', '9.0.40aa')
  ]
  const steps = historyOf({ changes }, '2aaa', [])
  expect(steps.map(({ nodes, text }) => [nodes.length, text])).toEqual([
    [1, 'written here'],
    [1, 'copied here from 40aa'],
    [1, 'copied here'],
    [1, 'overwritten here']
  ])
})

const transfer = (phase: 'started' | 'committed', tookMs: number, more: object = {}): LabEvent => ({
  ...{ type: 'transfer', transfer: 't1', cause: 'repair', from: '40aa', to: '50aa', start: '2000', end: '40aa' },
  ...{ phase, total: 1, moved: 1, tookMs, ...more }
})

it.each([
  [90, 'copied here from 40aa'],
  [110, 'copied here from 40aa (repair)'],
  [2110, 'copied here from 40aa']
])('explains a copy at %i ms only by a transfer that was running, also in slow motion', (atMs, text) => {
  const events = log([100, transfer('started', 0)], [2100, transfer('committed', 200)])
  const changes = [change(10, '40aa', 'took', '5.0.40aa'), change(atMs, '50aa', 'took', '5.0.40aa')]
  expect(historyOf({ changes }, '2aaa', events).at(-1)?.text).toBe(text)
})

it.each([
  ['a copy that it reports late', 10, 'committed', [], 'copied here from 40aa (repair)'],
  ['the copy of a later put', 121, 'committed', [], 'copied here from 40aa'],
  ['a copy after a failed transfer', 10, 'failed', [], 'copied here from 40aa'],
  ['a copy that it had dropped since', 10, 'committed', ['took', 'dropped'], 'copied here from 40aa']
] as const)('for a node in its own process, explains %s', (_, writtenAtMs, phase, earlier, text) => {
  const events = log([100, transfer('started', 0)], [120, transfer('committed', 20, { phase })])
  const own = [...earlier, 'took' as const].map((did, i) => change(400 + i * 100, '50aa', did, '5.0.40aa'))
  const changes = [change(writtenAtMs, '40aa', 'took', '5.0.40aa'), ...own]
  const nodes = [node('50aa', 'running', { process: { pid: 1 }, startedAtMs: 90 })]
  expect(historyOf({ changes }, '2aaa', events, nodes).at(-1)?.text).toBe(text)
})

it.each([
  ['sent only replicas', 10, 'copies'],
  ['ended before the node had the key', 200, 'ownership']
])('does not explain a drop by a transfer that %s', (_, tookAtMs, brings) => {
  const changes = [change(tookAtMs, '40aa', 'took', '5.0.40aa'), change(900, '40aa', 'dropped', '5.0.40aa')]
  const steps = historyOf({ changes }, '2aaa', log([100, transfer('committed', 8, { brings })]))
  expect(steps.at(-1)?.text).toBe('dropped here; no copy is left')
})

it('says that a copy was read from disk in each of the runs of its node', () => {
  const start: LabEvent = { type: 'node-state', node: '40aa', address: '', before: null, after: 'starting' }
  const events = log([11, start], crash('40aa', 500), [901, { ...start, before: 'crashed' }])
  const changes = (['took', 'dropped', 'took'] as const).map((did, i) => change([10, 501, 900][i]!, '40aa', did, '5.0'))
  const steps = historyOf({ changes }, '2aaa', events, [node('40aa', 'running', { startedAtMs: 901 })])
  expect(steps.map(({ text, event }) => [text, event?.seq])).toEqual([
    ['read from disk', 1],
    ['lost with this node, which crashed; no copy is left', 2],
    ['read from disk', 3]
  ])
  const row = { key: 'k', id: '2aaa', owner: '40aa', holders: ['40aa'], size: 1, expiresAt: null }
  expect(placementReason(row, steps, '40aa')).toMatch(/: it was read from disk\.$/)
})

// Stoica et al., §4.2, figure 4: N8 looks up K54 via N42 and N51; N56 owns it.
const PAPER = [1, 8, 14, 21, 32, 38, 42, 48, 51, 56].map((id) => id.toString(16).padStart(2, '0'))
const settings = { bits: 6, successors: 1, stabilizeIntervalMs: 2000 }

it('takes the route of the paper when all pointers are correct', () => {
  const path = bestPath(PAPER, { op: 'get', origin: '08', target: '36' }, settings)
  expect(path.map((id) => Number.parseInt(id, 16))).toEqual([42, 51, 56])
  expect(bestPath(PAPER, { op: 'get', origin: '38', target: '36' }, settings)).toEqual([])
})

it('compares the pointer that each hop used with the correct one', () => {
  const nodes = PAPER.map((id) => {
    const fingers = trueFingers(PAPER, id, 6)
    // N8 has not learned of N42 yet, and still points to N51, which crashed.
    return node(id, id === '33' ? 'crashed' : 'running', {
      fingers: id === '08' ? fingers.map((span) => (span.from === 5 ? { ...span, node: '30' } : span)) : fingers,
      successors: detailFrom([], node(id), 1, 6).truth.successors
    })
  })
  const lookup = {
    target: '36',
    origin: '08',
    path: [
      { from: '08', to: '30', via: 'finger', exponent: 5, tookMs: 1, ok: true },
      { from: '30', to: '33', via: 'finger', exponent: 1, tookMs: 1, ok: false }
    ]
  } as unknown as LookupView
  const truths = hopTruths(lookup, { nodes, settings } as unknown as LabState)
  expect(truths.map(({ truth, verdict, best }) => [truth, verdict, best])).toEqual([
    ['2a', 'wrong', '2a'],
    ['38', 'dead', '38']
  ])
  expect(truths.map(hopVerdict)).toEqual(['the correct node was N42', 'N51 was down; correct pointers lead to N56'])
  expect(liveIds(nodes)).not.toContain('33')

  // A node that is cut off cannot be the correct one.
  const sides = [liveIds(nodes).filter((id) => id !== '2a'), ['2a']].map((ids) => ({ nodes: ids }))
  const [hop] = hopTruths(lookup, { nodes, settings, health: { sides } } as unknown as LabState)
  expect([hop?.verdict, hop?.best]).toEqual(['right', '30'])
})

it.each([
  ['joined', 'starting', { ok: true }],
  ['crashed', 'running', { ok: false, end: 'gone' }]
] as const)('judges no hop if a node on the route %s during the request', (_, state, outcome) => {
  const nodes = PAPER.map((id) => node(id, id === '0e' ? state : 'running'))
  const path = [{ from: '08', to: '0e', via: 'owner', tookMs: 1, ...outcome }]
  const lookup = { target: '0a', origin: '08', path } as unknown as LookupView
  expect(hopTruths(lookup, { nodes, settings } as unknown as LabState)).toEqual([])
})

it('does not compare a redirect with the predecessor of the node that sent it', () => {
  const nodes = PAPER.map((id) => node(id, 'running'))
  const path = [{ from: '0e', to: '15', via: 'predecessor', tookMs: 1, ok: true }]
  const lookup = { target: '0a', origin: '08', path } as unknown as LookupView
  expect(hopTruths(lookup, { nodes, settings } as unknown as LabState).map(hopVerdict)).toEqual([''])
})

it('says since when a pointer is wrong, and why', () => {
  const events = log(
    [10, { type: 'successors-changed', node: '10', before: ['20'], after: ['20', '30'], cause: 'stabilize' }],
    crash('20', 50),
    [70, { type: 'node-state', node: '38', address: '', before: 'starting', after: 'joining' }]
  )
  const view = node('10', 'running', { predecessor: '38', successors: ['20', '30'] })
  const nodes = [view, node('20', 'crashed'), node('30'), node('38')]
  const { truth } = detailFrom(nodes, view, 2, 6)
  const wrong = wrongBeliefs(view, truth, { nodes, events, settings: { bits: 6, successors: 2 } })
  expect(wrong.map(({ label, text, sinceMs, event }) => [label, text, sinceMs, event?.seq])).toEqual([
    ['successor 1', 'points to N32, which crashed', 50, 2],
    ['successor list', 'lacks N56', 70, 3]
  ])
  expect(
    wrongBeliefs({ ...view, successors: ['30', '38'] }, truth, { nodes, events, settings: { bits: 6, successors: 2 } })
  ).toEqual([])
})

it('does not say that padding points to a node', () => {
  const view = node('10', 'running', { predecessor: '30', successors: ['30', '31'] })
  const nodes = [view, node('30')]
  const lab = { nodes, events: [], settings: { bits: 6, successors: 2 } }
  const [first] = wrongBeliefs(view, detailFrom(nodes, view, 2, 6).truth, lab)
  expect(first).toMatchObject({ label: 'successor 2', text: 'is padding' })
})

it('dates a wrong first successor from the join of the node that it skips', () => {
  const events = log([70, { type: 'node-state', node: '20', address: '', before: 'starting', after: 'joining' }])
  const view = node('10', 'running', { predecessor: '30', successors: ['30'] })
  const nodes = [view, node('20'), node('30')]
  const { truth } = detailFrom(nodes, view, 2, 6)
  const [first] = wrongBeliefs(view, truth, { nodes, events, settings: { bits: 6, successors: 2 } })
  expect(first).toMatchObject({ label: 'successor 1', text: 'points to N48; should be N32', sinceMs: 70 })
})

it('dates a missing successor from the crash that made room for it, not from its own join', () => {
  const joined = (id: string, atMs: number): [number, LabEvent] => [
    atMs,
    { type: 'node-state', node: id, address: '', before: 'starting', after: 'joining' }
  ]
  const events = log(joined('38', 2400), joined('3c', 2500), crash('20', 15_500), crash('30', 18_000))
  const view = node('10', 'running', { predecessor: '3c', successors: ['20', '30'] })
  const nodes = [view, node('20', 'crashed'), node('30', 'crashed'), node('38'), node('3c')]
  const { truth } = detailFrom(nodes, view, 2, 6)
  const wrong = wrongBeliefs(view, truth, { nodes, events, settings: { bits: 6, successors: 2 } })
  expect(wrong.map(({ text, sinceMs }) => [text, sinceMs])).toEqual([
    ['points to N32, which crashed', 15_500],
    ['lacks N56', 15_500],
    ['points to N48, which crashed', 18_000],
    ['lacks N60', 18_000]
  ])
})

it('builds the tree of the effects of a crash, and merges similar events', () => {
  const dead = (by: string, atMs: number): [number, LabEvent] => [
    atMs,
    { type: 'peer-dead', node: by, peer: '20', evidence: 'refused' }
  ]
  const events = log(crash('20', 50), dead('10', 60), dead('30', 61), dead('38', 62), [
    70,
    { type: 'successors-changed', node: '10', before: ['20', '30'], after: ['30', '38'], cause: 'dead' }
  ])
  const tree = effectTree(1, events, causesOf(events))
  expect(tree.map(({ event, count, branches }) => [event.seq, count, branches.map((one) => one.event.seq)])).toEqual([
    [2, 1, [5]],
    [3, 2, []]
  ])
  expect(lastOf(tree, 50)).toBe(70)
  expect(lastOf([], 50)).toBe(50)
})

it('pairs the violation of a predicate with its recovery', () => {
  const broke = (level: 'healing' | 'broken'): LabEvent => ({
    type: 'invariant-broken',
    name: 'L0',
    level,
    nodes: [],
    since: 1,
    cause: null
  })
  const held: LabEvent = { type: 'invariant-restored', name: 'L0', nodes: [], since: 1, cause: null }
  const events = log(
    [1, broke('healing')],
    [2, held],
    [3, broke('healing')],
    [4, broke('broken')],
    [5, held],
    [6, broke('healing')]
  )
  const other = (i: number): number | undefined =>
    otherEnd(events[i] as Extract<Recorded, { type: 'invariant-broken' }>, events)?.seq
  expect([0, 1, 2, 3, 4, 5].map(other)).toEqual([2, 1, 5, 5, 3, undefined])
})
