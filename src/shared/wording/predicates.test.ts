import { expect, test } from 'vitest'
import type { PredicateName, PredicateView } from '../model/types'
import { eventWords } from './events'
import { verdict, VIOLATIONS } from './predicates'

const NAMES = Object.keys(VIOLATIONS) as PredicateName[]
const views = (levels: Partial<Record<PredicateName, PredicateView['level']>>): PredicateView[] =>
  NAMES.map((name) => ({ name, title: name, level: levels[name] ?? 'holds', sinceMs: 0, seq: null, nodes: [] }))

test('the verdict counts what holds, what heals and what is broken', () => {
  expect(verdict(views({}))).toBe('11 of 11 predicates hold')
  expect(verdict(views({ L0: 'healing' }))).toBe('10 of 11 predicates hold, 1 healing')
  expect(verdict(views({ L0: 'healing', I1: 'broken', D3: 'broken' }))).toBe(
    '8 of 11 predicates hold, 1 healing, 2 broken'
  )
})

test('the log line of an invariant says in words what is wrong, with its code, duration and nodes', () => {
  const nodes = ['aaaa1111', 'bbbb2222']
  const frame = { seq: 9, atMs: 2_300, name: 'L0' as const, nodes, since: 1_500, cause: 7 }
  expect(eventWords({ ...frame, type: 'invariant-broken', level: 'healing' })).toEqual({
    kind: 'invariant healing',
    text: 'Some successor lists or predecessors are out of date (L0): 2 nodes, aaaa bbbb',
    tone: 'warn',
    nodes: ['aaaa1111', 'bbbb2222']
  })
  expect(eventWords({ ...frame, type: 'invariant-broken', level: 'broken', nodes: [] })).toMatchObject({
    kind: 'invariant broken',
    text: 'Some successor lists or predecessors are out of date (L0)',
    tone: 'bad'
  })
  expect(eventWords({ ...frame, type: 'invariant-restored' })).toMatchObject({
    kind: 'invariant holds',
    text: 'Every successor list and predecessor is correct again (L0), after 0.8 s',
    tone: 'ok'
  })
})
