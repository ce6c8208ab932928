import { expect, it } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { ALL_DONE, afterEvents, isDone, THINGS } from './callouts'
import type { UserAction } from '../../../shared/model/user-actions'

const user = (action: UserAction): Recorded => ({ type: 'user', action, text: '', nodes: [], seq: 1, atMs: 0 })

const get = { type: 'lookup', lookup: { op: 'get' }, seq: 2, atMs: 0 } as Recorded

it('tracks completed items in any order', () => {
  const crashed = afterEvents(0, [user('node.crash')])
  expect(THINGS.filter((thing) => isDone(crashed, thing))).toEqual(['crash'])
  expect(afterEvents(crashed, [get, user('node.add')])).toBe(ALL_DONE)
})

it('ignores other events', () => {
  expect(afterEvents(0, [user('node.restart'), user('clock.set')])).toBe(0)
})
