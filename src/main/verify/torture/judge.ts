/** Checks the per-key histories of a torture run. */
import { judge, type Operation, type Value } from '../../invariants/linearizability'

export interface KeyVerdict {
  readonly key: string
  /** Whether the final read of the key was correct, and how it was wrong otherwise. */
  readonly end: 'right' | 'missing' | 'stale' | 'resurrected' | 'unanswered'
  /** Reads that returned a value after an acknowledged write had replaced it. */
  readonly staleReads: number
  /** False also if the history is undecided. */
  readonly linearizable: boolean
  /** The linearizability search exceeded its limit. */
  readonly undecided: boolean
  /** A description of the first violation, or null. */
  readonly detail: string | null
  /** Why the final read failed; null if it was answered. */
  readonly lastError: string | null
}

/** The history ends with the final read on the quiet ring, unless that read failed with `lastError`. */
export function judgeKey(key: string, history: readonly Operation[], lastError: string | null): KeyVerdict {
  const { violations, undecided } = judge(history)
  const last = history.at(-1)
  const end = violations.find((one) => one.operation === last)
  const stale = violations.filter(({ operation }) => operation.kind === 'read' && operation.value !== null)
  const [first] = violations
  const wanted =
    first === undefined ? '' : first.allowed === 'any' ? 'any write' : first.allowed.map(shown).join(' or ')
  return {
    key,
    end: lastError !== null ? 'unanswered' : end === undefined ? 'right' : howWrong(end.operation.value, end.allowed),
    lastError,
    staleReads: stale.length,
    linearizable: violations.length === 0 && !undecided,
    undecided,
    detail:
      first === undefined
        ? null
        : `${key}: ${shown(first.operation.value)} was read at ${Math.round(first.operation.startMs)} ms, expected ${wanted}`
  }
}

function howWrong(value: Value, allowed: readonly Value[] | 'any'): KeyVerdict['end'] {
  if (value === null) return 'missing'
  return allowed !== 'any' && allowed.every((one) => one === null) ? 'resurrected' : 'stale'
}

function shown(value: Value): string {
  return value === null ? 'nothing' : `write ${value}`
}
