/** Saves the learners' answers in the window's storage and exports them as CSV. Pure, apart from that storage. */
import type { Lesson } from '../../../shared/formats/lesson'
import { BOM } from '../../../shared/formats/csv'
import {
  type AnswerRow,
  doneName,
  MAX_ROWS,
  mergeProgress,
  type Progress,
  progressOf,
  storedName
} from '../../../shared/formats/progress'
import { PROGRESS_KEY } from '../../../shared/api/saved-items'
import { toCsv } from '../../ui/clipboard'
import { fieldsIn } from '../../ui/storage'

/** Reads the saved progress. */
export const readProgress = (storage: Pick<Storage, 'getItem'>): Progress =>
  progressOf(fieldsIn(storage.getItem(PROGRESS_KEY)))

/** Saves the progress together with what other tabs have saved, and returns the two combined. */
export function saveProgress(progress: Progress, storage: Pick<Storage, 'getItem' | 'setItem'>): Progress {
  const merged = mergeProgress(progress, readProgress(storage))
  storage.setItem(PROGRESS_KEY, JSON.stringify(merged))
  return merged
}

export const withAnswer = (progress: Progress, row: Omit<AnswerRow, 'learner'>): Progress => ({
  ...progress,
  rows: [...progress.rows, { learner: storedName(progress.learner), ...row }].slice(-MAX_ROWS)
})

export const withDone = (progress: Progress, lesson: string): Progress => {
  const name = doneName(progress.learner, lesson)
  return progress.done.includes(name) ? progress : { ...progress, done: [...progress.done, name] }
}

/** The names under which the answers to a lesson's questions are stored, in order. A repeated one is numbered. */
export function questionNames({ frames, check }: Lesson): string[] {
  const texts = [
    ...frames.filter((frame) => frame.ask !== undefined).map(({ title }) => title),
    ...check.map((question) => question.ask)
  ]
  return texts.map((text, i) => {
    const earlier = texts.slice(0, i).filter((one) => one === text).length
    return earlier === 0 ? text : `${text} (${earlier + 1})`
  })
}

/**
 * The current learner's score in a lesson. The latest answer to each question counts. An answer to a question that is
 * no longer among `questions` counts until the learner starts the lesson again.
 */
export function standing(
  { learner, rows, done }: Progress,
  lesson: string,
  questions: readonly string[] = []
): { isDone: boolean; right: number; of: number } {
  const own = rows.filter((row) => row.learner === storedName(learner) && row.lesson === lesson)
  const lastStart = own.findLastIndex(({ question }) => question === questions[0])
  const counted = own.filter(({ question }, i) => i >= lastStart || questions.includes(question))
  const last = new Map(counted.map((row) => [row.question, row.right]))
  const right = [...last.values()].filter(Boolean).length
  return { isDone: done.includes(doneName(learner, lesson)), right, of: last.size }
}

/** The answers of all learners in this window, oldest first. */
export const resultsCsv = ({ rows }: Progress): string =>
  `${BOM}${toCsv(
    ['learner', 'lesson', 'question', 'answer', 'truth', 'right', 'at'],
    rows.map(({ learner, lesson, question, answer, truth, right, at }) => [
      learner,
      lesson,
      question,
      answer,
      truth,
      right ? 'yes' : 'no',
      at
    ])
  )}\n`
