/** Writes the grades for other programs: CSV, the gradebooks of Canvas and Moodle, JUnit and Gradescope. */
import { stripVTControlCharacters } from 'node:util'
import { BOM, type CsvCell, csvLine, csvRow } from '../../../shared/formats/csv'
import type { RunReport } from '../../scenario/report'
import { titleOf } from '../report'
import type { Platform } from './download-names'
import {
  earned,
  findingsOf,
  firstFailure,
  type Graded,
  maximum,
  outputOf,
  programText,
  scoreOf,
  statusOf
} from './graded'
import { withCode } from './pages'

/** The rows have no dates, so Moodle takes any record of its own to be newer. */
const MOODLE_UPDATES =
  'In Moodle, select "Allow updating records that have been modified more recently", or it skips students who have a grade or a comment.'

const plain = (cell: CsvCell): CsvCell =>
  typeof cell === 'string'
    ? stripVTControlCharacters(cell).replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]+/gu, ' ')
    : cell
const linesOf = (rows: readonly CsvCell[][]): string => rows.map((row) => csvLine(row.map(plain))).join('')

export function gradesCsv(all: readonly Graded[]): string {
  const levels = (all[0]?.results ?? []).map(({ level }) => `level ${level}`)
  const rows = all.map((one) => {
    const { name, results, student } = one
    const { score, max } = scoreOf(results)
    const marks = [statusOf(one), student?.id, student?.isLate === true ? 'late' : '', findingsOf(one).join(' ')]
    return [name, score, max, ...results.map(earned), firstFailure(results)?.failure?.text, ...marks]
  })
  const head = ['submission', 'score', 'max', ...levels, 'first failure', 'status', 'id', 'late', 'remarks']
  return BOM + linesOf([head, ...rows])
}

const idOn = (platform: Platform, { student }: Pick<Graded, 'student'>): string | null =>
  student?.platform === platform && /^\d+$/.test(student.id) ? student.id : null

/** Whether the importer can find the student. Without an id, Canvas matches the name, or asks the teacher. */
export const isIdentified = (platform: Platform, one: Pick<Graded, 'student'>): boolean =>
  idOn(platform, one) !== null || (platform === 'canvas' && one.student?.platform !== 'canvas')

/** A row without a score would clear the student's earlier grade in Canvas, and the teacher's comment in Moodle. */
const hasRow = (platform: Platform, one: Graded): boolean => isIdentified(platform, one) && one.attention === null

/** The score and the maximum for an assignment of `points`. Both platforms show two decimals. */
function scaled(results: Graded['results'], points: number | undefined): { score: number; max: number } {
  const { score, max } = scoreOf(results)
  return points === undefined ? { score, max } : { score: Math.round((100 * score * points) / max) / 100, max: points }
}

/** The file for Canvas's *Grades → Import*. `assignment` is the title of the column. */
export function canvasCsv(all: readonly Graded[], assignment: string, points?: number): string {
  const { max } = scaled(all[0]?.results ?? [], points)
  const head = linesOf([
    ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', assignment],
    ['Points Possible', '', '', '', '', max]
  ])
  const rows = all
    .filter((one) => hasRow('canvas', one))
    .map((one) => {
      const { score } = scaled(one.results, points)
      // An id of many digits must not get the apostrophe that marks text.
      return `${csvRow([plain(one.student?.name || one.name)])},${idOn('canvas', one) ?? ''},,,,${csvLine([score])}`
    })
  return BOM + head + rows.join('')
}

/** Moodle's offline grading worksheet. Its importer needs the column of dates, and skips a grade above the maximum. */
export function moodleCsv(all: readonly Graded[], points?: number): string {
  const head = ['Identifier', 'Full name', 'Grade', 'Maximum Grade', 'Last modified (grade)', 'Feedback comments']
  const rows = all
    .filter((one) => hasRow('moodle', one))
    .map(({ student, results }) => {
      const { score, max } = scaled(results, points)
      const failed = firstFailure(results)
      const feedback = `${score} of ${max} points.${failed === undefined ? '' : ` ${titleOf(failed)}. ${failed.failure?.text}`}`
      // Moodle stores feedback as HTML.
      const comment = withCode(String(plain(feedback)))
      return [`Participant ${student?.id}`, student?.name, Math.min(score, max), max, '', comment]
    })
  return BOM + linesOf([head, ...rows])
}

/** What the teacher must know before the import. */
export function gradebookNotes(platform: Platform, all: readonly Graded[], points?: number): string[] {
  const file = `${platform}.csv`
  const listOf = (text: string, some: readonly Graded[]): string[] =>
    some.length === 0 ? [] : [`${text}: ${some.map(({ name }) => name).join(', ')}`]
  const absent = all.filter((one) => !isIdentified(platform, one))
  const unscored = all.filter((one) => one.attention !== null && !absent.includes(one))
  const { max } = scaled(all[0]?.results ?? [], points)
  return [
    `${file} is for an assignment of ${max} points.${points === undefined ? ' For another maximum, use --points.' : ''}`,
    ...(platform === 'moodle' ? [MOODLE_UPDATES] : []),
    ...listOf(`Not in ${file}, for lack of a student's id`, absent),
    ...listOf(`Not in ${file}, for lack of a score`, unscored)
  ]
}

/** For `junitOf`. A missed bonus level is no failure, and is left out. */
export function runReports({ name: file, results }: Graded): RunReport[] {
  return results
    .filter(({ bonus, outcome }) => !bonus || outcome === 'passed')
    .map((result) => ({
      file,
      name: titleOf(result),
      where: 'program',
      seed: result.seed,
      outcome: result.outcome === 'passed' ? 'passed' : 'failed',
      failures: result.outcome === 'passed' ? [] : [result.failure?.text ?? outputOf(result)],
      tookMs: result.tookMs
    }))
}

/** Gradescope's results.json. */
export function gradescopeJson(graded: Graded): string {
  const tests = graded.results.map((result) => {
    const hasPassed = result.outcome === 'passed'
    const isMissedBonus = result.bonus && !hasPassed
    return {
      name: titleOf(result),
      score: earned(result),
      max_score: maximum(result),
      // Without a status, a test fails only if its score is below its maximum.
      ...(isMissedBonus ? {} : { status: hasPassed ? 'passed' : 'failed' }),
      output: `${isMissedBonus ? 'Bonus not earned. ' : ''}${outputOf(result)}`,
      output_format: 'text'
    }
  })
  const status = statusOf(graded)
  const output = [
    ...(status === 'graded' ? [] : [`This submission ${status}.`]),
    programText(graded),
    ...findingsOf(graded)
  ].join('\n')
  const { score } = scoreOf(graded.results)
  return `${JSON.stringify({ score, output, output_format: 'text', extra_data: { status }, tests }, null, 2)}\n`
}
