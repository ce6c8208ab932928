import { expect, test } from 'vitest'
import { blankView, stoppedView } from './node-view'

test('a node whose process ends during its join holds no copies, with or without replication', () => {
  const joining = { ...blankView({ id: '80', address: '127.0.0.1:8440' }, 'joining', 0), copies: 33 }
  const change = { state: 'failed', sinceMs: 1 } as const
  expect(stoppedView(joining, change)).not.toHaveProperty('copies')
  expect(stoppedView({ ...joining, views: [] }, change).copies).toBe(0)
})
