import { expect, test } from 'vitest'
import { Histories } from './histories'

function oldAnswer(): Histories {
  const histories = new Histories()
  histories.note('k', { kind: 'write', value: '1', startMs: 0, endMs: 1 })
  histories.note('k', { kind: 'write', value: '2', startMs: 2, endMs: 3 })
  return histories
}

const OLD_READ = { kind: 'read', value: '1', startMs: 6, endMs: 7 } as const

test('a stale read is reported', () => {
  const histories = oldAnswer()
  histories.note('k', OLD_READ)
  expect(histories.wrongAnswers()).toEqual([{ key: 'k', detail: 'read of k gave "1" (6.0 to 7.0 ms), expected "2"' }])
  expect(histories.reads()).toBe(1)
})

/** The range was restarted at 4 ms, without its acknowledged writes. */
function begunAnew(isAlone: boolean): Histories {
  const histories = oldAnswer()
  histories.beganAnew({ atMs: 4, has: (key) => key === 'k', isAlone })
  histories.note('k', OLD_READ)
  return histories
}

test('after a range restart an older write may reappear, until a new one is acknowledged', () => {
  const histories = begunAnew(true)
  expect(histories.wrongAnswers()).toEqual([])
  histories.note('k', { kind: 'write', value: '3', startMs: 8, endMs: 9 })
  histories.note('k', { kind: 'read', value: '3', startMs: 10, endMs: 11 })
  expect(histories.wrongAnswers()).toEqual([])
  histories.note('k', { kind: 'read', value: '2', startMs: 12, endMs: 13 })
  expect(histories.wrongAnswers()).toEqual([{ key: 'k', detail: 'read of k gave "2" (12.0 to 13.0 ms), expected "3"' }])
})

test('a violation before a range restart is still reported', () => {
  const histories = oldAnswer()
  histories.note('k', { kind: 'read', value: '1', startMs: 3.2, endMs: 3.4 })
  histories.beganAnew({ atMs: 4, has: () => true, isAlone: true })
  expect(histories.wrongAnswers()).toHaveLength(1)
})

test('a key is not checked if its old view may continue beside the new one', () => {
  const histories = begunAnew(false)
  histories.note('k', { kind: 'write', value: '3', startMs: 8, endMs: 9 })
  histories.note('k', OLD_READ)
  expect(histories.wrongAnswers()).toEqual([])
  expect(histories.reads()).toBe(0)
})

test('a history that the search cannot decide is not a pass', () => {
  const histories = new Histories()
  histories.note('k', { kind: 'loss', value: null, startMs: 0, endMs: 10 })
  for (let i = 0; i < 24; i++) {
    histories.note('k', { kind: 'write', value: `${i}`, startMs: 0, endMs: 10 })
    histories.note('k', { kind: 'read', value: `${i}`, startMs: 20, endMs: 30 })
  }
  expect(histories.wrongAnswers().at(-1)).toEqual({ key: 'k', detail: 'history of k not judged: too concurrent' })
})

test('a pending write may be read, and an acknowledged one must be', () => {
  const histories = oldAnswer()
  const acknowledge = histories.beginWrite('k', '3', 4)
  histories.note('k', { kind: 'read', value: '2', startMs: 6, endMs: 7 })
  histories.note('k', { kind: 'read', value: '3', startMs: 8, endMs: 9 })
  expect(histories.wrongAnswers()).toEqual([])
  acknowledge(5)
  expect(histories.wrongAnswers()).toHaveLength(1)
})
