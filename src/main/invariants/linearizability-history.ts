/** The history of one key, as the linearizability checks read it. */

/** The value of a key; null means absent. */
export type Value = string | null

export interface Operation {
  /** `loss`: a node that may have held the only replica died, so its value is gone and an older write may reappear. */
  readonly kind: 'read' | 'write' | 'loss'
  /** The value read or written; a delete writes null. Written values must be unique, except null. */
  readonly value: Value
  readonly startMs: number
  /** When the response arrived. Infinity for a write with an unknown outcome: it may take effect late, or never. */
  readonly endMs: number
  /** The number of the client, from 1. Only explanations use it. */
  readonly client?: number | undefined
}

export interface Violation {
  /** The read that cannot be linearized, as the caller passed it. */
  readonly operation: Operation
  /** Values that the key could have held instead, not always all of them; `any` after a loss. */
  readonly allowed: readonly Value[] | 'any'
}

export interface Judgement {
  /** In order of response. The check drops each violating read and continues. */
  readonly violations: readonly Violation[]
  /** The search exceeded its limit, so a part of the history is not judged. This is never a pass. */
  readonly undecided: boolean
}

/** A long computation that yields regularly, so that its caller can serve the event loop. */
export type Steps<Result> = Generator<void, Result>

export const isDelete = ({ kind, value }: Operation): boolean => kind === 'write' && value === null

/** The write of each value. Throws if a value is not unique. */
export function writesByValue(history: readonly Operation[], initial: Value): Map<Value, Operation> {
  const writes = new Map<Value, Operation>()
  for (const operation of history) {
    const { kind, value } = operation
    if (kind !== 'write' || value === null) continue
    if (writes.has(value) || value === initial) throw new Error(`value written twice: ${value}`)
    writes.set(value, operation)
  }
  return writes
}
