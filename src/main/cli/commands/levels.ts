/** `levels`: plays the levels on a student's program, and explains each failure as soon as it is known. */
import { join, resolve } from 'node:path'
import type { LevelResult } from '../../../shared/programs/level-result'
import { seconds } from '../../../shared/util/words'
import {
  copyRemarks,
  type Level,
  type LevelOptions,
  needsRequired,
  OPTIONAL_NAMES,
  passesAll,
  playLevel,
  reviewOf,
  type RingPlayer,
  ringsOf,
  skipped,
  withOptional
} from '../../programs/levels'
import { type Program, STEP_LIMIT_MS } from '../../programs/node-process'
import { startPool } from '../../programs/parallel/ring-pool'
import { detailsOf, titleOf } from '../../programs/report'
import { type Save, staleBuild, trackSaves } from '../../programs/sources'
import { EXIT } from '../../startup/exit-codes'
import { checkedProgram, PROGRAM_OPTION } from '../../startup/lab-options'
import { defineCommand, flag, OptionError, valued, type Values, wholeNumber } from '../../startup/options'
import { BUNDLE } from '../../startup/paths'
import { REAL_TIME, sleep } from '../../util/timers'
import { writeNamed } from '../../util/write-whole'
import { untilStopRequested } from '../stop'
import { coloured, printJson, printLine, ProgressLine, remark, visible } from '../terminal'
import { levelsOf } from './scenario-files'

export const LEVEL_OPTIONS = {
  program: { ...PROGRAM_OPTION, required: true },
  levels: valued('FILE', 'scenario files to play instead of the built-in levels', { variadic: true }),
  optional: valued('NAMES', `also play these optional levels, separated by commas: ${OPTIONAL_NAMES.join(', ')}`),
  seed: valued('S', "the seed of the ids and the timing (default: each level's own)"),
  seeds: valued('N', 'play each level with N consecutive seeds, all of which must pass (default: 1)')
} as const

const OPTIONS = {
  ...LEVEL_OPTIONS,
  level: valued('N', 'play only this level: a number, or the name of an optional level'),
  json: flag('print the results as JSON'),
  watch: flag('play again whenever a source file is saved'),
  recordings: valued('DIR', 'save the recording of each failed level in DIR'),
  all: flag('stop after the second level that hangs, not the first'),
  jobs: valued('N', 'rings to play at once (default: the number of cores, up to 8)'),
  // `grade` passes the remaining options.
  stream: { ...flag('with --json, first print the result of each level as it ends'), hidden: true },
  uid: valued('N', 'run the program as this user and group', { hidden: true }),
  'only-env': { ...flag('give the program only the variables of toolchains and of --env'), hidden: true },
  env: valued('NAME', 'a variable for --only-env', { multiple: true, hidden: true })
}
const WATCH_MS = 300
const HEURISTIC = 'This mark is a heuristic, not proof, and does not change the result.'
const NO_BONUS = 'Not played, because bonus points need all required levels.'

export const levelsCommand = defineCommand({
  options: OPTIONS,
  notes: `docs/reference/program-protocol.md describes the messages and the levels.
Exit codes: 0 all levels pass, bonus levels aside; 1 one fails; 2 bad input.`,
  run
})

export const seedOf = (text: string | undefined): number | undefined =>
  wholeNumber('seed', text, { least: 0, most: 2 ** 31 - 1, fallback: undefined })

const seedsOf = (text: string | undefined): number => wholeNumber('seeds', text, { least: 1, most: 1000, fallback: 1 })

/** The arguments that make a `levels` process in another folder play the same levels. Throws OptionError. */
export function levelArguments({ levels, optional, seed, seeds }: Partial<Values<typeof LEVEL_OPTIONS>>): string[] {
  return [
    ...(seed === undefined ? [] : [`--seed=${seedOf(seed)}`]),
    ...(seeds === undefined ? [] : [`--seeds=${seedsOf(seeds)}`]),
    ...(optional === undefined ? [] : [`--optional=${optional}`]),
    ...(levels === undefined ? [] : ['--levels', ...levels.map((file) => resolve(file))])
  ]
}

