/**
 * The per-key histories of a run, for the linearizability check. If a range was restarted because its members were
 * lost, checking of its keys resumes at the first write acknowledged after that.
 */
import { judge, type Operation, type Value } from '../../invariants/linearizability'

export interface WrongAnswer {
  readonly key: string
  readonly detail: string
}

/** A view that started without the acknowledged writes of its predecessor. */
export interface Restart {
  readonly atMs: number
  /** Whether the view covers a key. */
  has(key: string): boolean
  /** Whether the previous view has certainly ended; otherwise its keys are no longer checked. */
  readonly isAlone: boolean
}

export class Histories {
  readonly #operations = new Map<string, Operation[]>()
  readonly #restarts: Restart[] = []

  note(key: string, operation: Operation): void {
    const known = this.#operations.get(key)
    if (known === undefined) this.#operations.set(key, [operation])
    else known.push(operation)
  }

  /** Records a write when it begins, since others may read it while it is pending. Call the result if it is acknowledged. */
  beginWrite(key: string, value: Value, startMs: number): (endMs: number) => void {
    const write = { kind: 'write' as const, value, startMs, endMs: Infinity }
    this.note(key, write)
    return (endMs) => (write.endMs = endMs)
  }

  /** Records that so many members of a view died that a new one started without their acknowledged writes. */
  beganAnew(restart: Restart): void {
    this.#restarts.push(restart)
  }

  /** Whether the key's range was restarted at or after `sinceMs`. */
  beganAnewSince(key: string, sinceMs: number): boolean {
    return this.#restarts.some(({ atMs, has }) => atMs >= sinceMs && has(key))
  }

  /** The responses that cannot be linearized, and the histories that the search could not decide. */
  wrongAnswers(): WrongAnswer[] {
    return this.#judged().flatMap(({ key, history }) => {
      const { violations, undecided } = judge(history)
      const wrong = violations.map(({ operation, allowed }) => {
        const { kind, value, startMs, endMs } = operation
        const wanted = allowed === 'any' ? 'any written value' : allowed.map(shown).join(' or ')
        const when = `${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms`
        return { key, detail: `${kind} of ${key} gave ${shown(value)} (${when}), expected ${wanted}` }
      })
      return undecided ? [...wrong, { key, detail: `history of ${key} not judged: too concurrent` }] : wrong
    })
  }

  /** The number of reads that returned a result, whether or not they are checked. */
  get allReads(): number {
    return [...this.#operations.values()].flat().filter(isRead).length
  }

  /** Whether a range was restarted, which excuses some reads. */
  get hasRestarts(): boolean {
    return this.#restarts.length > 0
  }

  /** The total number of reads that are checked. */
  reads(): number {
    return this.#judged().reduce((count, { history }) => count + history.filter(isRead).length, 0)
  }

  #judged(): { key: string; history: Operation[] }[] {
    return [...this.#operations].flatMap(([key, operations]) => {
      const restarts = this.#restarts.filter(({ has }) => has(key))
      const endMs = restarts.find(({ isAlone }) => !isAlone)?.atMs ?? Infinity
      const restartMs = restarts.map(({ atMs }) => atMs).filter((atMs) => atMs < endMs)
      const parts = [0, ...restartMs].map((atMs, i) => {
        const part = until(operations, restartMs[i] ?? endMs)
        return i === 0 ? part : since(part, atMs)
      })
      return parts.map((history) => ({ key, history }))
    })
  }
}

/**
 * The checkable operations after a range restart: the first write acknowledged since then replaces any earlier value.
 */
function since(operations: readonly Operation[], atMs: number): Operation[] {
  const writes = operations.filter((one) => one.kind === 'write' && one.endMs > atMs)
  const knownMs = Math.min(...writes.filter((one) => one.startMs >= atMs).map((one) => one.endMs))
  return [...writes, ...operations.filter((one) => isRead(one) && one.startMs > knownMs)]
}

function isRead({ kind }: Operation): boolean {
  return kind === 'read'
}

/** The operations that had started by `untilMs`; a write that was still pending has an unknown outcome. */
function until(operations: readonly Operation[], untilMs: number): Operation[] {
  return operations
    .filter((one) => one.startMs < untilMs && (one.kind === 'write' || one.endMs < untilMs))
    .map((one) => (one.endMs < untilMs ? one : { ...one, endMs: Infinity }))
}

function shown(value: Value): string {
  return value === null ? 'nothing' : `"${value}"`
}
