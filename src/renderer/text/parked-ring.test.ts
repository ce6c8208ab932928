import { expect, test } from 'vitest'
import type { NodeState } from '../../shared/model'
import { backWords, deletedWords, parkedRingText, waitingWords } from './parked-ring'
import { nodeView } from '../test/node-view'

const node = (id: string, kept?: number, state: NodeState = 'running') =>
  nodeView(id, { state, ...(kept === undefined ? {} : { kept }) })

test('a ring in memory takes nothing with it', () => {
  expect(deletedWords({ nodes: [node('a'), node('b', 0)], keys: 60 })).toBe('')
})

test('keys on disk are counted once, however many copies there are, and those of nodes that are down apart', () => {
  const live = [node('a', 60), node('b', 60)]
  expect(deletedWords({ nodes: live, keys: 60 })).toBe(' What is kept on disk is deleted: 60 keys.')
  expect(deletedWords({ nodes: [...live, node('c', 7, 'crashed')], keys: 60 })).toBe(
    ' What is kept on disk is deleted: 60 keys, and 7 keys of 1 node that is down.'
  )
  expect(deletedWords({ nodes: [node('c', 7, 'crashed'), node('d', 1, 'failed')], keys: 0 })).toBe(
    ' What is kept on disk is deleted: 8 keys of 2 nodes that are down.'
  )
})

test('a ring that waits is deleted too', () => {
  expect(deletedWords({ nodes: [node('a')], keys: 3, aside: { nodes: 8, keys: 60 } })).toBe(
    ' Your own ring, which waits, is deleted too, with what it keeps on disk: 8 nodes and 60 keys.'
  )
  expect(deletedWords({ nodes: [], keys: 0, aside: { nodes: 1, keys: 2, down: 5 } })).toContain(
    ': 1 node and 2 keys, and 5 keys of nodes that are down.'
  )
  expect(deletedWords({ nodes: [node('a')], keys: 3, aside: { nodes: 0, keys: 0 } })).toBe(
    ' Your own ring, which waits, is deleted too, with what it keeps on disk.'
  )
})

test('who tries something out is told what becomes of which ring', () => {
  const ring = { nodes: [node('a'), node('b', undefined, 'crashed'), node('c', undefined, 'left')], keys: 60 }
  expect(parkedRingText(ring, 'you bring it back')).toBe(
    'Yours with 1 node and 60 keys is set aside as it is until you bring it back.'
  )
  expect(parkedRingText({ ...ring, aside: { nodes: 8, keys: 9 } }, 'you close the lesson')).toBe(
    'The one that is there now is for trying out too, and ends; your own stays set aside until you close the lesson.'
  )
  expect(waitingWords({ nodes: 8, keys: 1 })).toBe(', in memory only; yours with 8 nodes and 1 key waits.')
  expect(waitingWords({ nodes: 0, keys: 0 })).toBe(', in memory only; yours has no live nodes.')
})

test('a ring that is back is told with its nodes, those that are down apart', () => {
  expect(backWords({ nodes: ['a', 'b'], down: 0 })).toBe('Your ring is back: 2 nodes')
  expect(backWords({ nodes: ['a'], down: 2 })).toBe('Your ring is back: 1 node, 2 down')
  expect(backWords({ nodes: [], down: 0 })).toBe('The lab is empty again')
})
