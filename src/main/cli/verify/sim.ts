/** `sim`: runs rings on a simulated clock and network, and reports the first violation in each run. */
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { defineCommand } from '../../startup/options'
import { replicasOf, DEFAULT_CLIENTS, virtualNodesOf } from '../../verify/simulation/profile'
import { shrink } from '../../verify/simulation/shrink'
import { type RunOptions, type RunResult, simulate } from '../../verify/simulation/simulation'
import { readOptions, SIM_OPTIONS, type SimOptions } from './sim-options'
import { runGroups } from './sim-raft'
import {
  exitCodeOfCleanRuns,
  type FailureReport,
  reportOf,
  printLine,
  summaryOf,
  printFailure,
  printRun,
  printSummary
} from './sim-report'
import { loadTrace, saveTrace } from './sim-trace'

/** Shrinking one failure takes about as long as a hundred runs. */
const MAX_SHRUNK = 3

export const simCommand = defineCommand({
  options: SIM_OPTIONS,
  notes: `A seed always gives the same run. A failure prints its seed, event and predicate,
the command that replays it, and the fewest faults found that reproduce it.
Exit codes: 0 clean, 1 safety violation, 2 bad option or fewer than --min-seeds
run, 3 the ring did not heal, 4 the code under test crashed.`,
  run(values) {
    const options = readOptions(values)
    if (options.group) return runGroups(options)
    return options.replay === null ? runSeeds(options) : replayTrace(options.replay, options)
  }
})

async function runSeeds(options: SimOptions): Promise<number> {
  const startedMs = performance.now()
  const runs: RunResult[] = []
  const failures: FailureReport[] = []
  for (let seed = options.first; seed < options.first + options.count; seed++) {
    if (performance.now() - startedMs > options.limitMs) break
    const replicas = options.replicas ?? replicasOf(seed)
    const { events, clients, deadlineMs } = options
    const virtualNodes = options.virtualNodes ?? virtualNodesOf(seed)
    const runOptions = { events, replicas, clients, virtualNodes, rpcTimeoutMs: deadlineMs }
    const result = await simulate(seed, { ...runOptions, logsAll: options.log })
    runs.push(result)
    if (options.single && !options.json) printRun(result, options.log)
    const shrinks = result.failure !== null && failures.length < MAX_SHRUNK
    const smallest = shrinks ? await shrink(result, runOptions) : result
    if (options.save !== null) saveTrace(options.save, smallest, runOptions)
    if (result.failure === null) continue
    const report = reportOf(result, smallest, commandOf(seed, runOptions))
    failures.push(report)
    if (!options.json) printFailure(report)
  }
  const summary = summaryOf(runs, (performance.now() - startedMs) / 1000)
  if (options.json)
    printLine(JSON.stringify({ ...summary, trace: options.single ? runs[0]?.trace : undefined, failures }, null, 2))
  else if (!options.single) printSummary(summary, options, failures.length)
  const [first] = failures
  return first === undefined ? exitCodeOfCleanRuns(runs.length, options) : EXIT_OF[first.kind]
}

/** The command line that replays a seed. */
function commandOf(
  seed: number,
  { events, replicas = 1, clients, virtualNodes = 1, rpcTimeoutMs }: RunOptions
): string {
  const replication = replicas === 1 ? '' : ` --replicas ${replicas}`
  const workload = clients === DEFAULT_CLIENTS ? '' : ` --clients ${clients}`
  const machines = virtualNodes === 1 ? '' : ` --vnodes ${virtualNodes}`
  const deadline = rpcTimeoutMs === undefined ? '' : ` --deadline ${rpcTimeoutMs}`
  return `npm run sim -- --seed ${seed} --events ${events}${replication}${machines}${workload}${deadline}`
}

async function replayTrace(path: string, options: SimOptions): Promise<number> {
  const { trace, seed, places, ...runOptions } = loadTrace(path)
  const { events } = runOptions
  const result = await simulate(seed, { ...runOptions, virtualNodes: places, logsAll: options.log })
  const same = result.trace === trace
  const failure = result.failure && reportOf(result, result, `npm run sim -- --replay ${path}`)
  if (options.json) printLine(JSON.stringify({ seed, events, trace: result.trace, same, failure }, null, 2))
  else {
    printRun(result, options.log)
    printLine(
      same ? 'the same run as in the file' : `a different run from the file, which has trace ${trace}: the code changed`
    )
    if (failure !== null) printFailure(failure)
  }
  return failure === null ? EXIT.done : EXIT_OF[failure.kind]
}
