/**
 * What the clients of a run saw, key by key, for the question whether it is linearizable. Where a view that was lost with its members began anew, a key is judged
 * again from the first write on that was acknowledged since.
 */
import { judge, type Operation, type Value } from '../../invariants/linearizability'

export interface WrongAnswer {
  readonly key: string
  readonly detail: string
}

/** A view that began without what the one before it had acknowledged. */
export interface Anew {
  readonly atMs: number
  /** Whether a key lies in it. */
  has(key: string): boolean
  /** Whether the view before it is over for sure; otherwise nothing is claimed of its keys any more. */
  readonly isAlone: boolean
}

export class Histories {
  readonly #operations = new Map<string, Operation[]>()
  readonly #anew: Anew[] = []

  note(key: string, operation: Operation): void {
    const known = this.#operations.get(key)
    if (known === undefined) this.#operations.set(key, [operation])
    else known.push(operation)
  }

  /** So many members of a view died that a new one began without what they had acknowledged. */
  beganAnew(anew: Anew): void {
    this.#anew.push(anew)
  }

  /** Whether a view of the key began so since then. */
  beganAnewSince(key: string, sinceMs: number): boolean {
    return this.#anew.some(({ atMs, has }) => atMs >= sinceMs && has(key))
  }

  /** Answers that no order of the operations explains. */
  wrongAnswers(): WrongAnswer[] {
    return this.#judged().flatMap(({ key, history }) => {
      return judge(history).violations.map(({ operation, allowed }) => {
        const { kind, value, startMs, endMs } = operation
        const wanted = allowed === 'any' ? 'any that was written' : allowed.map(shown).join(' or ')
        const when = `${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms`
        return { key, detail: `${kind} of ${key} gave ${shown(value)} (${when}), right was ${wanted}` }
      })
    })
  }

  /** Reads that are judged, in all. */
  reads(): number {
    return this.#judged().reduce((count, { history }) => count + history.filter(isRead).length, 0)
  }

  #judged(): { key: string; history: Operation[] }[] {
    return [...this.#operations].flatMap(([key, operations]) => {
      const anew = this.#anew.filter(({ has }) => has(key))
      const lastMs = anew.find(({ isAlone }) => !isAlone)?.atMs ?? Infinity
      const endMs = lastMs
      const anewMs = anew.map(({ atMs }) => atMs).filter((atMs) => atMs < endMs)
      const parts = [0, ...anewMs].map((atMs, i) => {
        const part = until(operations, anewMs[i] ?? endMs)
        return i === 0 ? part : since(part, atMs)
      })
      return parts.map((history) => ({ key, history }))
    })
  }
}

/** What can be judged since a view began anew: the first write that is acknowledged then replaces whatever was there. */
function since(operations: readonly Operation[], atMs: number): Operation[] {
  const writes = operations.filter((one) => one.kind === 'write' && one.endMs > atMs)
  const knownMs = Math.min(...writes.filter((one) => one.startMs >= atMs).map((one) => one.endMs))
  return [...writes, ...operations.filter((one) => isRead(one) && one.startMs > knownMs)]
}

function isRead({ kind }: Operation): boolean {
  return kind === 'read'
}

/** What had begun by then; nobody knows what came of a write that had not been answered. */
function until(operations: readonly Operation[], untilMs: number): Operation[] {
  return operations
    .filter((one) => one.startMs < untilMs && (one.kind === 'write' || one.endMs < untilMs))
    .map((one) => (one.endMs < untilMs ? one : { ...one, endMs: Infinity }))
}

function shown(value: Value): string {
  return value === null ? 'nothing' : `"${value}"`
}
