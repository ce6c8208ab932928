import { expect, test } from 'vitest'
import type { FaultView } from '../../../shared/model/fault'
import type { NodeState } from '../../../shared/model/types'
import { backWords, deletedWords, parkedRingText, waitingWords } from './parked-ring'
import { nodeView } from '../../test/node-view'

const node = (id: string, kept?: number, state: NodeState = 'running') =>
  nodeView(id, { state, ...(kept === undefined ? {} : { kept }) })

test('an in-memory ring deletes nothing from disk', () => {
  expect(deletedWords({ nodes: [node('a'), node('b', 0)], keys: 60 })).toBe('')
})

test('keys on disk count once however many replicas exist, and those of down nodes count separately', () => {
  const live = [node('a', 60), node('b', 60)]
  expect(deletedWords({ nodes: live, keys: 60 })).toBe(' Saved keys are deleted from disk: 60 keys.')
  expect(deletedWords({ nodes: [...live, node('c', 7, 'crashed')], keys: 60 })).toBe(
    ' Saved keys are deleted from disk: 60 keys, and 7 keys on 1 node that is down.'
  )
  expect(deletedWords({ nodes: [node('c', 7, 'crashed'), node('d', 1, 'failed')], keys: 0 })).toBe(
    ' Saved keys are deleted from disk: 8 keys on 2 nodes that are down.'
  )
})

test('replicas on nodes that are down are not counted as further keys', () => {
  const settings = { bits: 160, successors: 8, stabilizeIntervalMs: 2000, replicas: 3 }
  const down = [node('b', 10, 'crashed'), node('c', 10, 'crashed')]
  const words = ' Saved keys are deleted from disk: 10 keys, and 20 copies on 2 nodes that are down.'
  expect(deletedWords({ nodes: [node('a', 10), ...down], keys: 10, settings })).toBe(words)
  // The nodes went down before replication was turned off.
  const nodes = [node('a', 10), ...down.map((one) => ({ ...one, copies: 0 }))]
  expect(deletedWords({ nodes, keys: 10, settings: { ...settings, replicas: 1 } })).toBe(words)
})

test('a parked ring is deleted too', () => {
  expect(deletedWords({ nodes: [node('a')], keys: 3, aside: { nodes: 8, keys: 60 } })).toBe(
    ' The ring you set aside is deleted too, with its saved data: 8 nodes and 60 keys.'
  )
  expect(deletedWords({ nodes: [], keys: 0, aside: { nodes: 1, keys: 2, down: 5 } })).toContain(
    ': 1 node and 2 keys, and 5 copies on nodes that are down.'
  )
  expect(deletedWords({ nodes: [node('a')], keys: 3, aside: { nodes: 0, keys: 0 } })).toBe(
    ' The ring you set aside is deleted too, with its saved data.'
  )
})

test('starting a temporary ring explains what happens to each ring', () => {
  const ring = { nodes: [node('a'), node('b', undefined, 'crashed'), node('c', undefined, 'left')], keys: 60 }
  expect(parkedRingText(ring, 'you bring it back')).toBe(
    'Your ring (1 node and 60 keys) is set aside unchanged until you bring it back.'
  )
  expect(parkedRingText({ ...ring, aside: { nodes: 8, keys: 9 } }, 'you close the lesson')).toBe(
    'It replaces the current temporary ring. Your ring stays set aside until you close the lesson.'
  )
  expect(waitingWords({ nodes: 8, keys: 1 })).toBe(', in memory only; yours (8 nodes and 1 key) is set aside.')
  expect(waitingWords({ nodes: 0, keys: 0 })).toBe(', in memory only; yours has no live nodes.')
})

test('a ring with nodes in other processes does not return unchanged', () => {
  expect(parkedRingText({ nodes: [node('a'), nodeView('b', { process: { pid: 7 } })], keys: 0 }, 'then')).toBe(
    'Your ring (2 nodes and 0 keys) is set aside until then. Nodes in other processes return inside the lab.'
  )
})

test('faults that were set together are named once, and at most three are named', () => {
  const cut = (title: string): FaultView => ({
    fault: 'f1',
    group: 'g1',
    title,
    what: { kind: 'cut', from: 'a', to: null },
    state: 'on',
    setAtMs: 0,
    sinceMs: 0,
    startsAtMs: null,
    endsAtMs: null,
    when: null,
    flap: null
  })
  const textWith = (...titles: string[]) => parkedRingText({ nodes: [], keys: 0, faults: titles.map(cut) }, 'then')
  expect(textWith('partition', 'partition')).toMatch(/ This fault ends: partition\.$/)
  expect(textWith('a', 'b', 'c')).toMatch(/ These faults end: a; b; c\.$/)
  expect(textWith('a', 'b', 'c', 'd', 'e')).toMatch(/ These faults end: a; b; c; and 2 more\.$/)
})

test('a restored ring reports its live and down nodes separately', () => {
  expect(backWords({ nodes: ['a', 'b'], down: 0 })).toBe('Your ring is back: 2 nodes')
  expect(backWords({ nodes: ['a'], down: 2 })).toBe('Your ring is back: 1 node, 2 down')
  expect(backWords({ nodes: [], down: 0 })).toBe('The lab is empty again')
})
