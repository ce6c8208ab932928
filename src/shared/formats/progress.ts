/** The results of lessons as they are saved, and how two copies of them are merged. */
import type { Fields } from '../util/fields'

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
  /** The current learner's name, as it was typed. Empty until it is entered. */
  learner: string
  rows: readonly AnswerRow[]
  /** Completed lessons, each as the learner and the lesson id joined by a newline. */
  done: readonly string[]
}

/** A class of thirty doing nine lessons produces about two thousand rows. */
export const MAX_ROWS = 10_000

/** The name under which a learner's results are stored. A phone's keyboard adds a space after a word. */
export const storedName = (typed: string): string => typed.trim().replace(/\s+/g, ' ')

/** Reads saved progress, skipping damaged entries. */
export const progressOf = ({ learner, rows, done }: Fields): Progress => ({
  learner: typeof learner === 'string' ? learner : '',
  rows: Array.isArray(rows) ? rows.filter(isRow).map((row) => ({ ...row, learner: storedName(row.learner) })) : [],
  done: Array.isArray(done)
    ? done.filter((one) => typeof one === 'string').map((one) => one.replace(/^.*/, storedName))
    : []
})

function isRow(row: unknown): row is AnswerRow {
  if (typeof row !== 'object' || row === null) return false
  const fields = row as Record<string, unknown>
  return (
    typeof fields['right'] === 'boolean' &&
    ['learner', 'lesson', 'question', 'answer', 'truth', 'at'].every((name) => typeof fields[name] === 'string')
  )
}

/** The entry of `done` for a learner's lesson. */
export const doneName = (learner: string, lesson: string): string => `${storedName(learner)}\n${lesson}`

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
export const claimUnnamed = (progress: Progress): Progress => withNames(progress, () => storedName(progress.learner))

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
