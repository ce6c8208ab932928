import { describe, expect, test } from 'vitest'
import { FixFingers } from './fix-fingers'

/** A table of four far fingers that logs its calls, and is correct or not according to `right`. */
function upkeep(right: () => boolean = () => true) {
  const asked: string[] = []
  const failures: unknown[] = []
  let gate = Promise.resolve()
  const answer = (what: string) => async (): Promise<boolean> => {
    asked.push(what)
    await gate
    return right()
  }
  const table = {
    farCount: 4,
    copy: async (from: string) => void asked.push(`copy ${from}`),
    fixAll: answer('all'),
    fixNext: answer('next')
  }
  const care = new FixFingers(
    table,
    () => 'n8',
    (cause) => failures.push(cause)
  )
  const look = async (pace: 'thorough' | 'calm', busy = false): Promise<string[]> => {
    asked.length = 0
    care.check(pace, busy)
    await care.whenDone()
    return [...asked]
  }
  const hold = (): (() => void) => {
    let open = (): void => {}
    gate = new Promise((resolve) => (open = resolve))
    return open
  }
  return { care, look, asked, failures, hold }
}

describe('when fingers are checked', () => {
  test('all of them until three passes were clean, the last in a calm round; then one by one', async () => {
    const { look } = upkeep()
    expect(await look('thorough')).toEqual(['copy n8', 'all'])
    expect(await look('thorough')).toEqual(['all'])
    expect(await look('thorough')).toEqual([])
    expect(await look('calm')).toEqual(['all'])
    for (let round = 0; round < 3; round++) expect(await look('calm')).toEqual([])
    expect(await look('calm')).toEqual(['next'])
  })

  test('as long as any is wrong, all of them again', async () => {
    let wrong = 5
    const { look } = upkeep(() => wrong-- <= 0)
    for (let round = 0; round < 7; round++) expect(await look('thorough')).toContain('all')
    expect(await look('thorough')).toEqual([])
  })

  test('a nearby change restarts the count, even in the middle of a pass', async () => {
    const { care, look, asked, hold } = upkeep()
    await look('thorough')
    await look('thorough')
    care.unsettle()
    expect(await look('thorough')).toEqual(['all'])
    const open = hold()
    care.check('thorough', false)
    care.unsettle()
    open()
    await care.whenDone()
    asked.length = 0
    // Three more: the pass during which the change happened does not count.
    expect(await look('thorough')).toEqual(['all'])
    expect(await look('thorough')).toEqual(['all'])
    expect(await look('thorough')).toEqual([])
  })

  test('a busy ring postpones the check, but not forever', async () => {
    const { look } = upkeep()
    for (let round = 0; round < 4; round++) expect(await look('thorough', true)).toEqual([])
    expect(await look('thorough', true)).toEqual(['copy n8', 'all'])
  })

  test('with four far fingers, one calm round in four checks one; a wrong one triggers a full pass', async () => {
    let right = true
    const { look } = upkeep(() => right)
    const calm = async (rounds: number): Promise<number[]> => {
      const counts: number[] = []
      for (let round = 0; round < rounds; round++) counts.push((await look('calm')).length)
      return counts
    }
    await calm(3)
    expect(await calm(9)).toEqual([0, 0, 0, 1, 0, 0, 0, 1, 0])
    right = false
    expect(await calm(3)).toEqual([0, 0, 1])
    right = true
    expect(await look('calm')).toEqual(['all'])
    expect(await calm(4)).toEqual([0, 0, 0, 1])
  })

  test('one check at a time, and a failed one is reported and retried', async () => {
    const { care, look, asked, failures, hold } = upkeep(() => {
      if (failures.length === 0) throw new Error('no way')
      return true
    })
    const open = hold()
    care.check('thorough', false)
    care.check('thorough', false)
    await Promise.resolve()
    open()
    await care.whenDone()
    expect(asked).toEqual(['copy n8', 'all'])
    expect(failures).toHaveLength(1)
    expect(await look('thorough')).toEqual(['all'])
  })
})
