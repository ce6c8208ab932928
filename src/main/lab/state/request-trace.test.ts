import { expect, test } from 'vitest'
import type { Hop, LookupView, NodeView } from '../../../shared/model/types'
import { RpcLog } from '../../../shared/recording/rpc-columns'
import { ScaledTime } from '../../util/scaled-time'
import { RequestTraces } from './request-trace'
import { IdealRing } from '../../invariants/ideal-ring'
import { idSpace } from '../../../shared/ring/ids'

const RING = ['10', '30', '50', '70']
const TRACE = 7

/** Nodes of which 50 owns (30, 50] with copies at 70 and 10. */
function modelOf(states: Record<string, NodeView['state']>, sides?: string[][]) {
  const members = ['50', '70', '10'].map((id) => ({ id, life: '' }))
  const views = [{ start: '30', end: '50', epoch: 1, members, state: 'serving' }]
  const nodes = RING.map((id) => [id, { id, state: states[id] ?? 'running', ...(id === '50' ? { views } : {}) }])
  const log = new RpcLog()
  let onCalls: (calls: unknown) => void = () => {}
  const model = {
    nodes: new Map(nodes as [string, NodeView][]),
    truth: new IdealRing(idSpace(8), 3, RING),
    health: { sides: sides?.map((side) => ({ nodes: side })) },
    requests: new Map(),
    atMs: () => 0,
    nodeTime: new ScaledTime({ now: () => 0, deadline: () => () => undefined }),
    listenCalls: (listener: typeof onCalls) => void (onCalls = listener)
  }
  const traces = new RequestTraces(model as never, { next: Math.random })
  const called = (to: string, error?: string): void => {
    const call = {
      type: 'rpc',
      rpc: 1,
      trace: TRACE,
      parent: 0,
      kind: 'request',
      from: '50',
      to,
      method: 'confirm'
    } as const
    const end = { startedMs: 0, tookMs: 2, ok: error === undefined, ...(error === undefined ? {} : { error }) }
    log.add({ ...call, ...end }, 1, {
      hop: 0,
      lamportSent: 0,
      lamportReceived: 0,
      thereMs: 0,
      queueMs: 0,
      handlerMs: 0
    })
    onCalls(log.take())
  }
  return { traces, called }
}

const hop = (from: string, to: string, via: Hop['via'], facts: Partial<Hop> = {}): Hop => ({
  from,
  to,
  via,
  tookMs: 1,
  ok: true,
  ...facts
})
const lookup = (facts: Partial<LookupView>): LookupView =>
  ({
    op: 'get',
    key: 'k',
    target: '42',
    origin: '10',
    owner: '50',
    path: [],
    atMs: 0,
    tookMs: 3,
    ok: true,
    result: 'found',
    trace: TRACE,
    ...facts
  }) as LookupView

test('every contacted node is listed with its outcome: the route, the owner and its replicas', () => {
  const { traces, called } = modelOf({})
  const path = [hop('10', '30', 'finger'), hop('30', '70', 'owner'), hop('70', '50', 'predecessor')]
  const rolesOf = (): string[] =>
    (traces.whole(lookup({ path })).asked ?? []).map(({ node, role, answer }) => `${node} ${role} ${answer}`)
  const route = ['30 way answered', '70 owner refused', '50 owner answered']
  expect(rolesOf()).toEqual(route)
  called('10')
  expect(rolesOf()).toEqual([...route, '70 copy open', '10 copy answered'])
  called('70', 'timeout')
  expect(rolesOf()).toEqual([...route, '70 copy late', '10 copy answered'])
  const own = traces.whole(lookup({ origin: '50', trace: 8 }))
  expect(own.asked).toEqual([{ node: '50', by: '50', role: 'owner', answer: 'answered', tookMs: 3 }])
  expect(own.stopped).toBeUndefined()
})

test.each([
  [
    'a cut',
    {},
    [
      ['50', '70'],
      ['10', '30']
    ],
    'Its owner, N80, is on the other side of the partition.'
  ],
  ['copies that are gone', { '50': 'crashed', '70': 'crashed' }, undefined, '2 of its 3 copies are out of reach.'],
  ['a hung node', { '50': 'hung' }, undefined, 'N80 is hung and never answers.'],
  ['a node that is gone', { '50': 'crashed' }, undefined, 'N80 is gone, and no node has taken over yet.'],
  ['a live but slow node', {}, undefined, 'N80 did not answer in time.']
] as const)('a request that failed says where and why: %s', (_, states, sides, why) => {
  const { traces } = modelOf(
    states,
    sides?.map((side) => [...side])
  )
  const path = [hop('10', '30', 'finger'), hop('30', '50', 'owner', { ok: false, end: 'late' })]
  const { stopped } = traces.whole(lookup({ ok: false, owner: null, path, result: 'owner not reached' }))
  expect(stopped).toMatchObject({ at: '30', next: '50', why })
  expect(stopped?.help).not.toBe('')
  expect(stopped?.copies.map(({ node }) => node)).toEqual(['50', '70', '10'])
})

test.each([
  ['with copies', '50', 'Try again soon: other nodes will take over.'],
  ['without copies', '30', 'Resume it, or declare it gone.']
])('the advice about a hung owner %s fits the case', (_, owner, help) => {
  const { traces } = modelOf({ [owner]: 'hung' })
  const path = [hop('10', owner, 'owner', { ok: false, end: 'late' })]
  expect(traces.whole(lookup({ ok: false, owner: null, target: owner, path })).stopped?.help).toBe(help)
})

test('a request is known by its trace while it is under way', async () => {
  const requests = new Map()
  const traces = new RequestTraces({ requests, listenCalls: () => undefined } as never, { next: Math.random })
  const request = { op: 'get', key: 'k', target: '42', origin: null } as const
  await traces.during(request, async (trace) => expect(requests.get(trace)).toBe(request))
  expect(requests.size).toBe(0)
})

test('a node that redirects a request to its origin has refused it', () => {
  const path = [hop('10', '50', 'owner', { ok: false, end: 'late' }), hop('10', '30', 'owner')]
  const contacted = modelOf({}).traces.contacted(lookup({ origin: '50', path, ok: true }))
  expect(contacted.map(({ node, answer }) => `${node} ${answer}`)).toEqual(['50 late', '30 refused', '50 answered'])
})
