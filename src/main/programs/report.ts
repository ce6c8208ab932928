/** Formats the results of levels: as text for a student, and as a page, CSV, JUnit and Gradescope's JSON for a teacher. */
import type { LevelFailure, LevelResult, ProgramMessage, ProgramState, ProgramStep } from '../../shared/api/levels'
import { csvLine } from '../../shared/formats/csv'
import { count, seconds } from '../../shared/util/words'
import { escaped, pageOf, table } from '../recorder/exports/page'
import type { RunReport } from '../scenario/report'

const SHOWN_SENT = 5
const STDERR_LINES = 12

export const titleOf = ({ level, name, bonus }: LevelResult): string =>
  `Level ${level}: ${name}${bonus ? ' (bonus)' : ''}`

function stateLines({ before, after }: ProgramStep, hasFingers: boolean): string[] {
  const rows: [string, (state: ProgramState) => string][] = [
    ['predecessor', ({ predecessor }) => predecessor ?? 'null'],
    ['successors', ({ successors }) => `[${successors.join(', ')}]`],
    ['keys', ({ keys }) => String(keys ?? '-')]
  ]
  const changed = (after?.fingers ?? []).flatMap((finger, i) => (finger === (before.fingers[i] ?? null) ? [] : [i]))
  for (const i of hasFingers ? changed.slice(-4) : []) rows.push([`finger ${i}`, ({ fingers }) => fingers[i] ?? 'null'])
  const cells = [
    ['', 'before', 'after'],
    ...rows.map(([name, of]) => [name, of(before), after === null ? '-' : of(after)])
  ]
  const width = Math.max(...cells.map(([, cell = '']) => cell.length))
  return cells.map(([name = '', was = '', is = '']) => `  ${name.padEnd(12)} ${was.padEnd(width)}  ${is}`)
}

/** The step of a failure: the message, the node's replies, its state and its error output. */
function stepLines({ step, pointer }: LevelFailure, steps: number): string[] {
  if (step === null) return []
  const { node, received, sent, number, atMs, stderr } = step
  const sentLine = ({ dest, body }: ProgramMessage): string => `  ${'sent to'.padEnd(12)} ${dest}: ${body}`
  const log = stderr.trimEnd().split(/\r?\n/).slice(-STDERR_LINES)
  return [
    '',
    `Node ${node}, step ${count(number)} of ${count(steps)}, at ${seconds(atMs)}:`,
    `  ${'got from'.padEnd(12)} ${received.src}: ${received.body}`,
    ...sent.slice(0, SHOWN_SENT).map(sentLine),
    ...(sent.length > SHOWN_SENT ? ['  and more'] : []),
    '',
    ...stateLines(step, pointer?.kind === 'finger'),
    ...(stderr.trim() === '' ? [] : ['', `Its stderr:`, ...log.map((line) => `  ${line}`)])
  ]
}

/** A level's failure in full, and its notes. */
export function detailsOf({ failure, notes, steps }: LevelResult): string {
  const lines = failure === null ? [] : [failure.text, ...stepLines(failure, steps), '', `Hint: ${failure.hint}`]
  return [...lines, ...notes].join('\n')
}

export interface Graded {
  /** Unique among the submissions, and safe as a file name. */
  readonly name: string
  readonly results: readonly LevelResult[]
  /** The file names of the failed levels' recordings, by level. */
  readonly recordings: ReadonlyMap<number, string>
}

const earned = ({ outcome, points }: LevelResult): number => (outcome === 'passed' ? points : 0)
const maximum = ({ bonus, points }: LevelResult): number => (bonus ? 0 : points)

/** Bonus levels add to the score, but not to the maximum. */
export function scoreOf(results: readonly LevelResult[]): { score: number; max: number } {
  const sum = (of: typeof earned): number => Number(results.reduce((total, one) => total + of(one), 0).toFixed(6))
  return { score: sum(earned), max: sum(maximum) }
}

const SKIPPED = 'Not played, because the program did not start or did not finish an earlier level.'
const outputOf = (result: LevelResult): string => (result.outcome === 'skipped' ? SKIPPED : detailsOf(result))

export function gradesCsv(all: readonly Graded[]): string {
  const levels = (all[0]?.results ?? []).map(({ level }) => `level ${level}`)
  const rows = all.map(({ name, results }) => {
    const { score, max } = scoreOf(results)
    const failure = results.find((one) => one.failure !== null && !one.bonus)?.failure
    return [name, score, max, ...results.map(earned), failure?.text ?? '']
  })
  return [['submission', 'score', 'max', ...levels, 'first failure'], ...rows].map(csvLine).join('')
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
      failures: result.outcome === 'passed' ? [] : [result.failure?.text ?? SKIPPED],
      tookMs: result.tookMs
    }))
}

export function studentPage({ name, results, recordings }: Graded): string {
  const { score, max } = scoreOf(results)
  const title = `${name}: ${score} of ${max} points`
  const rows = results.map((result) => [titleOf(result), result.outcome, result.seed, earned(result)])
  const sections = results.flatMap((result) => {
    const file = recordings.get(result.level)
    const link = `<p>Open the <a href="${escaped(encodeURIComponent(file ?? ''))}">recording</a> with <code>torus-lab ${escaped(file ?? '')}</code>.</p>`
    const details = outputOf(result)
    return details === ''
      ? []
      : [`<h2>${escaped(titleOf(result))}</h2><pre>${escaped(details)}</pre>${file === undefined ? '' : link}`]
  })
  const body = `<h1>${escaped(title)}</h1>${table(['Level', 'Verdict', 'Seed', 'Points'], rows)}\n${sections.join('\n')}`
  return pageOf(title, body, 'pre{white-space:pre-wrap;overflow-wrap:anywhere;font:12px/1.5 ui-monospace,monospace}')
}

/** Gradescope's results.json. */
export function gradescopeJson(results: readonly LevelResult[]): string {
  const tests = results.map((result) => ({
    name: titleOf(result),
    score: earned(result),
    max_score: maximum(result),
    status: result.outcome === 'passed' ? 'passed' : 'failed',
    output: outputOf(result),
    output_format: 'text'
  }))
  return `${JSON.stringify({ score: scoreOf(results).score, tests }, null, 2)}\n`
}
