import { afterEach, expect, test, vi } from 'vitest'
import { TOMBSTONE_MS } from './schedules'
import { type Loss, LOSSES } from './table'

afterEach(() => {
  vi.resetModules()
})

/** Runs the schedule on freshly loaded modules, with or without the rule. */
async function play({ without, schedule }: Loss, hasRule: boolean): Promise<string | null> {
  vi.resetModules()
  const files = Object.entries(without).map(([file, change]) => ({ path: `../../../chord/${file}`, change }))
  try {
    for (const { path, change } of hasRule ? [] : files) {
      vi.doMock(path, async (importOriginal) => change({ ...(await importOriginal<object>()) }))
    }
    const { MemoryRing } = await import('../../../chord/test/memory-ring')
    return await schedule(new MemoryRing({ replicas: 3, tombstoneMs: TOMBSTONE_MS }))
  } finally {
    for (const { path } of files) vi.doUnmock(path)
  }
}

const rows = LOSSES.map((loss): [string, Loss] => [`${loss.name}: ${loss.how}`, loss])

test.each(rows)('%s: no wrong read occurs with the rule that prevents it', async (_title, loss) => {
  expect(await play(loss, true)).toBeNull()
})

test.each(rows)('%s: a wrong read occurs without that rule', async (_title, loss) => {
  expect(await play(loss, false)).toMatch(/ was read for /)
})
