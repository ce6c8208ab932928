/** Rebuilds the key history from recorded spans, so that it can be queried like the live ring. */
import type { Id } from '../../../shared/ring/ids'
import type { KeySpan, SpanRecord } from '../../../shared/recording/key-span'
import { eachPaced } from '../../util/pace'
import type { StoredRecord } from '../../chord/messages'
import { type HeldKey, KeyHistory } from './key-history'
import { notKnown, PastKeys } from './past-keys'
import { Write } from './write'
import { parseVersion } from '../../chord/records/records'

/** The keys of a recording, in consecutive parts that are separated by gaps in the history. */
export class RecordedKeys {
  /** Oldest first; never empty. */
  readonly #parts: readonly Replay[]

  constructor(parts: readonly Replay[]) {
    this.#parts = parts
  }

  /** The keys around a lab time. Throws LabFailure for a time in a gap. */
  at(atMs: number): PastKeys {
    const begun = this.#parts.filter(({ history }) => history.fromMs <= atMs).length
    const [part, next] = [this.#parts[begun - 1], this.#parts[begun]]
    if (part !== undefined && next !== undefined && atMs > part.toMs) {
      const { fromMs, reason } = next.history
      throw notKnown(atMs, `until ${Math.floor(part.toMs)} ms and from ${Math.ceil(fromMs)} ms on`, reason)
    }
    return (part ?? (next as Replay)).keys
  }

  /** The known replica changes in a span of time. Each part starts with its initial replicas. */
  spans(fromMs: number, toMs: number): Promise<KeySpan[]> {
    const parts = this.#parts.filter((part) => part.history.fromMs <= toMs && part.toMs >= fromMs)
    return Promise.all(parts.map((part) => part.keys.span({ fromMs, toMs, held: true }, part.toMs)))
  }
}

/** Rebuilds the keys from spans, oldest first; null if no span includes its initial replicas. */
export async function keysOfSpans(spans: readonly KeySpan[]): Promise<RecordedKeys | null> {
  const parts: Replay[] = []
  for (const span of spans) {
    // After a gap, only a span with its initial replicas can start a new part.
    if (span.fromMs > (parts.at(-1)?.toMs ?? -1)) {
      if (span.held === null) continue
      const part = new Replay(span)
      await part.begin(span)
      parts.push(part)
    }
    await parts.at(-1)?.follow(span)
  }
  return parts.length === 0 ? null : new RecordedKeys(parts)
}

class Replay {
  readonly history: KeyHistory
  readonly keys: PastKeys
  toMs: number
  readonly #replicas = new Map<string, Map<Id, Write>>()

  constructor(span: KeySpan) {
    this.history = new KeyHistory(span.fromMs)
    this.history.reason = span.reason ?? null
    this.keys = new PastKeys(this.history, (only) => this.#entries(only))
    this.toMs = span.fromMs
  }

  /** Loads the span's initial replicas. */
  async begin({ nodes, records: texts, held }: KeySpan): Promise<void> {
    const records = await writesOf(texts)
    await eachPaced(held ?? [], ([node, record]) => this.#set(nodes[node] as Id, records[record] as Write, true))
  }

  /** Applies the span's changes. */
  async follow({ nodes, records: texts, changes, toMs }: KeySpan): Promise<void> {
    const records = await writesOf(texts)
    await eachPaced(changes, ({ atMs, node, record, has }) => {
      if (atMs <= this.toMs) return
      const id = nodes[node] as Id
      const after = records[record] as Write
      const before = this.#set(id, after, has)
      if (has || before !== null) this.history.note(atMs, id, before, has ? after : null)
    })
    this.toMs = Math.max(this.toMs, toMs)
  }

  /** Returns the node's previous record. */
  #set(node: Id, record: Write, has: boolean): Write | null {
    let held = this.#replicas.get(record.key)
    if (held === undefined) this.#replicas.set(record.key, (held = new Map()))
    const before = held.get(node) ?? null
    if (has) held.set(node, record)
    else held.delete(node)
    return before
  }

  *#entries(only?: string): Generator<HeldKey> {
    for (const [key, held] of this.#replicas)
      if (only === undefined || key === only)
        yield { key, holders: [...held.keys()], replicas: Array.from(held.values(), ({ record }) => record) }
  }
}

/** These are never retired, so the history's memory limit cuts nothing from a recording. Its file bounds their size. */
async function writesOf(texts: readonly SpanRecord[]): Promise<Write[]> {
  const records: Write[] = []
  await eachPaced(texts, (text) => records.push(new Write(storedOf(text))))
  return records
}

function storedOf({ key, id, encoding, value, version, expiresAt, deleted }: SpanRecord): StoredRecord {
  return {
    key,
    keyId: id,
    // Copied out of Buffer's pool, as in `bytesOf`.
    value: new Uint8Array(Buffer.from(value, encoding)),
    version: parseVersion(version),
    expiresAtMs: expiresAt ?? 0,
    deleted,
    operation: '',
    existed: false,
    forkedAtMs: 0
  }
}
