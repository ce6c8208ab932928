/**
 * Checks whether the history of one key is linearizable: whether the operations can be ordered so that each takes
 * effect between its request and its response, and each read returns the value of the preceding write.
 */
import { isDelete, type Judgement, type Operation, type Steps, type Value } from './linearizability-history'
import { search } from './linearizability-search'
import { zoneViolations } from './linearizability-zones'

export type { Operation, Value }

/** Maximum number of states of the search at once. */
const MAX_STATES = 50_000

/** Like `judge`, in steps. The zone test decides a history without deletes and losses; the search does the rest. */
export function* judgeInSteps(
  history: readonly Operation[],
  initial: Value = null,
  maxStates = MAX_STATES
): Steps<Judgement> {
  if (history.some(({ kind }) => kind === 'loss')) return yield* search(history, initial, maxStates)
  const stale = yield* zoneViolations(history, initial)
  if (!history.some(isDelete)) return { violations: stale, undecided: false }
  const dropped = new Set(stale.map(({ operation }) => operation))
  const rest = history.filter((operation) => !dropped.has(operation))
  const { violations, undecided } = yield* search(rest, initial, maxStates)
  return { violations: [...stale, ...violations].sort((a, b) => a.operation.endMs - b.operation.endMs), undecided }
}

/** Checks the history of one key whose initial value is `initial`. */
export function judge(history: readonly Operation[], initial: Value = null, maxStates = MAX_STATES): Judgement {
  const steps = judgeInSteps(history, initial, maxStates)
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

/**
 * Whether the history of one key is linearizable; throws if the search exceeds its limit.
 * @internal
 */
export function isLinearizable(history: readonly Operation[], initial: Value = null): boolean {
  const { violations, undecided } = judge(history, initial)
  if (undecided) throw new Error(`history too concurrent to judge: ${history.length} operations`)
  return violations.length === 0
}
