/**
 * Detects stale reads during a load. A read is stale if it returns the value of a write W, although another write
 * started after W ended and was acknowledged before the read started. This is weaker than linearizability but needs no
 * search; the full histories are checked when the load is over.
 */
import type { Value } from '../../invariants/linearizability'

/** Writes remembered per key. A read of an older write is not counted: that write may have been in flight for long. */
const MAX_REMEMBERED = 256

interface Key {
  /** When the write of each value ended; Infinity while unknown. For deletes, the last end counts. */
  readonly endedMs: Map<Value, number>
  deletesInFlight: number
  /** The latest start time of any acknowledged write. */
  newestMs: number
}

export class StaleReads {
  readonly #keys = new Map<string, Key>()

  /** Starts a write. Call the returned function when it is acknowledged, and never if it fails. */
  writes(name: string, value: Value, startMs: number): (endMs: number) => void {
    const key = this.#keyOf(name)
    if (value === null) key.deletesInFlight++
    else key.endedMs.set(value, Infinity)
    for (const old of key.endedMs.keys()) {
      if (key.endedMs.size <= MAX_REMEMBERED) break
      if (old !== null) key.endedMs.delete(old)
    }
    return (endMs) => {
      if (value === null) key.deletesInFlight--
      if (key.endedMs.has(value)) key.endedMs.set(value, endMs)
      key.newestMs = Math.max(key.newestMs, startMs)
    }
  }

  /** Starts a read. The returned function tests whether its result is stale. */
  reads(name: string): (value: Value) => boolean {
    const key = this.#keyOf(name)
    const { newestMs } = key
    return (value) => {
      if (value === null && key.deletesInFlight > 0) return false
      const endedMs = key.endedMs.get(value)
      return endedMs !== undefined && endedMs < newestMs
    }
  }

  #keyOf(name: string): Key {
    let key = this.#keys.get(name)
    // Treat the initial absence of the key as a write in the distant past.
    if (key === undefined)
      this.#keys.set(name, (key = { endedMs: new Map([[null, -Infinity]]), deletesInFlight: 0, newestMs: -Infinity }))
    return key
  }
}
