/**
 * Speaks for plain nodes where views are the subject, of which they know nothing. Such a node holds its range alone. What is
 * brought to it is remembered here, so that it can be compared.
 */
import type { Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Arc } from '../../chord/arcs'
import { MerkleTree } from '../../chord/records/merkle-tree'
import { ChordError } from '../../chord/errors'
import type { ReplicaMethod, RequestOf, ResponseOf, StoredRecord } from '../../chord/messages'
import { NO_PAST, type View } from '../../chord/replication/view'

/** Ranges that are compared with plain nodes at once, at most. */
const MAX_BROUGHT = 64
/** What was brought is forgotten when nobody has compared it for so long, ms. */
const IDLE_MS = 30_000

/** How nodes of one kind are spoken to. */
export interface ForeignDialect {
  /** The life that the node is in, and the start of the range that it serves; null while it serves none. */
  positionOf(to: NodeRef, timeoutMs: number): Promise<{ life: string; servedFrom: Id | null }>
  bring(to: NodeRef, records: readonly StoredRecord[], arc: Arc): Promise<void>
}

/** What a plain node got of an arc. */
interface Brought {
  readonly to: Id
  readonly tree: MerkleTree
  readonly records: Map<string, StoredRecord>
  readonly idle: NodeJS.Timeout
}

type Answers = {
  [M in ReplicaMethod]: (
    to: NodeRef,
    request: RequestOf<M>,
    timeoutMs: number
  ) => Promise<ResponseOf<M>> | ResponseOf<M>
}

export class ForeignReplicas {
  readonly #words: ForeignDialect
  readonly #brought = new Map<string, Brought>()
  readonly answers: Answers

  constructor(words: ForeignDialect) {
    this.#words = words
    const refuse = (to: NodeRef): never => {
      throw new ChordError('refused', `plain node shares no view: ${to.address}`)
    }
    this.answers = {
      ...{ replicate: refuse, confirm: refuse, prepare: refuse, accept: refuse },
      install: async (to, _, timeoutMs) => ({ life: (await words.positionOf(to, timeoutMs)).life }),
      push: async (to, { start, end, records }, timeoutMs) => {
        await this.#bring(to, { start, end }, records)
        return { life: (await words.positionOf(to, timeoutMs)).life }
      },
      branches: (to, { start, end, prefixes }) => {
        const { tree } = this.#broughtTo(to, { start, end })
        return { branches: prefixes.map(({ prefix }) => ({ bytes: tree.branch(prefix, start, end) })) }
      },
      // What it holds it brings by itself.
      fetch: () => ({ records: [], more: false }),
      replacedWrites: () => ({ replaced: [], more: false }),
      viewsOf: async (to, _, timeoutMs) => ({
        views: await this.#viewsOf(to, timeoutMs),
        hasSilent: false,
        ceilingMs: 0
      }),
      retire: () => ({})
    }
  }

  /** The node gets or gives a range, or is in another life: it may drop what was brought, and tells nobody. */
  forget(id: Id): void {
    for (const [name, { to, idle }] of this.#brought) {
      if (to !== id) continue
      clearTimeout(idle)
      this.#brought.delete(name)
    }
  }

  #broughtTo({ id }: NodeRef, arc: Arc): Brought {
    const name = `${id} ${arc.start} ${arc.end}`
    const brought: Brought = this.#brought.get(name) ?? {
      to: id,
      tree: new MerkleTree(),
      records: new Map(),
      idle: setTimeout(() => this.#brought.delete(name), IDLE_MS).unref()
    }
    brought.idle.refresh()
    keepNewest(this.#brought.set(name, brought), MAX_BROUGHT)
    return brought
  }

  async #bring(to: NodeRef, arc: Arc, records: readonly StoredRecord[]): Promise<void> {
    const brought = this.#broughtTo(to, arc)
    if (records.length > 0) await this.#words.bring(to, records, arc)
    for (const record of records) {
      brought.tree.changed(brought.records.get(record.key), record)
      brought.records.set(record.key, record)
    }
  }

  /** Nobody decided on its view with others, so it comes before all that were. */
  async #viewsOf(to: NodeRef, timeoutMs: number): Promise<View[]> {
    const { life, servedFrom } = await this.#words.positionOf(to, timeoutMs)
    if (servedFrom === null) return []
    const members = [{ id: to.id, life, address: to.address }]
    return [{ start: servedFrom, end: to.id, epoch: 0, members, ...NO_PAST }]
  }
}
