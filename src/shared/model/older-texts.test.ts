import { expect, test } from 'vitest'
import { warningCodesOf } from '../formats/snapshot'
import type { Recorded } from './events'
import { decodeOlderTexts } from './older-texts'
import type { NodeView, TaskView } from './types'
import { isDrop } from './user-actions'

test.each([
  ['ring is restarting: its nodes are still handing in their records', 'restarting'],
  ['node cannot join its ring: only 127.0.0.1:7001 answers', 'join-blocked'],
  ['disk is refusing writes: data folder was deleted or moved: /ring', 'folder-deleted'],
  ['disk is refusing writes: no space left', 'disk-refusal'],
  ['token expired: 2027-01-01T00:00:00.000Z (attach again with a new token)', 'token-expired'],
  ['host ended: out of memory', 'host-ended'],
  ['port in use: 7001', undefined]
])('a node in a recording of 0.9.0 that says %j gets the reason code %s', (reason, reasonCode) => {
  const node = { reason } as NodeView
  decodeOlderTexts({ nodes: [node] })
  expect(node).toEqual({ reason, reasonCode })
})

test('a task of 0.9.0 gets its kind and its reason code', () => {
  const task = { title: 'Restore 3 keys', reason: 'the ring was replaced; 1 put in doubt' } as TaskView
  decodeOlderTexts({ tasks: [task] })
  expect(task).toMatchObject({ kind: 'restore', reasonCode: 'ring-ended' })
})

test('a drop in an older recording is known by its text', () => {
  const events = [
    { action: 'clock.decide', text: 'drop the reply to notify from 1000 to 2000' },
    { action: 'clock.decide', text: 'deliver notify from 1000 to 2000' },
    { action: 'held.decide', text: 'drop 2 held messages' }
  ].map((fields) => ({ type: 'user', nodes: [], ...fields }) as unknown as Recorded)
  decodeOlderTexts({ events })
  expect(events.map(isDrop)).toEqual([true, false, false])
  expect(events[0]).toMatchObject({ method: 'notify' })
})

test.each([
  ['snapshot lacks 2 keys that no running node holds', ['lost-keys']],
  [
    'snapshot lacks 1 key that no running node holds; restart the nodes that are down, and export again',
    ['lost-keys', 'stopped-folders']
  ],
  ['snapshot lacks all 3 keys of its moment (keys not known)', ['unknown-keys']],
  [
    'snapshot holds a temporary ring, not the one that is set aside, and may lack keys of 1 node that does not answer',
    ['unknown-keys', 'temporary-ring']
  ]
])('the warning %j of 0.9.0 has the codes %j', (warning, codes) => {
  expect(warningCodesOf({ warning })).toEqual(codes)
  expect(warningCodesOf({ warning, warningCodes: ['too-large'] })).toEqual(['too-large'])
})
