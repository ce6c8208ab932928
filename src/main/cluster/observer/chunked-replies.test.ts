import { expect, test } from 'vitest'
import { ChunkedReplies } from './chunked-replies'

test('a long reply arrives in chunks that reassemble, including surrogate pairs', () => {
  const answers = new ChunkedReplies(7)
  const value = { text: '😀'.repeat(20), more: 'äöü' }
  let part = answers.begin(value)
  const parts = [part.value]
  while (part.rest !== '') {
    part = answers.next({ rest: part.rest })
    parts.push(part.value)
  }
  // Each chunk travels as a separate string.
  const sent = parts.map((one) => Buffer.from(one).toString())
  expect(JSON.parse(sent.join(''))).toEqual(value)
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThanOrEqual(7)
})

test('a remainder is returned once, and unfetched ones are evicted', () => {
  const answers = new ChunkedReplies(4)
  const { rest } = answers.begin('long enough')
  answers.next({ rest })
  expect(() => answers.next({ rest })).toThrow(`rest of the reply is no longer available: ${rest}`)
  const first = answers.begin('the oldest one')
  for (let i = 0; i < 4; i++) answers.begin('one of the others')
  expect(() => answers.next(first)).toThrow('no longer available')
})