export const recordingName = (level: number): string => `level-${level}.torus.json`

/** The levels that `--level` selects. It may name an optional level without `--optional`. Throws OptionError. */
function selected(all: Level[], text: string | undefined): Level[] {
  if (text === undefined) return all
  if (OPTIONAL_NAMES.includes(text)) return withOptional([], [text])
  const found = all.filter(({ level }) => /^\d+$/.test(text) && level === Number(text))
  if (found.length > 0) return found
  throw new OptionError(
    `--level must be one of ${[...all.map(({ level }) => level), ...OPTIONAL_NAMES].join(', ')}: ${text}`
  )
}

async function run(values: Values<typeof OPTIONS>): Promise<number> {
  const uid = wholeNumber('uid', values.uid, { least: 1, most: 2 ** 31 - 1, fallback: undefined })
  const command = checkedProgram(values.program)
  const variables = values['only-env'] === true ? (values.env ?? []) : undefined
  const program: Program = { command, folder: process.cwd(), stepMs: STEP_LIMIT_MS, uid, variables }
  const seed = seedOf(values.seed)
  const seeds = seedsOf(values.seeds)
  const jobs = wholeNumber('jobs', values.jobs, { least: 1, most: 256, fallback: undefined })
  const all = levelsOf(values.levels, values.optional)
  if (all === null) return EXIT.badInput
  const levels = selected(all, values.level)
  // `grade` prints these once for the whole class.
  if (values.stream !== true) for (const text of copyRemarks(levels)) remark(text)
  const saves = trackSaves(program)
  if (values.watch === true && saves().length === 0)
    throw new OptionError(`--watch finds no source file in ${program.folder}`)
  const stop = new AbortController()
  const { signal } = stop
  void untilStopRequested().then(() => stop.abort())
  try {
    for (;;) {
      const before = saves()[0]?.at
      const player = startPool(program, BUNDLE.ringsEntry, jobs)
      const options = { ...values, seed, seeds, chosen: all, player }
      const results = await playAll(program, levels, options, signal).finally(() => player?.close())
      const code = report(results, values.json === true)
      if (values.stream !== true) warnOfStaleBuild(program, saves())
      if (values.watch !== true) return code
      remark('\nWaiting for a change. Ctrl+C stops.')
      while (!signal.aborted && saves()[0]?.at === before) await sleep(REAL_TIME, WATCH_MS)
      if (signal.aborted) return code
      remark(`\n${visible(saves()[0]?.file ?? 'A file')} was saved.`)
    }
  } catch (cause) {
    if (signal.aborted) return EXIT.interrupted
    throw cause
  }
}

/** Follows the verdict, which may be longer than the screen. */
function warnOfStaleBuild(program: Program, saves: readonly Save[]): void {
  const stale = staleBuild(program, saves)
  if (stale === null) return
  const [executable, source] = [stale.executable, stale.source].map((file) => visible(file))
  remark(`\n${executable} is older than ${source}, so these results may be for old code. Build it again.`)
}

type PlayOptions = Pick<Values<typeof OPTIONS>, 'json' | 'recordings' | 'all' | 'stream'> & {
  seed: number | undefined
  seeds: number
  /** Includes the levels that `--level` leaves out. */
  chosen: readonly Level[]
  player: RingPlayer | undefined
}

