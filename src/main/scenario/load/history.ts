/** The operations that clients ran, per key, in the form that the linearizability checker takes. */
import type { Operation, Value } from '../../invariants/linearizability'

/** Records how an operation ended; `endMs` is null if it failed. */
export type EndOperation = (kind: Operation['kind'], value: Value, endMs: number | null) => void

export class History {
  /** `untilMs` is the start of the first operation on the key that the limit excluded. */
  readonly #keys = new Map<string, { readonly operations: Operation[]; untilMs: number }>()
  #remaining: number

  constructor(maxOperations = Infinity) {
    this.#remaining = maxOperations
  }

  /** The keys, in order of first use. */
  keys(): Iterable<string> {
    return this.#keys.keys()
  }

  /** The operations on a key in the order in which they ended. The array grows as more end. */
  of(key: string): readonly Operation[] {
    return this.#entry(key).operations
  }

  /** Starts an operation. The first one that exceeds the limit ends the history of its key. */
  begin(key: string, startMs: number, client?: number): EndOperation {
    const entry = this.#entry(key)
    if (this.#remaining === 0) entry.untilMs = Math.min(entry.untilMs, startMs)
    if (entry.untilMs !== Infinity) return () => undefined
    this.#remaining--
    return (kind, value, endMs) => {
      // A failed write may have taken effect, or still may. A failed read shows nothing.
      if (endMs !== null || kind !== 'read')
        entry.operations.push({ kind, value, startMs, endMs: endMs ?? Infinity, client })
    }
  }

  /** The part that is safe to check: writes that started, and reads that ended, before the limit excluded anything. */
  checkable(key: string): readonly Operation[] {
    const { operations, untilMs } = this.#entry(key)
    if (untilMs === Infinity) return operations
    return operations
      .filter(({ kind, startMs, endMs }) => startMs < untilMs && (kind === 'write' || endMs < untilMs))
      .map((one) => (one.endMs < untilMs ? one : { ...one, endMs: Infinity }))
  }

  #entry(key: string): { readonly operations: Operation[]; untilMs: number } {
    const entry = this.#keys.get(key) ?? { operations: [], untilMs: Infinity }
    this.#keys.set(key, entry)
    return entry
  }
}
