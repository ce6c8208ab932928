import { expect, test } from 'vitest'
import { blankView } from '../../../shared/model/node-view'
import { withProblems } from './unserved'

const HEALING = { level: 'healing', sentence: 'Healing', short: 'Healing' } as const
const nodeWith = (reason: string) => ({ ...blankView({ id: 'a1', address: '127.0.0.1:1' }, 'running', 0), reason })

test('an expired token replaces the summary of a ring that seems to heal, and a full disk does not', () => {
  const nodes = [nodeWith('disk is refusing writes: no space'), nodeWith('token expired: 3 s ago')]
  expect(withProblems(HEALING, nodes).short).toBe('Token expired')
  expect(withProblems(HEALING, [nodeWith('disk is refusing writes: no space')]).short).toBe('Healing')
})
