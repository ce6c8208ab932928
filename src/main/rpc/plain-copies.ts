/**
 * Speaks for plain nodes where views are the subject, of which they know nothing. Such a node holds its range alone. What is
 * brought to it is remembered here, so that it can be compared; and the view that makes a range its own is told to it in its
 * own words.
 */
import { between, type Id, inArc } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import { keepNewest } from '../../shared/newest'
import type { Arc } from '../chord/arcs'
import { MerkleTree } from '../chord/records/merkle-tree'
import { ChordError } from '../chord/errors'
import type { ReplicaMethod, RequestOf, ResponseOf, StoredRecord } from '../chord/messages'
import { coordinatorOf, type Member, NO_PAST, type View } from '../chord/views/view'

/** Ranges that are compared with plain nodes at once, at most. */
const MAX_BROUGHT = 64
/** What was brought need not be compared any more after this, ms. */
const SETTLED_MS = 10_000

/** How nodes of one kind are spoken to. */
export interface PlainWords {
  /** The life that the node is in, and the start of the range that it serves; null while it serves none. */
  placeOf(to: NodeRef, timeoutMs: number): Promise<{ life: string; servedFrom: Id | null }>
  bring(to: NodeRef, records: readonly StoredRecord[], arc: Arc): Promise<void>
  /** Tells the member that the arc is its own, with all that was brought. Resolves when it knows, or is gone. */
  settle(to: Member, arc: Arc, records: Iterable<StoredRecord>): Promise<void>
}

/** What a plain node got of an arc. */
interface Brought {
  readonly to: Id
  readonly arc: Arc
  readonly tree: MerkleTree
  readonly records: Map<string, StoredRecord>
  isSettling: boolean
  /** Epoch of the view that it was told of last; 0 before. */
  settled: number
}

type Answers = {
  [M in ReplicaMethod]: (
    to: NodeRef,
    request: RequestOf<M>,
    timeoutMs: number
  ) => Promise<ResponseOf<M>> | ResponseOf<M>
}

export class PlainCopies {
  readonly #words: PlainWords
  readonly #brought = new Map<string, Brought>()
  readonly answers: Answers

  constructor(words: PlainWords) {
    this.#words = words
    const refuse = (to: NodeRef): never => {
      throw new ChordError('refused', `plain node shares no view: ${to.address}`)
    }
    this.answers = {
      ...{ replicate: refuse, confirm: refuse, prepare: refuse, accept: refuse },
      install: async (to, { views }, timeoutMs) => {
        for (const view of views) if (coordinatorOf(view).id === to.id) void this.#settle(view)
        return { life: (await words.placeOf(to, timeoutMs)).life }
      },
      push: async (to, { start, end, records }, timeoutMs) => {
        await this.#bring(to, { start, end }, records)
        return { life: (await words.placeOf(to, timeoutMs)).life }
      },
      branches: async (to, { start, end, prefixes }, timeoutMs) => {
        await this.#forgetPassedOn(to, { start, end }, timeoutMs)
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

  /** The node has given its range away, or is another one now: it holds nothing of what was brought. */
  forget(id: Id): void {
    for (const [name, { to }] of this.#brought) if (to === id) this.#brought.delete(name)
  }

  /** The node drops what it passes on, and tells only the one that gets it. */
  async #forgetPassedOn(to: NodeRef, arc: Arc, timeoutMs: number): Promise<void> {
    const name = `${to.id} ${arc.start} ${arc.end}`
    const brought = this.#brought.get(name)
    if (brought === undefined || brought.settled === 0) return
    const { servedFrom } = await this.#words.placeOf(to, timeoutMs)
    const servesAll =
      servedFrom !== null && !between(arc.start, servedFrom, arc.end) && inArc(servedFrom, arc.end, to.id)
    if (!servesAll && this.#brought.get(name) === brought) this.#brought.delete(name)
  }

  #broughtTo({ id }: NodeRef, arc: Arc): Brought {
    const name = `${id} ${arc.start} ${arc.end}`
    const known = this.#brought.get(name)
    if (known !== undefined) return known
    const brought: Brought = { to: id, arc, tree: new MerkleTree(), records: new Map(), isSettling: false, settled: 0 }
    this.#brought.set(name, brought)
    keepNewest(this.#brought, MAX_BROUGHT)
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

  /** Makes an arc the node's that was compared with it before: other views it need not hear of. */
  async #settle(view: View): Promise<void> {
    const to = coordinatorOf(view)
    const name = `${to.id} ${view.start} ${view.end}`
    const brought = this.#brought.get(name)
    if (brought === undefined || brought.isSettling || view.epoch <= brought.settled) return
    brought.isSettling = true
    await this.#words.settle(to, brought.arc, brought.records.values())
    brought.isSettling = false
    brought.settled = view.epoch
    // By then the name may stand for what another life of the node got.
    setTimeout(() => this.#brought.get(name) === brought && this.#brought.delete(name), SETTLED_MS).unref()
  }

  /** Nobody decided on its view with others, so it comes before all that were. */
  async #viewsOf(to: NodeRef, timeoutMs: number): Promise<View[]> {
    const { life, servedFrom } = await this.#words.placeOf(to, timeoutMs)
    if (servedFrom === null) return []
    const members = [{ id: to.id, life, address: to.address }]
    return [{ start: servedFrom, end: to.id, epoch: 0, members, ...NO_PAST }]
  }
}
