/** A data folder that was written while the clock was ahead. */
import { join } from 'node:path'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { SavedRings } from './data-folder-testing'
import { keysSettled, ok, refusal } from './testing'

const DAY_MS = 86_400_000

const rings = new SavedRings(async () => '')
afterEach(() => void vi.restoreAllMocks())
afterAll(() => rings.end())

const realNow = Date.now
const setClock = (aheadMs: number) => vi.spyOn(Date, 'now').mockImplementation(() => realNow() + aheadMs)

test.each([1, 2])(
  'a data folder with future records is refused, with %i threads, until the clock is within a day of them',
  async (threads) => {
    const folder = join(rings.parent, `ahead-${threads}`)
    setClock(2 * DAY_MS)
    const first = rings.lab(folder, 1)
    // The first node holds no key, so its own folder would open.
    await ok(first, 'lab.start', { count: 2, ids: ['0'.repeat(40), 'f'.repeat(40)], sampleKeys: 20 })
    await rings.close()

    setClock(0)
    const refused = rings.lab(folder, 1, { threads })
    expect((await refusal(refused, 'lab.reopen', {})).message).toMatch(
      /^data folder has records dated .* UTC, more than a day after this machine's clock \(.* UTC\), and stays as it is/
    )
    expect(refused.model.live()).toEqual([])
    await rings.close()

    setClock(1.1 * DAY_MS)
    const later = rings.lab(folder, 1, { threads })
    expect((await ok(later, 'lab.reopen', {})).nodes).toHaveLength(2)
    await keysSettled(later, 20)
    await rings.close()
  }
)
