/** `measure SCENARIO`: plays every combination and seed on all cores, and writes the results. */
import { once } from 'node:events'
import { accessSync, constants, mkdirSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { Scenario } from '../../../shared/formats/scenario'
import { messageOf } from '../../../shared/util/errors'
import { count, plural } from '../../../shared/util/words'
import { EXIT } from '../../startup/exit-codes'
import { OptionError, wholeNumber } from '../../startup/options'
import { BUNDLE } from '../../startup/paths'
import { writeError } from '../../util/write-whole'
import { readScenarios, warnOfLoads } from '../commands/scenario-files'
import { writeOutput } from '../output-file'
import { untilStopRequested } from '../stop'
import { oneLine, printLine, printLines, ProgressLine, remark } from '../terminal'
import { type Combination, combinationsOf, settingWords, type Varied, variedIn } from './combinations'
import { plotsOf } from './plots'
import { csvOf, hopsCsvOf, meansOf, type Row } from './results'
import type { MeasuredRun } from './run'

const MAX_RUNS = 50_000
const MAX_SEED = 2 ** 31 - 1

interface Flags {
  vary?: string[]
  seeds?: string
  jobs?: string
  seed: number | undefined
  out: string
}

/** Returns the exit code. Throws OptionError and FileError. */
export async function measureScenario(file: string, flags: Flags): Promise<number> {
  const jobs = wholeNumber('jobs', flags.jobs, { least: 1, most: 256, fallback: availableParallelism() })
  const scenario = readScenarios([file], false)?.[0]?.scenario
  if (scenario === undefined) return EXIT.badInput
  const varied = variedIn(scenario, flags.vary ?? [])
  const rival = (['seeds', 'seed'] as const).find((name) => flags[name] !== undefined)
  if (rival !== undefined && varied.some(({ name }) => name === 'seed'))
    throw new OptionError(`--vary seed lists the seeds, so it excludes --${rival}`)
  const seeds = wholeNumber('seeds', flags.seeds, { least: 1, most: MAX_RUNS, fallback: 1 })
  const runs = runsOf({ ...scenario, seed: flags.seed ?? scenario.seed }, varied, seeds)
  warnOfLoads(file, runs)
  try {
    // Fail now, rather than after the runs.
    mkdirSync(flags.out, { recursive: true })
    accessSync(flags.out, constants.W_OK)
  } catch (cause) {
    throw writeError(flags.out, cause)
  }
  const stop = new AbortController()
  void untilStopRequested(() => 'the results may be incomplete').then(() => stop.abort())
  const rows = await playAll(runs, jobs, stop.signal)
  const failed = rows.filter(({ failures }) => failures.length > 0)
  if (rows.length > 0) {
    // The files come first, because Ctrl+C also ends the reader of a pipe.
    const files = [
      ['measurements.csv', csvOf(varied, rows)] as const,
      ['hops.csv', hopsCsvOf(varied, rows)] as const,
      ...plotsOf({ name: scenario.name, seeds }, varied, rows)
    ]
    for (const [name, text] of files) writeOutput(join(flags.out, name), text)
    printLines(['Means over seeds:', ...meansOf(varied, rows)])
    if (failed[0] !== undefined)
      printLine(
        oneLine(`${plural(failed.length, 'run')} failed, first ${nameOf(varied, failed[0])}: ${failed[0].failures[0]}`)
      )
    printLine(`Wrote ${files.flatMap(([name, text]) => (text === null ? [] : name)).join(', ')} to ${flags.out}`)
  }
  if (rows.length === runs.length) return failed.length > 0 ? EXIT.failed : EXIT.done
  const outcome = rows.length === 0 ? 'Nothing was written.' : 'The table and the plots keep the finished runs.'
  remark(`Stopped after ${count(rows.length)} of ${plural(runs.length, 'run')}. ${outcome}`)
  return stop.signal.aborted ? EXIT.interrupted : EXIT.failed
}

const nameOf = (varied: readonly Varied[], { cells, seed }: Row): string =>
  `with ${[settingWords(varied, cells), `seed ${seed}`].filter(Boolean).join(', ')}`

function runsOf(base: Scenario, varied: readonly Varied[], seeds: number): Combination[] {
  const total = varied.reduce((product, { values }) => product * values.length, seeds)
  if (total > MAX_RUNS) throw new OptionError(`too many runs: ${count(total)} (limit ${count(MAX_RUNS)})`)
  return combinationsOf(base, varied).flatMap(({ cells, scenario }) => {
    if (scenario.seed + seeds - 1 > MAX_SEED) throw new OptionError(`--seeds goes beyond seed ${MAX_SEED}: ${seeds}`)
    return Array.from({ length: seeds }, (_, i) => ({ cells, scenario: { ...scenario, seed: scenario.seed + i } }))
  })
}

/** The rows of the finished runs, in the order of `runs`. A thread that fails, as when it lacks memory, ends alone. */
async function playAll(runs: readonly Combination[], jobs: number, signal: AbortSignal): Promise<Row[]> {
  const rows: Row[] = []
  const waiting = runs.entries()
  const progress = new ProgressLine()
  let done = 0
  const show = (): void => progress.show(`Measured ${count(done)} of ${plural(runs.length, 'run')} …`)
  const playOnThread = async (): Promise<void> => {
    const worker = new Worker(BUNDLE.measureEntry)
    try {
      for (const [i, { cells, scenario }] of waiting) {
        worker.postMessage(scenario)
        // A signal of its own, because Node warns about more than ten listeners on one.
        const [run] = (await once(worker, 'message', { signal: AbortSignal.any([signal]) })) as [MeasuredRun]
        rows[i] = { ...run, cells, seed: scenario.seed }
        done++
        show()
      }
    } catch (cause) {
      if (!signal.aborted) remark(`torus-lab: a run could not be measured: ${oneLine(messageOf(cause))}`)
    }
    await worker.terminate()
  }
  show()
  await Promise.all(Array.from({ length: Math.min(jobs, runs.length) }, playOnThread))
  progress.end()
  return rows.filter(Boolean)
}
