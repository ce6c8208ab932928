import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { claimUnnamed, progressOf } from '../../../shared/formats/progress'
import { saveProgress, readProgress, resultsCsv, standing, withAnswer, withDone } from './progress'

const NO_PROGRESS = progressOf({})

const row = (question: string, right: boolean) => ({
  lesson: 'hashing',
  question,
  answer: '=1+1',
  truth: 'b, "c"',
  right,
  at: '2026-01-31T14:25:01.000Z'
})

function storageWith(text: string | null) {
  return { getItem: () => text, setItem: (_: string, value: string) => void (text = value) }
}

describe('progress', () => {
  const ada = withAnswer(withAnswer({ ...NO_PROGRESS, learner: 'Ada' }, row('one', false)), row('two', true))

  it('counts the last answer to each question, for the current learner', () => {
    expect(standing(ada, 'hashing')).toEqual({ isDone: false, right: 1, of: 2 })
    const again = withDone(withAnswer(ada, row('one', true)), 'hashing')
    expect(standing(again, 'hashing')).toEqual({ isDone: true, right: 2, of: 2 })
    expect(standing({ ...again, learner: 'Ben' }, 'hashing')).toEqual({ isDone: false, right: 0, of: 0 })
    expect(standing(again, 'modulo')).toEqual({ isDone: false, right: 0, of: 0 })
  })

  it('belongs to one learner, whatever spaces surround the name, also in what was saved earlier', () => {
    const rows = [{ learner: 'Kim ', ...row('one', true) }]
    const saved = progressOf({ learner: ' Kim', rows, done: ['Kim \nhashing'] })
    const later = withAnswer(saved, row('two', true))
    expect(standing({ ...later, learner: 'Kim' }, 'hashing')).toEqual({ isDone: true, right: 2, of: 2 })
    expect(resultsCsv(later).match(/^Kim,/gm)).toHaveLength(2)
  })

  it('is exported as CSV that a spreadsheet reads as text', () => {
    expect(resultsCsv(withAnswer({ ...NO_PROGRESS, learner: 'Ada' }, row('one', false)))).toBe(
      '\ufefflearner,lesson,question,answer,truth,right,at\nAda,hashing,one,\'=1+1,"b, ""c""",no,2026-01-31T14:25:01.000Z\n'
    )
  })

  it('is saved, and only damaged entries are lost', () => {
    const storage = storageWith(null)
    saveProgress(ada, storage)
    expect(readProgress(storage)).toEqual(ada)
    expect(readProgress({ getItem: () => '{"learner": 4, "rows": [{}, 3], "done": [1]}' })).toEqual(NO_PROGRESS)
    expect(readProgress({ getItem: () => 'no JSON' })).toEqual(NO_PROGRESS)
  })

  it('keeps what another tab has saved in the meantime, once', () => {
    const storage = storageWith(null)
    const ben = withDone(withAnswer({ ...NO_PROGRESS, learner: 'Ben' }, row('one', true)), 'hashing')
    saveProgress(ada, storage)
    saveProgress(ben, storage)
    const merged = saveProgress(withAnswer(ada, row('three', true)), storage)
    expect(readProgress(storage)).toEqual(merged)
    expect(merged.rows.map(({ learner, question }) => `${learner} ${question}`)).toEqual([
      'Ada one',
      'Ada two',
      'Ben one',
      'Ada three'
    ])
    expect(standing({ ...merged, learner: 'Ben' }, 'hashing').isDone).toBe(true)
  })

  it('gives a name only the results that have none, once, even if another tab still has them unnamed', () => {
    const storage = storageWith(null)
    const unnamed = withDone(withAnswer({ ...ada, learner: '' }, row('three', true)), 'hashing')
    const otherTab = saveProgress(unnamed, storage)
    saveProgress(claimUnnamed({ ...unnamed, learner: 'Ben' }), storage)
    const { rows, done } = saveProgress(withAnswer(otherTab, row('four', true)), storage)
    expect(rows.map(({ learner, question }) => `${learner} ${question}`)).toEqual([
      'Ada one',
      'Ada two',
      'Ben three',
      ' four'
    ])
    expect(done).toEqual(['Ben\nhashing'])
  })

  it.each([
    ['first', ['new one', 'two']],
    ['last', ['one', 'new two']]
  ])('keeps the score when the %s question is replaced, until the learner repeats the lesson', (_, questions) => {
    expect(standing(ada, 'hashing', questions)).toMatchObject({ right: 1, of: 2 })
    const repeated = questions.reduce((progress, name) => withAnswer(progress, row(name, true)), ada)
    expect(standing(repeated, 'hashing', questions)).toMatchObject({ right: 2, of: 2 })
    expect(repeated.rows.slice(0, 2)).toEqual(ada.rows)
  })

  it('reads, extends and exports the results that version 0.3.0 stored', () => {
    const folder = new URL('../../../../e2e/released/0.3.0/lesson-results/', import.meta.url)
    const released = (name: string) => readFileSync(new URL(name, folder), 'utf8')
    const storage = storageWith(released('lessons.txt'))
    const stored = readProgress(storage)
    expect(stored).toEqual(JSON.parse(released('lessons.txt')))
    expect(standing(stored, 'hashing')).toMatchObject({ isDone: true, of: 5 })
    expect(resultsCsv(stored)).toBe(`\ufeff${released('results.csv')}`)
    expect(saveProgress(ada, storage).rows).toEqual([...stored.rows, ...ada.rows])
  })
})
