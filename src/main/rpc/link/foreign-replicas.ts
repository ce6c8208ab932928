/**
 * Answers replication RPCs on behalf of foreign nodes, which have no views and hold their range unreplicated. Records
 * sent to such a node are cached here, so that anti-entropy has something to compare.
 */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Arc } from '../../chord/arcs'
import { MerkleTree } from '../../chord/records/merkle-tree'
import { ChordError } from '../../chord/errors'
import type { Neighbours, ReplicaMethod, RequestOf, ResponseOf, StoredRecord } from '../../chord/messages'
import { NO_PAST, type View } from '../../chord/replication/view'

/** The maximum number of cached ranges. */
const MAX_BROUGHT = 64
/** A cached range is dropped after this long without use. */
const IDLE_MS = 30_000

/** The operations that differ between kinds of foreign node. */
export interface ForeignDialect {
  /** The node's incarnation id and the start of the range that it serves (null while it serves none). */
  positionOf(to: NodeRef, timeoutMs: number): Promise<Pick<Neighbours, 'life' | 'servedFrom'>>
  bring(to: NodeRef, records: readonly StoredRecord[], arc: Arc): Promise<void>
}

/** The records of one arc that were sent to a foreign node. */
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
  readonly #dialect: ForeignDialect
  readonly #brought = new Map<string, Brought>()
  readonly answers: Answers

  constructor(dialect: ForeignDialect) {
    this.#dialect = dialect
    const refuse = (to: NodeRef): never => {
      throw new ChordError('refused', `foreign node shares no view: ${to.address}`)
    }
    this.answers = {
      ...{ replicate: refuse, confirm: refuse, prepare: refuse, accept: refuse },
      install: async (to, _, timeoutMs) => ({ life: (await dialect.positionOf(to, timeoutMs)).life }),
      push: async (to, { start, end, records }, timeoutMs) => {
        await this.#bring(to, { start, end }, records)
        return { life: (await dialect.positionOf(to, timeoutMs)).life }
      },
      branches: (to, { start, end, prefixes }) => {
        const { tree } = this.#broughtTo(to, { start, end })
        return { branches: prefixes.map(({ prefix }) => ({ bytes: tree.branch(prefix, start, end) })) }
      },
      // The node hands off its records on its own initiative.
      fetch: () => ({ records: [], more: false }),
      replacedWrites: () => ({ replaced: [], more: false }),
      viewsOf: async (to, _, timeoutMs) => ({
        views: await this.#viewsOf(to, timeoutMs),
        hasSilent: false,
        silent: [],
        ceilingMs: 0
      }),
      retire: () => ({})
    }
  }

  /** Drops a node's cache. After a hand-off or a restart the node may discard those records without notice. */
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
    if (records.length > 0) await this.#dialect.bring(to, records, arc)
    for (const record of records) {
      brought.tree.changed(brought.records.get(record.key), record)
      brought.records.set(record.key, record)
    }
  }

  /** No quorum chose this view, so its epoch precedes those of all chosen views. */
  async #viewsOf(to: NodeRef, timeoutMs: number): Promise<View[]> {
    const { life, servedFrom } = await this.#dialect.positionOf(to, timeoutMs)
    if (servedFrom === null) return []
    const members = [{ id: to.id, life, address: to.address }]
    return [{ start: servedFrom, end: to.id, epoch: 0, members, ...NO_PAST }]
  }
}
