/** `sim --group`: seeded simulations of Raft groups. */
import { plural } from '../../../shared/util/words'
import { EXIT } from '../../startup/exit-codes'
import { runGroup } from '../../verify/simulation/raft/run'
import type { SimOptions } from './sim-options'
import { exitCodeOfCleanRuns, printLine } from './sim-report'

/** Runs the seeds, prints each failure, and returns the exit code. */
export async function runGroups(options: SimOptions): Promise<number> {
  const { first, count, limitMs, json } = options
  const startedMs = performance.now()
  const sum = { seeds: 0, elections: 0, asked: 0, answered: 0 }
  const failures: object[] = []
  for (let seed = first; seed < first + count && performance.now() - startedMs < limitMs; seed++) {
    const { failure, elections, requests, answered } = await runGroup(seed)
    sum.seeds++
    sum.elections += elections
    sum.asked += requests
    sum.answered += answered
    if (failure === null) continue
    failures.push({ seed, failure })
    if (!json) printLine(`FAILED ${failure}\n  replay: npm run sim -- --group --seed ${seed}`)
  }
  const seconds = Math.round((performance.now() - startedMs) / 1000)
  if (json) printLine(JSON.stringify({ ...sum, seconds, failures }, null, 2))
  else {
    printLine(`${plural(sum.seeds, 'seed')} from ${first} in ${seconds} s: ${sum.elections} leaders elected`)
    printLine(`${sum.answered} of ${sum.asked} requests answered, all checked`)
    if (sum.seeds < count) printLine(`out of time: ${plural(count - sum.seeds, 'seed')} not run`)
    printLine(`${failures.length} failed`)
  }
  return failures.length === 0 ? exitCodeOfCleanRuns(sum.seeds, options) : EXIT.failed
}
