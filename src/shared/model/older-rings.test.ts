import { expect, test } from 'vitest'
import type { LabEvent, Recorded } from './events'
import { derivedAfter, NOTHING_DERIVED } from './older-rings'
import type { NodeState } from './types'
import type { UserAction } from './user-actions'

const user = (action: UserAction): LabEvent => ({ type: 'user', action, text: '', nodes: [] })
const node = (after: NodeState): LabEvent => ({ type: 'node-state', node: '10', address: '', before: null, after })

/** The index of the first event of the newest ring. */
function startOf(...events: LabEvent[]): number {
  const log = events.map((event, i): Recorded => ({ ...event, seq: i + 1, atMs: i }))
  return derivedAfter(NOTHING_DERIVED, log).ring.afterSeq
}

test.each(['lab.reset', 'lab.reopen', 'snapshot.restore'] as const)('%s begins a ring', (action) => {
  expect(startOf(user('lab.reset'), node('running'), node('left'), user(action), node('running'))).toBe(3)
})

test('a ring that returns from its data folder and then from memory began with the folder', () => {
  const returned = [node('left'), user('lab.reopen'), node('running'), node('failed'), user('snapshot.restore')]
  expect(startOf(...returned)).toBe(1)
  expect(startOf(...returned, node('left'), user('snapshot.restore'))).toBe(6)
})

test.each(['left', 'crashed'] as const)('a restore replaces a ring from a data folder whose nodes have %s', (end) => {
  expect(startOf(user('lab.reopen'), node('running'), node(end), user('snapshot.restore'))).toBe(3)
})

test('a log that has dropped the start stays whole, even if every node has restarted', () => {
  expect(startOf(node('crashed'), user('node.restart'), node('starting'), node('running'))).toBe(0)
})
