/** Saves the learners' answers in the window's storage and exports them as CSV. Pure, apart from that storage. */
import type { Lesson } from '../../../shared/formats/lesson'
import { BOM } from '../../../shared/formats/csv'
import { toCsv } from '../../ui/clipboard'

/** One answer of one learner. */
export interface AnswerRow {
  learner: string
  lesson: string
  question: string
  answer: string
  truth: string
  right: boolean
  /** ISO 8601. */
  at: string
}

export interface Progress {
  /** The current learner's name. Empty until it is entered. */
  learner: string
  rows: readonly AnswerRow[]
  /** Completed lessons, each as the learner and the lesson id joined by a newline. */
  done: readonly string[]
}

export const NO_PROGRESS: Progress = { learner: '', rows: [], done: [] }

export const PROGRESS_KEY = 'torus-lab.lessons'
/** A class of thirty doing nine lessons produces about two thousand rows. */
const MAX_ROWS = 10_000

/** Reads the saved progress, skipping damaged entries. */
export function readProgress(storage: Pick<Storage, 'getItem'>): Progress {
  try {
    const saved = JSON.parse(storage.getItem(PROGRESS_KEY) ?? '{}') as Partial<Record<keyof Progress, unknown>>
    return {
      learner: typeof saved.learner === 'string' ? saved.learner : '',
      rows: Array.isArray(saved.rows) ? saved.rows.filter(isRow) : [],
      done: Array.isArray(saved.done) ? saved.done.filter((one) => typeof one === 'string') : []
    }
  } catch {
    return NO_PROGRESS
  }
}

function isRow(row: unknown): row is AnswerRow {
  if (typeof row !== 'object' || row === null) return false
  const fields = row as Record<string, unknown>
  return (
    typeof fields['right'] === 'boolean' &&
    ['learner', 'lesson', 'question', 'answer', 'truth', 'at'].every((name) => typeof fields[name] === 'string')
  )
}

const doneName = (learner: string, lesson: string): string => `${learner}\n${lesson}`

const keyOf = ({ learner, lesson, question, answer, at }: AnswerRow): string =>
  JSON.stringify([learner, lesson, question, answer, at])

/** Gives each answer without a name to the learner that `nameOf` returns. A completed lesson follows its answers. */
function withNames(progress: Progress, nameOf: (row: AnswerRow) => string): Progress {
  const renamed = new Map<string, string>()
  const rows = progress.rows.map((row) => {
    if (row.learner !== '') return row
    const learner = nameOf(row)
    if (learner !== '') renamed.set(doneName('', row.lesson), doneName(learner, row.lesson))
    return { ...row, learner }
  })
  return { ...progress, rows, done: [...new Set(progress.done.map((name) => renamed.get(name) ?? name))] }
}

/** Gives the results without a name to the current learner. */
export const claimUnnamed = (progress: Progress): Progress => withNames(progress, () => progress.learner)

/** Applies the names that answers have been given in `other`, so that a merge does not keep them twice. */
function withNamesOf(progress: Progress, other: Progress): Progress {
  const names = new Map(other.rows.map((row) => [keyOf({ ...row, learner: '' }), row.learner]))
  return withNames(progress, (row) => names.get(keyOf(row)) ?? '')
}

/** Adds the answers and completed lessons that only `stored` has. The learner stays the same. */
export function mergeProgress(progress: Progress, stored: Progress): Progress {
  const [own, other] = [withNamesOf(progress, stored), withNamesOf(stored, progress)]
  const known = new Set(other.rows.map(keyOf))
  const added = own.rows.filter((row) => !known.has(keyOf(row)))
  return {
    learner: own.learner,
    rows: [...other.rows, ...added].slice(-MAX_ROWS),
    done: [...new Set([...other.done, ...own.done])]
  }
}

/** Saves the progress together with what other tabs have saved, and returns the two combined. */
export function saveProgress(progress: Progress, storage: Pick<Storage, 'getItem' | 'setItem'>): Progress {
  const merged = mergeProgress(progress, readProgress(storage))
  storage.setItem(PROGRESS_KEY, JSON.stringify(merged))
  return merged
}

export const withAnswer = (progress: Progress, row: Omit<AnswerRow, 'learner'>): Progress => ({
  ...progress,
  rows: [...progress.rows, { learner: progress.learner, ...row }].slice(-MAX_ROWS)
})

export const withDone = (progress: Progress, lesson: string): Progress => {
  const name = doneName(progress.learner, lesson)
  return progress.done.includes(name) ? progress : { ...progress, done: [...progress.done, name] }
}

/** The names under which the answers to a lesson's questions are stored, in order. */
export const questionNames = ({ frames, check }: Lesson): string[] => [
  ...frames.filter((frame) => frame.ask !== undefined).map(({ title }) => title),
  ...check.map((question) => question.ask)
]

/**
 * The current learner's score in a lesson. The latest answer to each question counts. An answer to a question that is
 * no longer among `questions` counts until the learner starts the lesson again.
 */
export function standing(
  { learner, rows, done }: Progress,
  lesson: string,
  questions: readonly string[] = []
): { isDone: boolean; right: number; of: number } {
  const own = rows.filter((row) => row.learner === learner && row.lesson === lesson)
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
