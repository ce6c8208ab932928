import { expect, test } from 'vitest'
import { checkViews } from './check'
import type { Budget } from './world'

const NOTHING: Budget = { changes: 0, writes: 0, crashes: 0, restarts: 0, losses: 0 }

test.each<[string, Partial<Budget>]>([
  ['a write', { writes: 1 }],
  ['a write and an answer that is lost', { writes: 1, losses: 1 }],
  ['a member that crashes and starts again, empty', { crashes: 1, restarts: 1 }]
])(
  'view changes with %s lose no acknowledged write',
  (_name, more) => {
    const report = checkViews({ budget: { ...NOTHING, changes: 1, ...more } })
    expect(report).toMatchObject({ outcome: 'clean', broken: '' })
    expect(report.views).toBeGreaterThan(5)
  },
  120_000
)
