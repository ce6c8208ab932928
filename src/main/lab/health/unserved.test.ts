import { expect, test } from 'vitest'
import { blankView } from '../../../shared/model/node-view'
import { silentNodes, withProblems } from './unserved'

const HEALING = { level: 'healing', sentence: 'Healing', short: 'Healing' } as const
const RUNNING = blankView({ id: 'a1', address: '127.0.0.1:1' }, 'running', 0)
const FULL = { ...RUNNING, reason: 'disk is refusing writes: no space', reasonCode: 'disk-refusal' } as const
const EXPIRED = { ...RUNNING, reason: 'token expired: 3 s ago', reasonCode: 'token-expired' } as const

test('an expired token replaces the summary of a ring that seems to heal, and a full disk does not', () => {
  expect(withProblems(HEALING, [FULL, EXPIRED]).short).toBe('Token expired')
  expect(withProblems(HEALING, [FULL]).short).toBe('Healing')
})

test('a node whose folder is awaited is not called silent', () => {
  const wait = { start: '10', end: '20', nodes: [{ id: '20', address: '127.0.0.1:2' }] }
  expect(silentNodes([RUNNING], [{ ...wait, reason: 'holders' }])).toEqual(wait.nodes)
  expect(silentNodes([RUNNING], [{ ...wait, reason: 'folders' }])).toEqual([])
})
