import { expect, test } from 'vitest'
import { type Toast, toastWords, withToast } from './toasts'

test('repeats merge into a count, and at most four toasts are shown', () => {
  const add = (toasts: readonly Toast[], text: string, toast: number) => withToast(toasts, { toast, tone: 'bad', text })
  const twice = add(add(add([], 'no answer', 1), 'other', 2), 'no answer', 3)
  expect(twice.map(toastWords)).toEqual(['other', 'no answer · 2 times'])
  const many = ['a', 'b', 'c', 'd', 'e'].reduce<readonly Toast[]>((toasts, text, i) => add(toasts, text, i), [])
  expect(many.map(({ text }) => text)).toEqual(['b', 'c', 'd', 'e'])
})
