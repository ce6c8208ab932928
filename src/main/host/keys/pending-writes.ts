/** Writes that the lab has asked for and that have no answer: a node may hold them, but nobody was promised them. */
import type { StoredRecord } from '../../chord/messages'
import type { RequestOutcome } from '../../chord/routing/requests'
import type { KeyEntry } from './key-lists'

/** The writes of one key that are under way, its entry, and with whom a copy went last meanwhile. */
interface Open {
  writes: number
  entry?: KeyEntry
  last?: KeyEntry['missing']
}

export class PendingWrites {
  readonly #byKey = new Map<string, Open>()

  of(key: string): Open | undefined {
    return this.#byKey.get(key)
  }

  begin(key: string): void {
    const open = this.#byKey.get(key)
    if (open === undefined) this.#byKey.set(key, { writes: 1 })
    else open.writes++
  }

  end(key: string): Open | undefined {
    const open = this.#byKey.get(key)
    if (open !== undefined && --open.writes === 0) this.#byKey.delete(key)
    return open
  }

  clear(): void {
    this.#byKey.clear()
  }
}

const BLANK = { value: new Uint8Array(0), expiresAtMs: 0, deleted: true, operation: '', existed: false, partedMs: 0 }

/** Stands for the newest write of a key that has none: older than any, and missed by nobody. */
export function noWrite({ key, keyId }: Pick<StoredRecord, 'key' | 'keyId'>): StoredRecord {
  return { ...BLANK, key, keyId, version: { wallMs: 0, counter: 0, writer: keyId } }
}

/** The part of the key index that tracks pending writes. */
interface WriteObserver {
  onWriteRequested(key: string): void
  answered(key: string, write: StoredRecord | null): void
}

/** Runs a write, and tells the index when it begins and how it ends. */
export async function followWrite(
  index: WriteObserver,
  { key, deleted, ttlMs }: { key: string; deleted: boolean; ttlMs: number },
  run: () => Promise<RequestOutcome>
): Promise<RequestOutcome> {
  const expiresAtMs = ttlMs === 0 ? 0 : Date.now() + ttlMs
  let write: StoredRecord | null = null
  index.onWriteRequested(key)
  try {
    const outcome = await run()
    write = noWrite({ key, keyId: outcome.target })
    Object.assign(write, { deleted, expiresAtMs, version: outcome.version ?? write.version })
    return outcome
  } finally {
    index.answered(key, write)
  }
}
