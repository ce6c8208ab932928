/** `verify`: model-checks the ring protocol, or a mutant of it, exhaustively. */
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { defineCommand, flag, OptionError, oneOf, valued, type Values, wholeNumber } from '../../startup/options'
import { print } from '../../startup/pipes'
import { check, type CheckReport, defaultStart, type CheckOutcome } from '../../model-check/check'
import { verifyGroup } from './verify-raft'
import { count, verifyRuns } from './verify-runs'
import { verifyViews } from './verify-views'
import { knownCount } from '../../model-check/known-counts'
import { type Guard, GUARDS, type Network, NETWORKS } from '../../model-check/ring-model'
import { PREDECESSOR_NAMES } from '../../model-check/predecessor'
import { PREDICATE_NAMES } from '../../invariants/predicates'
import { MUTANTS } from '../../model-check/mutants/ring'

const OPTIONS = {
  ids: valued('N', 'size of the id space, 3 to 6 (default: 5)'),
  r: valued('N', 'length of the successor list, 1 to 4 and less than --ids (default: 2)', { short: 'r' }),
  guard: valued('GUARD', 'when nodes may fail: principals, window, invariant, joins, or both (principals and window)'),
  network: valued('KIND', "how notifications travel: slot (Zave's model) or queue (as the implementation sends them)"),
  start: valued('A,B,C', 'nodes of the initial ideal ring; fewer than r + 1 need --guard joins (default: 0,1,3)'),
  mutant: valued('NAME', 'check a mutant (the protocol with a deliberate bug) instead'),
  mutants: flag('list the mutants'),
  handoff: flag('check the handoff of a key with one copy instead'),
  views: flag('check the handoff of a key with three copies instead'),
  group: flag('check a Raft group instead'),
  nightly: flag('add the large checks: ids mod 6, r = 3, the queue network (about 10 minutes, 2 GB)'),
  json: flag('print the reports as JSON')
}

export const verifyCommand = defineCommand({
  options: OPTIONS,
  notes: `Without options: ids mod 5, r = 2, both guards, and a ring growing from one node.
Exit codes: 0 clean, 1 safety violation, 2 bad option or search not finished,
3 the ideal ring is unreachable, 4 the code under test crashed.`,
  run: verify
})

const NAMES = { ...PREDICATE_NAMES, ...PREDECESSOR_NAMES }
const EXIT_CODES: Record<CheckOutcome, number> = { ...EXIT_OF, undecided: EXIT.undecided }

interface Run {
  readonly ids: number
  readonly r: number
  readonly start: readonly number[]
  readonly guard: Guard
  readonly network: Network
}

async function verify(values: Values<typeof OPTIONS>): Promise<number> {
  const { nightly = false, json = false, mutant } = values
  if (values.handoff === true) return verifyViews({ replicas: 1, nightly, json })
  if (values.views === true) return verifyViews({ replicas: 3, nightly, json })
  if (values.group === true) return verifyGroup({ nightly, json })
  if (values.mutants === true) {
    print(mutantList())
    return EXIT.done
  }
  const runs = runsOf(values)
  const rules = mutant === undefined ? {} : { rules: MUTANTS.get(mutant)!.rules }
  const known = ({ ids, r, start, guard, network }: Run): number | undefined =>
    mutant === undefined ? knownCount(ids, r, start, guard, network) : undefined
  return verifyRuns(
    {
      runs,
      codes: EXIT_CODES,
      check: (run) => check({ ...run, ...rules }),
      toJson: (run, report) => ({
        ...run,
        mutant: mutant ?? null,
        expectedStates: known(run) ?? null,
        ...(report.error === undefined ? report : { ...report, error: String(report.error) })
      }),
      describe: (run, report, tookMs) => [
        `ids mod ${run.ids}, r = ${run.r}, start {${run.start.join()}}, guard ${run.guard}, network ${run.network}`,
        `${count(report.states)} states${compared(report, known(run))}, ${count(report.transitions)} transitions, ${(tookMs / 1000).toFixed(1)} s`,
        ...verdict(run, report),
        report.outcome
      ]
    },
    json
  )
}

