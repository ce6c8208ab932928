import { expect, test } from 'vitest'
import type { LabEvent } from './events'
import { isActionOn, isDrop } from './user-actions'

const stored = (fields: object) => ({ type: 'user', text: '', nodes: [], ...fields }) as unknown as LabEvent

test('a drop is known by its field, whatever its text says', () => {
  expect(isDrop(stored({ action: 'clock.decide', isDrop: true, text: 'lose notify' }))).toBe(true)
  expect(isDrop(stored({ action: 'clock.decide', isDrop: false, text: 'drop nothing' }))).toBe(false)
})

test.each(['latency.set', 'constructor'])('the unknown action %s of a recording replaces no ring', (action) => {
  expect(isActionOn(stored({ action }), 'whole-ring', 'new-nodes')).toBe(false)
  expect(isActionOn(stored({ action }), 'activity')).toBe(true)
})
