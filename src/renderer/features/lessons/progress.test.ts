import { describe, expect, it } from 'vitest'
import { saveProgress, NO_PROGRESS, readProgress, resultsCsv, standing, withAnswer, withDone } from './progress'

const row = (question: string, right: boolean) => ({
  lesson: 'hashing',
  question,
  answer: '=1+1',
  truth: 'b, "c"',
  right,
  at: '2026-01-31T14:25:01.000Z'
})

describe('progress', () => {
  const ada = withAnswer(withAnswer({ ...NO_PROGRESS, learner: 'Ada' }, row('one', false)), row('two', true))

  it('counts the last answer to each question, for the current learner', () => {
    expect(standing(ada, 'hashing')).toEqual({ isDone: false, right: 1, of: 2 })
    const again = withDone(withAnswer(ada, row('one', true)), 'hashing')
    expect(standing(again, 'hashing')).toEqual({ isDone: true, right: 2, of: 2 })
    expect(standing({ ...again, learner: 'Ben' }, 'hashing')).toEqual({ isDone: false, right: 0, of: 0 })
    expect(standing(again, 'modulo')).toEqual({ isDone: false, right: 0, of: 0 })
  })

  it('is exported as CSV that a spreadsheet reads as text', () => {
    expect(resultsCsv(withAnswer({ ...NO_PROGRESS, learner: 'Ada' }, row('one', false)))).toBe(
      'learner,lesson,question,answer,truth,right,at\nAda,hashing,one,\'=1+1,"b, ""c""",no,2026-01-31T14:25:01.000Z\n'
    )
  })

  it('is saved, and only damaged entries are lost', () => {
    const saved = new Map<string, string>()
    saveProgress(ada, { setItem: (key, text) => void saved.set(key, text) })
    const storage = { getItem: (key: string) => saved.get(key) ?? null }
    expect(readProgress(storage)).toEqual(ada)
    expect(readProgress({ getItem: () => '{"learner": 4, "rows": [{}, 3], "done": [1]}' })).toEqual(NO_PROGRESS)
    expect(readProgress({ getItem: () => 'no JSON' })).toEqual(NO_PROGRESS)
    expect(() =>
      saveProgress(ada, {
        setItem: () => {
          throw new Error('full')
        }
      })
    ).not.toThrow()
  })
})
