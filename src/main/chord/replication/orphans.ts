/**
 * Strays are records that lie here though no view of this node covers them: from a view that went on without it, or from an
 * earlier life. They go to the coordinator of their view, and are dropped here once it has them.
 */
import { type Id, inArc } from '../../../shared/ids'
import { type Arc, common, idBefore, overlaps, without } from '../arcs'
import { chunksOf } from '../records/chunks'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { StoredRecord } from '../messages'
import { find, type LookupDeps } from '../routing/lookup'
import type { Replica } from './replica'
import type { AntiEntropy } from './anti-entropy'
import { coordinatorOf, type View } from './view'

/** Arcs that are sent home at once. */
const AT_ONCE = 8
/** The coordinator answers after a round to its members, and may have to wait for the end of a change of view. */
const ROUNDS = 4

/** An arc, and who coordinates the view of it. */
interface Part {
  readonly arc: Arc
  readonly to: Id
}

export interface OrphansDeps extends LookupDeps {
  readonly storage: Storage
  readonly replica: Replica
  readonly sync: AntiEntropy
  /** Ranges that somebody is bringing here. */
  incoming(): readonly Arc[]
}

export class Orphans {
  readonly #deps: OrphansDeps
  #sending: Promise<boolean> | null = null

  constructor(deps: OrphansDeps) {
    this.#deps = deps
  }

  /** Whether nothing lies here that no view of this node covers. */
  get none(): boolean {
    const { store } = this.#deps.storage
    return store.size === 0 || this.#outside().every(({ start, end }) => firstOf(store.range(start, end)) === undefined)
  }

  /** Sends them home. Resolves to whether none is left; never rejects. */
  sendHome(): Promise<boolean> {
    this.#sending ??= this.#send()
      .catch(() => false)
      .finally(() => {
        this.#sending = null
      })
    return this.#sending
  }

  /** The circle without this node's views. */
  #outside(): Arc[] {
    const { self, replica } = this.#deps
    let left: Arc[] = [{ start: self.id, end: self.id }]
    for (const { view } of replica.state.acceptors) left = left.flatMap((one) => without(one, view))
    return left
  }

  async #send(): Promise<boolean> {
    const { replica } = this.#deps
    // First to the coordinators that this node knows; where these are out of date it asks the owner of the key.
    for (let asksOwner = false; ;) {
      if (this.none) return true
      const parts = await this.#parts(asksOwner)
      replica.clearTouched()
      const sent = await Promise.all(parts.map((part) => this.#sendPart(part)))
      const areSent = parts.length > 0 && sent.every((one) => one)
      if (!areSent && asksOwner) return false
      asksOwner = !areSent
    }
  }

  /** The next arcs outside of this node's views that hold something here, each with who coordinates it. */
  async #parts(asksOwner: boolean): Promise<Part[]> {
    const { replica, self, storage, peers } = this.#deps
    const parts: Part[] = []
    let arcs = this.#outside()
    for (const coming of this.#deps.incoming()) arcs = arcs.flatMap((one) => without(one, coming))
    for (const outside of arcs) {
      for (let left: Arc | null = outside; left !== null && parts.length < AT_ONCE;) {
        const first = firstOf(storage.store.range(left.start, left.end))
        if (first === undefined) break
        const { keyId } = first
        const known = asksOwner ? undefined : replica.knownAt(keyId)
        const { owner, view } = known === undefined ? await this.#askOwner(keyId) : { owner: self.id, view: known }
        // What nobody serves has to wait, and what lies behind it does not.
        const around = view ?? { start: idBefore(keyId), end: owner }
        const arc: Arc | undefined = common(left, around).find((one) => inArc(one.start, keyId, one.end))
        if (arc === undefined) break
        if (view !== undefined && coordinatorOf(view).id !== self.id) {
          peers.learn(coordinatorOf(view))
          parts.push({ arc, to: coordinatorOf(view).id })
        }
        left = arc.end === left.end ? null : { start: arc.end, end: left.end }
      }
    }
    return parts
  }

  /** Asks the owner of an id for its newest view. */
  async #askOwner(keyId: Id): Promise<{ owner: Id; view: View | undefined }> {
    const { peers, replica, self } = this.#deps
    const { owner } = await find(this.#deps, keyId, [], null, ROUNDS * peers.timeoutMs)
    // An owner that has just joined may know no view.
    const asked = new Set([owner.id, ...this.#heirs(keyId)])
    asked.delete(self.id)
    const arc = { start: idBefore(keyId), end: keyId }
    const answers = await Promise.all([...asked].map((id) => peers.callUntilDead(id, 'viewsOf', arc).catch(() => null)))
    for (const answer of answers) if (answer !== null) replica.install(answer.views)
    // Plain nodes pass ranges on among themselves, and no decided view tells of that.
    const plain = answers.flatMap((answer, i) => (peers.isForeign([...asked][i] as Id) ? (answer?.views ?? []) : []))
    return { owner: owner.id, view: plain.find(({ start, end }) => inArc(start, keyId, end)) ?? replica.knownAt(keyId) }
  }

  /**
   * Who may know where a range went that this node gave away: the next node,
   * and the last coordinator that this node heard of, which knows to whom it gave the range.
   */
  #heirs(keyId: Id): Id[] {
    const { ring, replica } = this.#deps
    const view = replica.knownAt(keyId)
    return view === undefined ? [ring.head] : [ring.head, coordinatorOf(view).id]
  }

  async #sendPart({ arc, to }: Part): Promise<boolean> {
    const { peers } = this.#deps
    try {
      return await this.#handOver(arc, to)
    } catch (cause) {
      void peers.suspect(to, ChordError.from(cause))
      return false
    }
  }

  /** The records of one arc to the coordinator of its view; dropped if nobody meanwhile began to count on them. */
  async #handOver(part: Arc, to: Id): Promise<boolean> {
    const { storage, sync, replica } = this.#deps
    const held = [...storage.store.range(part.start, part.end)]
    const [first] = held
    if (first === undefined) return true
    const ids = new Set(await sync.differing(to, part))
    const missed = held.filter((record) => ids.has(record.keyId))
    // The coordinator has to know which writes were replaced: a retry of one must not undo a later write.
    await sync.pushReplaced(to, part)
    // At least one record is sent: the answer shows whether that node still coordinates the view.
    for (const records of chunksOf(missed.length > 0 ? missed : [first]))
      if (!(await this.#bring(to, records))) return false
    if (replica.wasTouched(part)) return false
    // A plain node may have begun to bring the range back meanwhile: what it brought is what lies here.
    if (this.#deps.incoming().some((coming) => overlaps(coming, part))) return false
    for (const record of held) {
      const isSame = storage.store.get(record.keyId, record.key) === record
      if (isSame && replica.acceptorAt(record.keyId) === undefined) storage.drop(record, 'handed-off')
    }
    return true
  }

  async #bring(to: Id, records: StoredRecord[]): Promise<boolean> {
    const { peers, replica } = this.#deps
    const request = { from: replica.incarnation, records, range: null }
    const { refused } = await peers.call(to, 'bringHome', request, ROUNDS * peers.timeoutMs)
    return refused.length === 0
  }
}

function firstOf(records: Iterable<StoredRecord>): StoredRecord | undefined {
  for (const record of records) return record
  return undefined
}
