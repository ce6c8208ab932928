/** `sim`: runs rings over a simulated clock and network and reports the first thing that goes wrong in each. */
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { copiesOf, DEFAULT_CLIENTS, virtualNodesOf } from '../../verify/simulation/profile'
import { shrink } from '../../verify/simulation/shrink'
import { type RunOptions, type RunResult, simulate } from '../../verify/simulation/simulation'
import { type SimOptions, readOptions } from './sim-options'
import { runGroups } from './sim-raft'
import { type FailureReport, reportOf, printLine, summaryOf, printFailure, printRun, printSummary } from './sim-report'
import { loadTrace, saveTrace } from './sim-trace'

export { USAGE } from './sim-options'

/** Failures shrunk in one call; each takes about as long as a hundred runs. */
const MAX_SHRUNK = 3

/** Runs the command line `argv`; returns the exit code. Throws OptionError. */
export async function run(argv: string[]): Promise<number> {
  const options = readOptions(argv)
  if (options.group) return runGroups(options)
  return options.replay === null ? runSeeds(options) : replayTrace(options.replay, options)
}

async function runSeeds(options: SimOptions): Promise<number> {
  const startedMs = performance.now()
  const runs: RunResult[] = []
  const failures: FailureReport[] = []
  for (let seed = options.first; seed < options.first + options.count; seed++) {
    if (performance.now() - startedMs > options.limitMs) break
    const replicas = options.replicas ?? copiesOf(seed)
    const { events, clients, deadlineMs } = options
    const places = options.places ?? virtualNodesOf(seed)
    const asked = { events, replicas, clients, places, rpcTimeoutMs: deadlineMs }
    const result = await simulate(seed, { ...asked, logsAll: options.log })
    runs.push(result)
    if (options.single && !options.json) printRun(result, options.log)
    const shrinks = result.failure !== null && failures.length < MAX_SHRUNK
    const smallest = shrinks ? await shrink(result, asked) : result
    if (options.save !== null) saveTrace(options.save, smallest, asked)
    if (result.failure === null) continue
    const report = reportOf(result, smallest, commandOf(seed, asked))
    failures.push(report)
    if (!options.json) printFailure(report)
  }
  const summary = summaryOf(runs, (performance.now() - startedMs) / 1000)
  if (options.json)
    printLine(JSON.stringify({ ...summary, trace: options.single ? runs[0]?.trace : undefined, failures }, null, 2))
  else if (!options.single) printSummary(summary, options, failures.length)
  const [first] = failures
  return first === undefined ? EXIT.done : EXIT_OF[first.kind]
}

/** The command line that runs a seed again. */
function commandOf(seed: number, { events, replicas = 1, clients, places = 1, rpcTimeoutMs }: RunOptions): string {
  const copies = replicas === 1 ? '' : ` --replicas ${replicas}`
  const asking = clients === DEFAULT_CLIENTS ? '' : ` --clients ${clients}`
  const machines = places === 1 ? '' : ` --places ${places}`
  const deadline = rpcTimeoutMs === undefined ? '' : ` --deadline ${rpcTimeoutMs}`
  return `npm run sim -- --seed ${seed} --events ${events}${copies}${machines}${asking}${deadline}`
}

async function replayTrace(path: string, options: SimOptions): Promise<number> {
  const { trace, seed, ...asked } = loadTrace(path)
  const { events } = asked
  const result = await simulate(seed, { ...asked, logsAll: options.log })
  const same = result.trace === trace
  const failure = result.failure && reportOf(result, result, `npm run sim -- --replay ${path}`)
  if (options.json) printLine(JSON.stringify({ seed, events, trace: result.trace, same, failure }, null, 2))
  else {
    printRun(result, options.log)
    printLine(
      same ? 'the same run as in the file' : `another run than in the file, which has trace ${trace}: the code changed`
    )
    if (failure !== null) printFailure(failure)
  }
  return failure === null ? EXIT.done : EXIT_OF[failure.kind]
}
