/**
 * Stale reads as they happen. A read is stale when what it answered had been replaced before it began: some write began
 * after that one had ended, and was acknowledged before the read was asked. That is less than linearizability asks for,
 * and needs no search; the histories are judged when the load is over.
 */
import type { Value } from '../../invariants/linearizability'

/** Writes of one key that are remembered. A read of an older one is not counted: it may have been under way for long. */
const MAX_REMEMBERED = 256

interface Key {
  /** When the write of each value ended; Infinity while nobody knows. Of deletes the last end counts. */
  readonly endedMs: Map<Value, number>
  deletesInFlight: number
  /** The latest beginning among the acknowledged writes. */
  newestMs: number
}

export class StaleReads {
  readonly #keys = new Map<string, Key>()

  /** A write begins; what is returned is told when it was acknowledged, and never when it failed. */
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

  /** A read begins; what is returned says of its answer whether it is stale. */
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
    // Before the first write there is nothing, as if that had been written long ago.
    if (key === undefined)
      this.#keys.set(name, (key = { endedMs: new Map([[null, -Infinity]]), deletesInFlight: 0, newestMs: -Infinity }))
    return key
  }
}
