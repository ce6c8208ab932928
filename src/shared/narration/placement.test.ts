import { expect, test } from 'vitest'
import type { Recorded } from '../model/events'
import { beginNarration } from './fold'
import { keysIn, placementAfter, placementOf } from './placement'

test('gives no partial count of lost keys after one of their nodes restarts', () => {
  const [start, first, second] = ['1', '5', '9'].map((digit) => digit.repeat(40)) as [string, string, string]
  const world = { ring: new Map(), sides: [], replicas: 1, views: [], followed: [], atMs: 0, startedAt: 0 }
  const narration = { ...beginNarration({ kind: 'crash', subject: second, actor: second }, world), start }
  const keys = [first, second].map((id) => ({ key: id, id, holders: [id] }))
  let placement = placementOf({ start, end: second, total: 2, keys })
  const keysAfter = (node: string, after: string) => {
    placement = placementAfter(placement, { type: 'node-state', node, after } as Recorded, world)
    return keysIn(narration, placement, world).keys
  }
  keysAfter(first, 'crashed')
  expect(keysAfter(second, 'crashed')).toMatchObject({ fate: 'lost', total: 2 })
  expect(keysAfter(second, 'starting')).toMatchObject({ fate: 'stored', total: 0 })
})
