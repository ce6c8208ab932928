import { expect, test } from 'vitest'
import { ChunkedReplies } from './chunked-replies'

test('a long answer comes in parts that make the whole, characters of two units included', () => {
  const answers = new ChunkedReplies(7)
  const value = { text: '😀'.repeat(20), more: 'äöü' }
  let part = answers.begin(value)
  const parts = [part.value]
  while (part.rest !== '') {
    part = answers.next({ rest: part.rest })
    parts.push(part.value)
  }
  // As they travel: each part is a string of its own.
  const sent = parts.map((one) => Buffer.from(one).toString())
  expect(JSON.parse(sent.join(''))).toEqual(value)
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThanOrEqual(7)
})

test('a rest is given once, and those that nobody comes for are forgotten', () => {
  const answers = new ChunkedReplies(4)
  const { rest } = answers.begin('long enough')
  answers.next({ rest })
  expect(() => answers.next({ rest })).toThrow(`rest of an answer is not kept: ${rest}`)
  const first = answers.begin('the oldest one')
  for (let i = 0; i < 4; i++) answers.begin('one of the others')
  expect(() => answers.next(first)).toThrow('not kept')
})
