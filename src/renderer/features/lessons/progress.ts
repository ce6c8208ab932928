/** Saves the learners' answers in the window's storage and exports them as CSV. Pure, apart from that storage. */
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

/** Adds the answers and completed lessons that only `other` has. The learner stays the same. */
export function mergeProgress(own: Progress, other: Progress): Progress {
  const keyOf = ({ learner, lesson, question, answer, at }: AnswerRow): string =>
    JSON.stringify([learner, lesson, question, answer, at])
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

const doneName = (learner: string, lesson: string): string => `${learner}\n${lesson}`

export const withDone = (progress: Progress, lesson: string): Progress => {
  const name = doneName(progress.learner, lesson)
  return progress.done.includes(name) ? progress : { ...progress, done: [...progress.done, name] }
}

/** The current learner's score in a lesson. The latest answer to each question counts. */
export function standing(
  { learner, rows, done }: Progress,
  lesson: string
): { isDone: boolean; right: number; of: number } {
  const last = new Map<string, boolean>()
  for (const row of rows) if (row.learner === learner && row.lesson === lesson) last.set(row.question, row.right)
  const right = [...last.values()].filter(Boolean).length
  return { isDone: done.includes(doneName(learner, lesson)), right, of: last.size }
}

/** The answers of all learners in this window, oldest first. */
export const resultsCsv = ({ rows }: Progress): string =>
  `${toCsv(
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
