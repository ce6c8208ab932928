import { expect, test } from 'vitest'
import { progressOf } from '../../../shared/formats/progress'
import type { Lesson } from '../../../shared/formats/lesson'
import { lessonAfter } from './built-in'
import { withDone } from './progress'

const NO_PROGRESS = progressOf({})

const LESSONS = ['a', 'b', 'c'].map((id) => ({ id }) as Lesson)

test.each([
  ['the following lesson, even if it is done', 'a', ['a', 'b'], 'b'],
  ['a skipped lesson after the last one', 'c', ['a', 'c'], 'b'],
  ['nothing once all are done', 'c', ['a', 'b', 'c'], undefined],
  ['nothing after a lesson from a file', 'mine', ['mine'], undefined]
])('the end of a lesson offers %s', (_, id, done, next) => {
  expect(lessonAfter(id, LESSONS, done.reduce(withDone, NO_PROGRESS))?.id).toBe(next)
})
