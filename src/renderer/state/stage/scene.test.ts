import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { pictureLookup } from '../../picture/test/pictured'
import { afterActions, afterRingChange, afterViewChange } from './scene'
import { initialWindow, type WindowState } from '../window/window-state'
import type { UserAction } from '../../../shared/model/user-actions'

const lookup = { ...pictureLookup(), atMs: 100 }
const FAILED: WindowState = {
  ...initialWindow(),
  shownLookup: lookup,
  selection: { kind: 'lookup', lookup },
  outcome: { state: 'failed', message: 'No answer.', isInDoubt: true, afterSeq: 100 }
}
const CLEARED = { shownLookup: null, outcome: { state: 'idle' } }

const user = (action: UserAction, atMs: number): Recorded => ({
  type: 'user',
  action,
  text: '',
  nodes: [],
  seq: atMs,
  atMs
})

test.each([
  'node.add',
  'node.crash',
  'lab.reset',
  'fault.set',
  'fault.clear',
  'snapshot.restore',
  'scenario.run'
] as const)('%s removes the path, the panel and the error of an earlier request, not of a later one', (action) => {
  expect(afterActions(FAILED, [user(action, 200)])).toMatchObject({ ...CLEARED, selection: null })
  expect(afterActions(FAILED, [user(action, 50)])).toBe(FAILED)
})

test('a pause or a Kademlia search keeps the path and the error of a request', () => {
  expect(afterActions(FAILED, [user('clock.set', 200), user('node.order', 200)])).toBe(FAILED)
})

test('the view of a service removes them, except Kademlia’s, which compares paths', () => {
  const viewing = (service: 'raft' | 'kademlia'): WindowState => ({ ...FAILED, pinned: { kind: 'service', service } })
  expect(afterViewChange(FAILED, viewing('raft'))).toMatchObject(CLEARED)
  expect(afterViewChange(FAILED, viewing('kademlia')).shownLookup).toBe(FAILED.shownLookup)
  expect(afterViewChange(viewing('raft'), viewing('raft')).shownLookup).toBe(FAILED.shownLookup)
})

/** A window with a selected and pinned request, on a ring that began at this time. */
function pinnedOn(atMs: number, startedAt = 0): WindowState {
  const live = { ...FAILED.live, loaded: true, startedAt, ring: { afterSeq: atMs, atMs } }
  return { ...FAILED, live, pinned: FAILED.selection }
}

test('another ring or another lab closes a pinned request', () => {
  for (const next of [pinnedOn(200), pinnedOn(0, 1)])
    expect(afterRingChange(pinnedOn(0), next)).toMatchObject({ selection: null, pinned: null, shownLookup: null })
})

test('a pinned request outlasts any change of its ring, and the late state of that ring', () => {
  for (const next of [pinnedOn(0), pinnedOn(50)]) expect(afterRingChange(pinnedOn(0), next)).toEqual(next)
})
