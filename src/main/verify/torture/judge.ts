/** Judges what the clients of a tortured ring saw. */
import { judge, type Operation, type Value } from '../../invariants/linearizability'

export interface KeyVerdict {
  readonly key: string
  /** The key's last answer is not what is right. */
  readonly end: 'right' | 'missing' | 'stale' | 'resurrected' | 'unanswered'
  /** Reads that returned a write that an acknowledged one had replaced. */
  readonly staleReads: number
  readonly linearizable: boolean
  /** The search for an order grew too large. */
  readonly undecided: boolean
  /** What was wrong first, in words; null when nothing was. */
  readonly detail: string | null
}

/** The last operation of the history is the read when all was quiet; `answered` says whether there was one. */
export function judgeKey(key: string, history: readonly Operation[], answered: boolean): KeyVerdict {
  const { violations, undecided } = judge(history)
  const last = history.at(-1)
  const end = violations.find((one) => one.operation === last)
  const stale = violations.filter(({ operation }) => operation.kind === 'read' && operation.value !== null)
  const [first] = violations
  const wanted =
    first === undefined ? '' : first.allowed === 'any' ? 'any write' : first.allowed.map(shown).join(' or ')
  return {
    key,
    end: answered ? (end === undefined ? 'right' : howWrong(end.operation.value, end.allowed)) : 'unanswered',
    staleReads: stale.length,
    linearizable: violations.length === 0,
    undecided,
    detail:
      first === undefined
        ? null
        : `${key}: ${shown(first.operation.value)} was read at ${Math.round(first.operation.startMs)} ms where ${wanted} was right`
  }
}

function howWrong(value: Value, allowed: readonly Value[] | 'any'): KeyVerdict['end'] {
  if (value === null) return 'missing'
  return allowed !== 'any' && allowed.every((one) => one === null) ? 'resurrected' : 'stale'
}

function shown(value: Value): string {
  return value === null ? 'nothing' : `write ${value}`
}
