/** `scenario`: plays scenario files without a window. */
import { basename } from 'node:path'
import { MAX_SCENARIO_CHARS, type Scenario } from '../../../shared/formats/scenario'
import { TextError } from '../../../shared/util/text'
import { messageOf } from '../../../shared/util/errors'
import { createLab } from '../../lab/create-lab'
import { labClient } from '../../lab/lab-client'
import { flag, OptionError, readOptions, usageOf, valued, wholeNumber } from '../../startup/options'
import { BUNDLE } from '../../startup/paths'
import { ValidationError, describeIssue } from '../../util/commented-json'
import { FileError, readTextFile, whyUnread } from '../../util/regular-file'
import { writeNamed } from '../../util/write-whole'
import { threadedHost } from '../../host/thread/worker-host'
import { readScenario } from '../../scenario/read'
import { htmlOf, junitOf, type RunReport, textOf } from '../../scenario/report'
import { playOnLab, playSimulated, withFilm } from './scenario-run'
import { shrunk } from './scenario-shrink'
import { EXIT } from '../../startup/exit-codes'
import { untilStopRequested } from '../stop'
import { remark, printLine, shown } from '../terminal'

const OPTIONS = {
  sim: flag('on simulated nodes, network and time'),
  seeds: valued('N', "with so many seeds, from the file's own on (1)"),
  junit: valued('FILE', 'writes a JUnit report'),
  html: valued('FILE', 'writes a page for people, with the film of each failure')
}
const TAIL = `${usageOf(OPTIONS)}

docs/scenarios.md says what stands in a scenario. Exit code: 0 when every expectation was met, 1 when not, 2 when a file
cannot be played (each flaw is named with its line and column) or a report not be written.
`
export const USAGE = `usage: scenario [options] FILE...\n\n${TAIL}`

interface Read {
  readonly file: string
  readonly scenario: Scenario
}

/** Plays at most so many files, and returns the exit code. Throws OptionError. */
export async function run(args: string[], most = Infinity): Promise<number> {
  const { values, rest: files } = readOptions(args, OPTIONS)
  if (files.length === 0) throw new OptionError('no scenario file')
  if (files.length > most) throw new OptionError(`more than one scenario file: ${files[1]}`)
  const { sim = false, junit, html } = values
  const seeds = wholeNumber('seeds', values.seeds, { least: 1, most: 100_000, fallback: 1 })
  const scenarios: Read[] = []
  let isFlawed = false
  for (const file of files) {
    const read = await readFile(file)
    if (Array.isArray(read)) {
      isFlawed = true
      for (const flaw of read) remark(shown(flaw, process.stderr))
    } else scenarios.push({ file, scenario: read })
  }
  // Nothing is played when one of them cannot be.
  if (isFlawed) return EXIT.badInput
  const seeded = scenarios.flatMap(({ file, scenario }) =>
    Array.from({ length: seeds }, (_, i) => ({ file, scenario: { ...scenario, seed: scenario.seed + i } }))
  )
  const runs = await (sim ? simulateAll(seeded, html !== undefined) : playAll(seeded))
  const countOf = (outcome: RunReport['outcome']): number => runs.filter((run) => run.outcome === outcome).length
  const [passed, failed] = [countOf('passed'), countOf('failed')]
  // Those that never began were stopped as well.
  const stopped = seeded.length - passed - failed
  printLine(`${passed} passed, ${failed} failed${stopped === 0 ? '' : `, ${stopped} stopped`}`)
  const isReported = [keepReport(junit, () => junitOf(runs)), keepReport(html, () => htmlOf(runs))].every(Boolean)
  if (stopped > 0) return EXIT.interrupted
  return failed > 0 ? EXIT.failed : isReported ? EXIT.done : EXIT.badInput
}

/** Plays one after the other in the simulator, which leaves no turn to a listener: Ctrl+C ends the process. */
async function simulateAll(scenarios: readonly Read[], hasFilm: boolean): Promise<RunReport[]> {
  const runs: RunReport[] = []
  for (const { file, scenario } of scenarios) {
    const run = await shrunk(await playSimulated(scenario, basename(file)), scenario)
    runs.push(hasFilm ? await withFilm(run, scenario) : run)
    printRun(run)
  }
  return runs
}

/** Plays one after the other on real nodes. Ctrl+C ends the run that is under way, and all that would follow. */
async function playAll(scenarios: readonly Read[]): Promise<RunReport[]> {
  const runs: RunReport[] = []
  const stop = new AbortController()
  void untilStopRequested(() => 'no report is written').then(() => stop.abort())
  for (const { file, scenario } of scenarios) {
    if (stop.signal.aborted) break
    const run = await playReal(scenario, file, stop.signal)
    runs.push(run)
    printRun(run)
  }
  return runs
}

const printRun = (run: RunReport): void => textOf([run]).forEach((line) => printLine(shown(line)))

/** Writes a report that was asked for; false when it cannot be written, which has nothing to do with the verdict. */
function keepReport(file: string | undefined, report: () => string): boolean {
  if (file === undefined) return true
  try {
    writeNamed(file, report(), { makesFolder: true })
    return true
  } catch (cause) {
    remark(`torus-lab: report cannot be written: ${messageOf(cause)}`)
    return false
  }
}

async function playReal(scenario: Scenario, file: string, stop: AbortSignal): Promise<RunReport> {
  const lab = createLab({ connect: threadedHost(BUNDLE.hostEntry), protoDir: BUNDLE.protoDir })
  try {
    return await playOnLab(labClient(lab), scenario, basename(file), stop)
  } finally {
    await lab.close()
  }
}

/** The scenario, or what is wrong with its file. */
async function readFile(file: string): Promise<Scenario | string[]> {
  try {
    return readScenario(await readTextFile(file, MAX_SCENARIO_CHARS))
  } catch (cause) {
    if (cause instanceof ValidationError) return cause.issues.map((flaw) => `${file}: ${describeIssue(flaw)}`)
    if (cause instanceof TextError || cause instanceof FileError) return [whyUnread(file, cause)]
    throw cause
  }
}
