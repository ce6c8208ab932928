/** Checks the histories of a finished load, and explains the earliest violation. */
import type { LoadIncident, LoadViolation, WorkloadView } from '../../../shared/model/load'
import { judgeInSteps, type Operation } from '../../invariants/linearizability'
import { explain } from '../../invariants/linearizability-explain'
import { Pacer } from '../../util/pace'
import type { History } from './history'

const MAX_SAMPLE = 5
const MAX_INCIDENTS = 6

/** The verdict; null if the load has no answered read. `staleReads` were counted during the load. */
export async function verdictOf(
  history: History,
  staleReads: number,
  incidents: readonly LoadIncident[]
): Promise<WorkloadView['verdict']> {
  const verdict = { keys: 0, operations: 0, wrongReads: 0, undecidedKeys: 0, sample: [] as string[] }
  const pacer = new Pacer()
  let hasReads = false
  let earliest: { key: string; read: Operation } | undefined
  for (const key of history.keys()) {
    const operations = history.checkable(key)
    // Unanswered writes take part in the check, but prove nothing on their own.
    const answered = operations.filter(({ endMs }) => endMs !== Infinity)
    if (answered.length === 0) continue
    const steps = judgeInSteps(operations)
    let step = steps.next()
    for (; step.done !== true; step = steps.next()) await pacer.rest()
    const { violations, undecided } = step.value
    hasReads ||= answered.some(({ kind }) => kind === 'read')
    verdict.keys++
    verdict.operations += answered.length
    verdict.wrongReads += violations.length
    if (undecided) verdict.undecidedKeys++
    const read = violations[0]?.operation
    if (read === undefined) continue
    if (verdict.sample.length < MAX_SAMPLE) verdict.sample.push(key)
    if (earliest === undefined || read.endMs < earliest.read.endMs) earliest = { key, read }
  }
  // A stale read is a violation even in a part of the history that was not judged.
  verdict.wrongReads = Math.max(verdict.wrongReads, staleReads)
  if (earliest !== undefined) return { ...verdict, violation: violationOf(history, earliest, incidents) }
  return hasReads || staleReads > 0 ? verdict : null
}

function violationOf(
  history: History,
  { key, read }: { key: string; read: Operation },
  incidents: readonly LoadIncident[]
): LoadViolation {
  const { text, operations } = explain(history.checkable(key), read)
  return {
    key,
    text: `On ${key}, ${text}.`,
    operations: operations.map((operation) => ({
      client: operation.client ?? 0,
      op: operation.kind === 'read' ? 'get' : operation.value === null ? 'delete' : 'put',
      value: operation.value,
      startMs: operation.startMs,
      endMs: operation.endMs === Infinity ? null : operation.endMs,
      isWrong: operation === read
    })),
    incidents: incidents.filter(({ atMs }) => atMs <= read.endMs).slice(-MAX_INCIDENTS)
  }
}