function compared(report: CheckReport, expected: number | undefined): string {
  if (report.outcome !== 'clean' || expected === undefined) return ''
  return report.states === expected
    ? ' (as known)'
    : ` (known: ${count(expected)}; the model or the steps have changed)`
}

function verdict(run: Run, report: CheckReport): string[] {
  const shown = [
    `shortest schedule (${report.schedule.length}): ${report.schedule.join(' · ') || '(none)'}`,
    ...report.ring
  ]
  const broken = report.broken
    .map(({ predicate, nodes }) => `${predicate} ${NAMES[predicate]} (${nodes.join(' ')})`)
    .join(', ')
  switch (report.outcome) {
    case 'safety':
      return [`broken: ${broken}`, ...shown]
    case 'liveness':
      return [`${count(report.stuck)} states cannot reach Ideal by repair alone`, ...shown]
    case 'crash':
      return [`the step crashed: ${String(report.error)}`, ...shown]
    case 'undecided':
      return ['gave up before visiting all states']
    case 'clean':
      return [
        ...(run.start.length > run.r ? ['0 violations of I1, I2, D1 to D7, P1, P2'] : []),
        `every state can reach Ideal by repair alone (${count(report.ideal)} Ideal, ${report.quietIdeal} of them quiet)`
      ]
  }
}

function runsOf(values: Values<typeof OPTIONS>): Run[] {
  const { mutant } = values
  if (mutant !== undefined && !MUTANTS.has(mutant)) throw new OptionError(`unknown mutant: ${mutant}`)
  const ids = wholeNumber('ids', values.ids, { least: 3, most: 6, fallback: 5 })
  const r = wholeNumber('r', values.r, { least: 1, most: Math.min(4, ids - 1), fallback: 2 })
  const network = oneOf('network', values.network ?? 'slot', NETWORKS)
  const guards = values.guard === undefined || values.guard === 'both' ? null : [oneOf('guard', values.guard, GUARDS)]
  const start = values.start === undefined ? defaultStart(ids, r) : startOf(values.start, ids)
  const runs: Run[] = (guards ?? ['principals', 'window']).map((guard: Guard) => ({ ids, r, start, guard, network }))
  if (start.length <= r && runs.some((run) => run.guard !== 'joins'))
    throw new OptionError(`start has fewer than r + 1 nodes, which needs --guard joins: ${start.join()}`)
  const isDefault = mutant === undefined && values.guard === undefined && values.start === undefined
  if (isDefault) runs.push({ ids, r, start: [0], guard: 'joins', network })
  if (values.nightly === true) runs.push(...NIGHTLY)
  return runs
}

const NIGHTLY: readonly Run[] = [
  { ids: 6, r: 3, start: defaultStart(6, 3), guard: 'window', network: 'slot' },
  { ids: 6, r: 3, start: defaultStart(6, 3), guard: 'principals', network: 'slot' },
  { ids: 6, r: 2, start: defaultStart(6, 2), guard: 'window', network: 'slot' },
  { ids: 5, r: 2, start: defaultStart(5, 2), guard: 'window', network: 'queue' }
]

function mutantList(): string {
  const width = Math.max(...[...MUTANTS.keys()].map((name) => name.length))
  return [...MUTANTS].map(([name, { fault }]) => `${name.padEnd(width)}  ${fault}\n`).join('')
}

function startOf(text: string, ids: number): number[] {
  const start = text.split(',').map((part) => wholeNumber('start', part, { least: 0, most: ids - 1, fallback: 0 }))
  if (new Set(start).size !== start.length) throw new OptionError(`--start names a node twice: ${text}`)
  return start.sort((a, b) => a - b)
}
