/** Keys that were written down as stretches, put together again: whoever asks for them finds no difference to the living ring. */
import type { Id } from '../../../shared/ids'
import type { KeySpan, SpanRecord } from '../../../shared/recording/key-span'
import { eachPaced } from '../../util/pace'
import type { StoredRecord } from '../../chord/messages'
import { type HeldKey, KeyHistory } from './key-history'
import { notKnown, PastKeys } from './past-keys'

/** The keys of a record: one part after the other, where some of their changes are known to nobody. */
export class RecordedKeys {
  /** Oldest first, one at least. */
  readonly #parts: readonly Replay[]

  constructor(parts: readonly Replay[]) {
    this.#parts = parts
  }

  /** The keys around a lab time. Throws LabFailure for a moment between two parts. */
  at(atMs: number): PastKeys {
    const begun = this.#parts.filter(({ history }) => history.fromMs <= atMs).length
    const [part, next] = [this.#parts[begun - 1], this.#parts[begun]]
    if (part !== undefined && next !== undefined && atMs > part.toMs) {
      const { fromMs, reason } = next.history
      throw notKnown(atMs, `until ${Math.floor(part.toMs)} ms and from ${Math.ceil(fromMs)} ms on`, reason)
    }
    return (part ?? (next as Replay)).keys
  }

  /** What became of all copies in a stretch of time, as far as it is known; each part begins with the copies that there were. */
  spans(fromMs: number, toMs: number): Promise<KeySpan[]> {
    const parts = this.#parts.filter((part) => part.history.fromMs <= toMs && part.toMs >= fromMs)
    return Promise.all(parts.map((part) => part.keys.span({ fromMs, toMs, held: true }, part.toMs)))
  }
}

/** The keys of stretches, oldest first; null when none begins with the copies that there were. */
export async function keysOfSpans(stretches: readonly KeySpan[]): Promise<RecordedKeys | null> {
  const parts: Replay[] = []
  for (const stretch of stretches) {
    // After a gap only what begins anew can be gone on with.
    if (stretch.fromMs > (parts.at(-1)?.toMs ?? -1)) {
      if (stretch.held === null) continue
      const part = new Replay(stretch)
      await part.begin(stretch)
      parts.push(part)
    }
    await parts.at(-1)?.follow(stretch)
  }
  return parts.length === 0 ? null : new RecordedKeys(parts)
}

class Replay {
  readonly history: KeyHistory
  readonly keys: PastKeys
  toMs: number
  readonly #copies = new Map<string, Map<Id, StoredRecord>>()

  constructor(stretch: KeySpan) {
    this.history = new KeyHistory(stretch.fromMs)
    this.history.reason = stretch.reason ?? null
    this.keys = new PastKeys(this.history, () => this.#entries())
    this.toMs = stretch.fromMs
  }

  /** Takes in the copies that the stretch begins with. */
  async begin({ nodes, records: texts, held }: KeySpan): Promise<void> {
    const records = await storedIn(texts)
    await eachPaced(held ?? [], ([node, record]) => this.#set(nodes[node] as Id, records[record] as StoredRecord, true))
  }

  /** Takes in what became of them. */
  async follow({ nodes, records: texts, changes, toMs }: KeySpan): Promise<void> {
    const records = await storedIn(texts)
    await eachPaced(changes, ({ atMs, node, record, has }) => {
      if (atMs <= this.toMs) return
      const id = nodes[node] as Id
      const after = records[record] as StoredRecord
      const before = this.#set(id, after, has)
      if (has || before !== null) this.history.note(atMs, id, before, has ? after : null)
    })
    this.toMs = Math.max(this.toMs, toMs)
  }

  /** Returns what the node had before. */
  #set(node: Id, record: StoredRecord, has: boolean): StoredRecord | null {
    let held = this.#copies.get(record.key)
    if (held === undefined) this.#copies.set(record.key, (held = new Map()))
    const before = held.get(node) ?? null
    if (has) held.set(node, record)
    else held.delete(node)
    return before
  }

  *#entries(): Generator<HeldKey> {
    for (const [key, held] of this.#copies) yield { key, holders: [...held.keys()], copies: [...held.values()] }
  }
}

async function storedIn(texts: readonly SpanRecord[]): Promise<StoredRecord[]> {
  const records: StoredRecord[] = []
  await eachPaced(texts, (text) => records.push(storedOf(text)))
  return records
}

function storedOf({ key, id, encoding, value, version, expiresAt, deleted }: SpanRecord): StoredRecord {
  const [wallMs = '0', counter = '0', writer = ''] = version.split('.')
  return {
    key,
    keyId: id,
    value: Buffer.from(value, encoding),
    version: { wallMs: Number(wallMs), counter: Number(counter), writer },
    expiresAtMs: expiresAt ?? 0,
    deleted,
    operation: '',
    existed: false,
    partedMs: 0
  }
}
