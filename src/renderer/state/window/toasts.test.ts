import { expect, test } from 'vitest'
import { type Toast, toastWords, withToast } from './toasts'

test('repeats merge into a count, and at most four toasts are shown', () => {
  const add = (toasts: readonly Toast[], text: string, toast: number) => withToast(toasts, { toast, tone: 'bad', text })
  const twice = add(add(add([], 'no answer', 1), 'other', 2), 'no answer', 3)
  expect(twice.map(toastWords)).toEqual(['other', 'no answer · 2 times'])
  const many = ['a', 'b', 'c', 'd', 'e'].reduce<readonly Toast[]>((toasts, text, i) => add(toasts, text, i), [])
  expect(many.map(({ text }) => text)).toEqual(['b', 'c', 'd', 'e'])
})

test('a merged toast undoes every repeat, newest first, and runs any other action once', async () => {
  const runsOf = async (kind: { isUndo?: true }): Promise<number[]> => {
    const runs: number[] = []
    const [merged] = [1, 2, 3].reduce<readonly Toast[]>((toasts, toast) => {
      const action = { label: 'Go', run: () => runs.push(toast), ...kind }
      return withToast(toasts, { toast, tone: 'info', text: 'same', action })
    }, [])
    await merged?.action?.run()
    return runs
  }
  expect(await runsOf({ isUndo: true })).toEqual([3, 2, 1])
  expect(await runsOf({})).toEqual([3])
})