async function playAll(
  program: Program,
  levels: readonly Level[],
  options: PlayOptions,
  signal: AbortSignal
): Promise<LevelResult[]> {
  const { seed, seeds, recordings, player } = options
  const results: LevelResult[] = []
  const optionsOf = ({ level }: Level): LevelOptions => ({
    seed,
    seeds,
    signal,
    player,
    // The second level is the cheapest one with several nodes.
    repeat: level === 2 || levels.length === 1,
    others: options.chosen.filter((one) => !results.some((done) => done.level === one.level && done.failure !== null)),
    record: recordings !== undefined
  })
  const isBarred = (level: Level): boolean => needsRequired(level) && !passesAll(results)
  const progress = new ProgressLine()
  let isStuck = false
  let hangs = 0
  for (const level of levels) {
    let result = skipped(level, seed)
    if (isBarred(level)) result.notes.push(NO_BONUS)
    else if (!isStuck) {
      progress.show(`${titleOf(result)} …`)
      const remaining = levels.slice(results.length).filter((one) => !isBarred(one))
      player?.plan(remaining.flatMap((one) => ringsOf(one, optionsOf(one))))
      const played = await playLevel(program, level, optionsOf(level)).finally(() => progress.end())
      result = played.result
      const { rule, step } = result.failure ?? {}
      const cannotStart = played.fault !== null && step?.number === 1
      if (rule === 'stuck') hangs++
      // Further levels would only wait for the same limit again.
      isStuck = cannotStart || rule === 'budget' || hangs === (options.all === true ? 2 : 1)
      if (recordings !== undefined && played.recording !== null)
        writeNamed(join(recordings, recordingName(level.level)), played.recording, {
          makesFolder: true,
          isPrivate: true
        })
    }
    if (options.json !== true) {
      printLine(`${results.at(-1)?.failure ? '\n' : ''}${lineOf(result)}`)
      printFailure(result, isMainFailure(result, results, levels))
    } else if (options.stream === true) printJson(result)
    results.push(result)
  }
  return results
}

function lineOf(result: LevelResult): string {
  const { outcome, bonus, tookMs } = result
  const word = (outcome === 'failed' && !bonus ? 'FAILED' : outcome).padEnd(7)
  const colour = outcome === 'passed' ? 'green' : outcome === 'failed' && !bonus ? 'red' : 'dim'
  return `${coloured(word, colour)} ${visible(titleOf(result))}${outcome === 'skipped' ? '' : `, ${seconds(tookMs)}`}`
}

/** Whether a failure is the first that costs points. That of a bonus level is, if no later one can cost any. */
function isMainFailure({ bonus }: LevelResult, earlier: readonly LevelResult[], levels: readonly Level[]): boolean {
  const failed = earlier.filter(({ failure }) => failure !== null)
  if (!bonus) return failed.every((one) => one.bonus)
  return failed.length === 0 && levels.slice(earlier.length).every(({ scenario }) => scenario.bonus === true)
}

/** Prints a level's failure: with the wrong step, or only as a sentence and a hint. */
function printFailure(result: LevelResult, showsStep: boolean): void {
  const { level, seed, failure } = result
  if (failure === null) return
  const details = detailsOf({ ...result, notes: [], failure: showsStep ? failure : { ...failure, step: null } })
  printLine(`\n${coloured(`Level ${level} failed (seed ${seed}).`, 'bold')} ${visible(details)}`)
}

/** Prints the conclusion, or with `json` everything. Returns the exit code. */
function report(results: readonly LevelResult[], json: boolean): number {
  const passed = passesAll(results)
  const failed = results.filter(({ failure }) => failure !== null)
  const first = failed.find(({ bonus }) => !bonus) ?? failed[0]
  if (json) printJson({ passed, levels: results })
  else {
    if (first !== undefined && results.length > 1)
      printLine(`\n${passed ? 'All required levels pass.' : `Fix level ${first.level} first.`}`)
    const played = results.filter(({ outcome }) => outcome !== 'skipped')
    for (const note of new Set(played.flatMap(({ notes }) => notes))) printLine(`\n${note}`)
    const review = reviewOf(results)
    if (review.length > 0)
      printLine(`\n${coloured('Needs review.', 'bold')}\n${visible(review.join('\n'))}\n${HEURISTIC}`)
  }
  return passed ? EXIT.done : first?.failure?.rule === 'missing' ? EXIT.badInput : EXIT.failed
}
