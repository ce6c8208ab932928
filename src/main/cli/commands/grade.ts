/** `grade`: plays the levels on many submissions. Each gets a `levels` process, so that one cannot harm another. */
import { spawn } from 'node:child_process'
import { existsSync, rmSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import type { LevelResult } from '../../../shared/api/levels'
import { plural } from '../../../shared/util/words'
import { type Level, skipped } from '../../programs/levels'
import { type Graded, gradesCsv, gradescopeJson, runReports, scoreOf, studentPage } from '../../programs/report'
import { junitOf } from '../../scenario/report'
import { EXIT } from '../../startup/exit-codes'
import { checkedProgram } from '../../startup/lab-options'
import { nodeProgram } from '../../startup/node-program'
import { defineCommand, OptionError, valued, type Values, wholeNumber } from '../../startup/options'
import { inParallel } from '../../util/parallel'
import { writeNamed } from '../../util/write-whole'
import { untilStopRequested } from '../stop'
import { oneLine, printLine, ProgressLine } from '../terminal'
import { LEVEL_OPTIONS, levelArguments, levelsOf, recordingName, seedOf } from './levels'

const OPTIONS = {
  ...LEVEL_OPTIONS,
  out: valued('FOLDER', 'write grades.csv, junit.xml and a folder for each submission here'),
  gradescope: valued('FILE', "write Gradescope's results.json, for one submission"),
  jobs: valued('N', 'submissions to grade at once (default: the number of cores)')
}
const BAR_CHARS = 24

export const gradeCommand = defineCommand({
  arguments: { '<DIR...>': 'the submissions; the command runs in each of these folders' },
  options: OPTIONS,
  notes: `The programs run with your rights: docs/teach/grading.md shows how to use a container.
Exit codes: 0 the grades are written, whatever they are; 2 bad input.`,
  strict: true,
  run
})

async function run(values: Values<typeof OPTIONS>, ...given: string[]): Promise<number> {
  const { out, gradescope } = values
  const seed = seedOf(values.seed)
  const jobs = wholeNumber('jobs', values.jobs, { least: 1, most: 256, fallback: availableParallelism() })
  const folders = foldersOf(given, out)
  if (out === undefined && gradescope === undefined) throw new OptionError('missing required option: --out')
  if (gradescope !== undefined && folders.length > 1)
    throw new OptionError(`--gradescope takes one submission: ${folders.length}`)
  const levels = await levelsOf(values.levels, values.optional)
  if (levels === null) return EXIT.badInput
  const args = ['levels', `--program=${checkedProgram(values.program)}`, '--json', '--all', ...levelArguments(values)]
  // Find out now, and not after all the work, if the folder cannot be written.
  if (out !== undefined && !existsSync(join(out, 'grades.csv')))
    writeNamed(join(out, 'grades.csv'), '', { makesFolder: true })

  const stop = new AbortController()
  void untilStopRequested(() => 'no grades are written').then(() => stop.abort())
  const progress = new ProgressLine()
  const graded: Graded[] = []
  let done = 0
  const showProgress = (): void =>
    progress.show(
      `[${'#'.repeat(Math.floor((BAR_CHARS * done) / folders.length)).padEnd(BAR_CHARS)}] ${done} of ${folders.length}`
    )
  showProgress()
  await inParallel(namesOf(folders).entries(), jobs, async ([i, name]) => {
    if (stop.signal.aborted) return
    const target = out === undefined ? null : resolve(out, name)
    const one = await gradeOne({ folder: folders[i] as string, name, target, args, levels, seed }, stop.signal)
    if (one === null) return
    graded[i] = one
    done++
    const { score, max } = scoreOf(one.results)
    printLine(`${oneLine(name)}: ${score} of ${max}`)
    showProgress()
  }).finally(() => progress.end())
  if (stop.signal.aborted) return EXIT.interrupted

  if (gradescope !== undefined) writeNamed(gradescope, gradescopeJson(graded[0]?.results ?? []), { makesFolder: true })
  if (out !== undefined) {
    writeNamed(join(out, 'grades.csv'), gradesCsv(graded))
    writeNamed(join(out, 'junit.xml'), junitOf(graded.flatMap(runReports)))
  }
  printLine(
    `Graded ${plural(graded.length, 'submission')}: ${out === undefined ? gradescope : join(out, 'grades.csv')}`
  )
  return EXIT.done
}

/** The distinct submissions. A pattern such as `*` may match the output of an earlier run. Throws OptionError. */
function foldersOf(given: readonly string[], out: string | undefined): string[] {
  for (const folder of given)
    if (!existsSync(folder) || !statSync(folder).isDirectory()) throw new OptionError(`not a folder: ${folder}`)
  const folders = [...new Set(given.map((folder) => resolve(folder)))]
  const others = folders.filter((folder) => out === undefined || folder !== resolve(out))
  return others.length > 0 ? others : folders
}

/** Each folder's path below their common parent, as one file name. */
function namesOf(folders: readonly string[]): string[] {
  let parent = dirname(folders[0] ?? '')
  const isBelow = (folder: string): boolean => !['..', ''].includes(relative(parent, folder).split(sep)[0] ?? '')
  while (!folders.every(isBelow) && dirname(parent) !== parent) parent = dirname(parent)
  const taken = new Set(['grades.csv', 'junit.xml'])
  return folders.map((folder) => {
    const base = relative(parent, folder).replaceAll(/[\\/:]/g, '-') || basename(folder) || 'submission'
    let name = base
    for (let n = 2; taken.has(name.toLowerCase()); n++) name = `${base}-${n}`
    taken.add(name.toLowerCase())
    return name
  })
}

interface Submission {
  folder: string
  name: string
  /** The folder for its page and recordings. */
  target: string | null
  args: readonly string[]
  levels: readonly Level[]
  seed: number | undefined
}

/** Resolves to null if it was stopped. */
async function gradeOne(
  { folder, name, target, args, levels, seed }: Submission,
  signal: AbortSignal
): Promise<Graded | null> {
  const pathOf = (level: number): string => join(target ?? '', recordingName(level))
  if (target !== null) for (const { level } of levels) rmSync(pathOf(level), { force: true })
  const { stdout, stderr } = await runLevels(
    folder,
    target === null ? args : [...args, `--recordings=${target}`],
    signal
  )
  if (signal.aborted) return null
  let results: LevelResult[]
  try {
    results = (JSON.parse(stdout) as { levels: LevelResult[] }).levels
  } catch {
    const text = `The check of this submission ended without a result: ${stderr.trim().split('\n').at(-1) || 'it was killed'}`
    const failure = { rule: 'no-result', text, hint: 'Grade it again.', step: null, earlier: [], nodes: [] }
    results = levels.map((level) => ({ ...skipped(level, seed), outcome: 'failed', failure }))
  }
  const saved = target === null ? [] : levels.filter(({ level }) => existsSync(pathOf(level)))
  const graded = { name, results, recordings: new Map(saved.map(({ level }) => [level, recordingName(level)])) }
  if (target !== null) writeNamed(join(target, 'index.html'), studentPage(graded), { makesFolder: true })
  return graded
}

function runLevels(
  cwd: string,
  args: readonly string[],
  signal: AbortSignal
): Promise<{ stdout: string; stderr: string }> {
  const { command, args: prefix, env } = nodeProgram()
  const output = { stdout: '', stderr: '' }
  const child = spawn(command, [...prefix, ...args], {
    cwd,
    env: { ...process.env, ...env },
    signal,
    stdio: ['ignore', 'pipe', 'pipe']
  })
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (chunk: string) => (output[stream] += chunk))
  child.on('error', ({ message }) => (output.stderr += message))
  return new Promise((resolve) => child.on('close', () => resolve(output)))
}
