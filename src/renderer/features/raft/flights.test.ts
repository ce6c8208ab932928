import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/events'
import type { EventFields } from '../../../shared/services/words'
import { FLIGHT_MS, flightsAfter } from './flights'

let seq = 0
const raft = (node: string, what: string, facts: EventFields): Recorded => ({
  ...({ type: 'service', service: 'raft', node, what, facts } as const),
  ...{ seq: ++seq, atMs: 0 }
})
const call = (method: string, from: string, to: string): Recorded => ({
  ...({ type: 'rpc', from, to, method, ok: true, startedMs: 0, tookMs: 1 } as const),
  ...{ seq: ++seq, atMs: 0 }
})
const shown = (...events: Recorded[]): string[] =>
  flightsAfter([], events, ['a', 'b'], 0).map((one) => `${one.startMs / FLIGHT_MS} ${one.from}>${one.to} ${one.label}`)

test('the messages of an election are labelled, and fly in the order of their causes', () => {
  expect(
    shown(
      raft('a', 'pre-vote-requested', { term: 2, to: ['b'] }),
      raft('b', 'pre-vote', { for: 'a' }),
      raft('a', 'vote-requested', { term: 2, to: ['b'] }),
      raft('b', 'vote', { for: 'a' }),
      raft('b', 'stored', { leader: 'a', first: 5, index: 5 }),
      call('raftAppend', 'a', 'b')
    )
  ).toEqual([
    '0 a>b PreVote 2',
    '1 b>a pre-vote',
    '2 a>b RequestVote 2',
    '3 b>a vote',
    '4 a>b AppendEntries 5',
    '5 b>a stored 5'
  ])
})

test('heartbeats fly one at a time; Chord and other groups are left out', () => {
  const beat = () => call('raftAppend', 'a', 'b')
  expect(shown(call('notify', 'a', 'b'), call('raftAppend', 'c', 'd'), beat(), beat())).toEqual(['0 a>b AppendEntries'])
})
