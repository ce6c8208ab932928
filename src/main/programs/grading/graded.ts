/** The outcome of one submission, from which all reports are made. */
import type { LevelResult } from '../../../shared/programs/level-result'
import { reviewOf } from '../levels'
import { detailsOf } from '../report'
import type { Student } from './download-names'

export interface Graded {
  /** Unique among the submissions, and safe as a file name. */
  readonly name: string
  readonly student: Student | null
  readonly results: readonly LevelResult[]
  /** The file names of the failed levels' recordings, by level. */
  readonly recordings: ReadonlyMap<number, string>
  /** What was run; null if no program was found. A command may name no file of the submission. */
  readonly program: { readonly file: string | null; readonly command: string } | null
  /** Why the score may not be that of the student's work; null if it is. */
  readonly attention: string | null
  /** Whether the build failed, or the program did not start. */
  readonly failsToStart: boolean
  /** What was decided on the way, such as which of two files was graded. */
  readonly remarks: readonly string[]
  readonly files: readonly string[]
}

const SHOWN_FILES = 20
const SKIPPED = 'Not played, because the program did not start or did not finish an earlier level.'

export const earned = ({ outcome, points }: LevelResult): number => (outcome === 'passed' ? points : 0)
export const maximum = ({ bonus, points }: LevelResult): number => (bonus ? 0 : points)

/** Bonus levels add to the score, but not to the maximum. */
export function scoreOf(results: readonly LevelResult[]): { score: number; max: number } {
  const sum = (of: typeof earned): number => Number(results.reduce((total, one) => total + of(one), 0).toFixed(6))
  return { score: sum(earned), max: sum(maximum) }
}

export function statusOf({ attention, results }: Graded): 'graded' | 'needs attention' | 'needs review' {
  if (attention !== null) return 'needs attention'
  return reviewOf(results).length > 0 ? 'needs review' : 'graded'
}

/** The first failure of a required level. */
export const firstFailure = (results: readonly LevelResult[]): LevelResult | undefined =>
  results.find(({ failure, bonus }) => failure !== null && !bonus)

export const outputOf = (result: LevelResult): string =>
  result.outcome === 'skipped' ? result.notes.join('\n') || SKIPPED : detailsOf(result)

export function filesText(files: readonly string[]): string {
  const more = files.length > SHOWN_FILES ? `, and ${files.length - SHOWN_FILES} more` : ''
  return files.length === 0 ? 'No files were found.' : `Files found: ${files.slice(0, SHOWN_FILES).join(', ')}${more}.`
}

/** Tells the student what was run. */
export function programText({ program }: Graded): string {
  if (program === null) return 'No file was graded.'
  return program.file === null ? `Graded command: \`${program.command}\`` : `Graded file: \`${program.file}\``
}

/** Why the submission is marked, with the evidence, and then the remarks. */
export function findingsOf({ attention, files, results, remarks }: Graded): string[] {
  return [...(attention === null ? [] : [attention, filesText(files)]), ...reviewOf(results), ...remarks]
}

const QUOTED_PATH = /(?<=["'])(?:~|[A-Za-z]:)?[\\/]+(?:[^"'\\/\n]+[\\/]+)+/g
const BARE_PATH = /(?<=^|[\s(=[`])(?:file:\/\/\/?)?(?:~|[A-Za-z]:)?[\\/](?:[^\s"'\\/]+[\\/]+)+/gm

/** Cuts absolute paths to their last part, so that a report shows nothing of the grading machine. */
export const withoutPaths = (text: string): string => text.replace(QUOTED_PATH, '…/').replace(BARE_PATH, '…/')

/** Applies `withoutPaths` to all texts of a result. */
export const publicResult = (result: LevelResult): LevelResult =>
  JSON.parse(JSON.stringify(result), (_, value: unknown) => (typeof value === 'string' ? withoutPaths(value) : value))
