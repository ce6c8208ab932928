import { describe, expect, test } from 'vitest'
import { FixFingers } from './fix-fingers'

/** A table of four far fingers that logs its calls, and is correct or not according to `right`. */
function fixture(right: () => boolean = () => true, restingSinceMs?: () => number | null) {
  const calls: string[] = []
  const failures: unknown[] = []
  let gate = Promise.resolve()
  const answer = (what: string) => async (): Promise<boolean> => {
    calls.push(what)
    await gate
    return right()
  }
  const table = {
    farCount: 4,
    copy: async (from: string) => void calls.push(`copy ${from}`),
    fixAll: answer('all'),
    fixNext: answer('next')
  }
  const fixFingers = new FixFingers(
    table,
    () => 'n8',
    (cause) => failures.push(cause),
    restingSinceMs
  )
  const runCheck = async (pace: 'thorough' | 'calm', busy = false): Promise<string[]> => {
    calls.length = 0
    fixFingers.check(pace, busy)
    await fixFingers.whenDone()
    return [...calls]
  }
  const hold = (): (() => void) => {
    let open = (): void => {}
    gate = new Promise((resolve) => (open = resolve))
    return open
  }
  return { fixFingers, runCheck, calls, failures, hold }
}

describe('when fingers are checked', () => {
  test('all fingers are checked until three passes are clean, the last in a calm round; then one at a time', async () => {
    const { runCheck } = fixture()
    expect(await runCheck('thorough')).toEqual(['copy n8', 'all'])
    expect(await runCheck('thorough')).toEqual(['all'])
    expect(await runCheck('thorough')).toEqual([])
    expect(await runCheck('calm')).toEqual(['all'])
    for (let round = 0; round < 3; round++) expect(await runCheck('calm')).toEqual([])
    expect(await runCheck('calm')).toEqual(['next'])
  })

  test('an idle node checks less often once every finger was correct, and at the usual rate after a change', async () => {
    let sinceMs: number | null = 1
    const { fixFingers, runCheck } = fixture(undefined, () => sinceMs)
    fixFingers.settle()
    const checksIn = async (rounds: number): Promise<number> => {
      let checks = 0
      for (let round = 0; round < rounds; round++) checks += (await runCheck('calm')).length
      return checks
    }
    expect([await checksIn(16), await checksIn(32)]).toEqual([4, 2])
    sinceMs = 2
    expect([await checksIn(16), await checksIn(32)]).toEqual([4, 2])
    sinceMs = null
    expect(await checksIn(32)).toBe(8)
  })

  test('full passes repeat while any finger is wrong', async () => {
    let wrong = 5
    const { runCheck } = fixture(() => wrong-- <= 0)
    for (let round = 0; round < 7; round++) expect(await runCheck('thorough')).toContain('all')
    expect(await runCheck('thorough')).toEqual([])
  })

  test('a nearby change resets the count of clean passes, even in the middle of a pass', async () => {
    const { fixFingers, runCheck, calls, hold } = fixture()
    await runCheck('thorough')
    await runCheck('thorough')
    fixFingers.unsettle()
    expect(await runCheck('thorough')).toEqual(['all'])
    const open = hold()
    fixFingers.check('thorough', false)
    fixFingers.unsettle()
    open()
    await fixFingers.whenDone()
    calls.length = 0
    // Three more: the pass during which the change happened does not count.
    expect(await runCheck('thorough')).toEqual(['all'])
    expect(await runCheck('thorough')).toEqual(['all'])
    expect(await runCheck('thorough')).toEqual([])
  })

  test('a busy ring postpones the check, but not forever', async () => {
    const { runCheck } = fixture()
    for (let round = 0; round < 4; round++) expect(await runCheck('thorough', true)).toEqual([])
    expect(await runCheck('thorough', true)).toEqual(['copy n8', 'all'])
  })

  test('with four far fingers, one calm round in four checks one; a wrong one triggers a full pass', async () => {
    let right = true
    const { runCheck } = fixture(() => right)
    const calm = async (rounds: number): Promise<number[]> => {
      const counts: number[] = []
      for (let round = 0; round < rounds; round++) counts.push((await runCheck('calm')).length)
      return counts
    }
    await calm(3)
    expect(await calm(9)).toEqual([0, 0, 0, 1, 0, 0, 0, 1, 0])
    right = false
    expect(await calm(3)).toEqual([0, 0, 1])
    right = true
    expect(await runCheck('calm')).toEqual(['all'])
    expect(await calm(4)).toEqual([0, 0, 0, 1])
  })

  test('one check at a time, and a failed one is reported and retried', async () => {
    const { fixFingers, runCheck, calls, failures, hold } = fixture(() => {
      if (failures.length === 0) throw new Error('no way')
      return true
    })
    const open = hold()
    fixFingers.check('thorough', false)
    fixFingers.check('thorough', false)
    await Promise.resolve()
    open()
    await fixFingers.whenDone()
    expect(calls).toEqual(['copy n8', 'all'])
    expect(failures).toHaveLength(1)
    expect(await runCheck('thorough')).toEqual(['all'])
  })
})
