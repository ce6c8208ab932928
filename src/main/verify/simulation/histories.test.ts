import { expect, test } from 'vitest'
import { Histories } from './histories'

function oldAnswer(): Histories {
  const histories = new Histories()
  histories.note('k', { kind: 'write', value: '1', startMs: 0, endMs: 1 })
  histories.note('k', { kind: 'write', value: '2', startMs: 2, endMs: 3 })
  return histories
}

const OLD_READ = { kind: 'read', value: '1', startMs: 6, endMs: 7 } as const

test('an old answer is wrong, and said to be', () => {
  const histories = oldAnswer()
  histories.note('k', OLD_READ)
  expect(histories.wrongAnswers()).toEqual([{ key: 'k', detail: 'read of k gave "1" (6.0 to 7.0 ms), right was "2"' }])
  expect(histories.reads()).toBe(1)
})

/** A view began anew at 4 ms, without what had been acknowledged. */
function begunAnew(isAlone: boolean): Histories {
  const histories = oldAnswer()
  histories.beganAnew({ atMs: 4, has: (key) => key === 'k', isAlone })
  histories.note('k', OLD_READ)
  return histories
}

test('where a view began anew an older write may come home, until another one is acknowledged', () => {
  const histories = begunAnew(true)
  expect(histories.wrongAnswers()).toEqual([])
  histories.note('k', { kind: 'write', value: '3', startMs: 8, endMs: 9 })
  histories.note('k', { kind: 'read', value: '3', startMs: 10, endMs: 11 })
  expect(histories.wrongAnswers()).toEqual([])
  histories.note('k', { kind: 'read', value: '2', startMs: 12, endMs: 13 })
  expect(histories.wrongAnswers()).toEqual([
    { key: 'k', detail: 'read of k gave "2" (12.0 to 13.0 ms), right was "3"' }
  ])
})

test('what was wrong before a view began anew stays wrong', () => {
  const histories = oldAnswer()
  histories.note('k', { kind: 'read', value: '1', startMs: 3.2, endMs: 3.4 })
  histories.beganAnew({ atMs: 4, has: () => true, isAlone: true })
  expect(histories.wrongAnswers()).toHaveLength(1)
})

test('nothing is claimed of a key whose old view may go on beside the new one', () => {
  const histories = begunAnew(false)
  histories.note('k', { kind: 'write', value: '3', startMs: 8, endMs: 9 })
  histories.note('k', OLD_READ)
  expect(histories.wrongAnswers()).toEqual([])
  expect(histories.reads()).toBe(0)
})
