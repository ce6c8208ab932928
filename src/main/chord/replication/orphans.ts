/**
 * An orphan is a record stored on this node outside all of its views, left over from a view that dropped the node or
 * from an earlier incarnation. Orphans are handed off to their coordinator (the `bringHome` RPC), and deleted here once
 * it has them.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import { type Arc, common, idBefore, overlaps, without } from '../arcs'
import { chunksOf } from '../records/chunks'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { StoredRecord } from '../messages'
import { find, type LookupDeps } from '../routing/lookup'
import { outranks } from './acceptor-steps'
import type { HandOff } from './hand-off-log'
import type { Replica } from './replica'
import type { AntiEntropy } from './anti-entropy'
import { coordinatorOf, type View } from './view'
import { detach } from '../timers'

/** The number of ranges handed off concurrently. */
const CONCURRENCY = 8
/** The hand-off timeout, in call timeouts. The coordinator calls its members, and may wait for a view change. */
const ROUNDS = 4

/** A range and its coordinator. */
interface Part {
  readonly arc: Arc
  readonly to: Id
}

export interface OrphansDeps extends LookupDeps {
  readonly storage: Storage
  readonly replica: Replica
  readonly sync: AntiEntropy
  readonly batchRecords: number
  /** Ranges that a foreign node is transferring to this node. */
  incoming(): readonly Arc[]
  /** Ranges for which this node is proposing a view. */
  changing(): readonly Arc[]
}

export class Orphans {
  readonly #deps: OrphansDeps
  #sending: Promise<boolean> | null = null

  constructor(deps: OrphansDeps) {
    this.#deps = deps
  }

  /** Whether this node holds no orphans. */
  get none(): boolean {
    const { store } = this.#deps.storage
    return store.size === 0 || this.#outside().every(({ start, end }) => firstOf(store.range(start, end)) === undefined)
  }

  /** Hands off all orphans. Resolves to whether none is left; never rejects. */
  handOff(): Promise<boolean> {
    this.#sending ??= this.#send()
      .catch(() => false)
      .finally(() => {
        this.#sending = null
      })
    return this.#sending
  }

  /** The parts of the ring outside this node's views. */
  #outside(): Arc[] {
    const { self, replica } = this.#deps
    let left: Arc[] = [{ start: self.id, end: self.id }]
    for (const { view } of replica.state.acceptors) left = left.flatMap((one) => without(one, view))
    return left
  }

  async #send(): Promise<boolean> {
    const { replica } = this.#deps
    // Try the known coordinators first. If they are out of date, query the key's owner.
    for (let queryOwner = false; ;) {
      if (this.none) return true
      const parts = await this.#parts(queryOwner)
      replica.clearTouched()
      const sent = await Promise.all(parts.map((part) => this.#sendPart(part)))
      const areSent = parts.length > 0 && sent.every((one) => one)
      if (!areSent && queryOwner) return false
      queryOwner = !areSent
    }
  }

  /** The next ranges that contain orphans, each with its coordinator. */
  async #parts(queryOwner: boolean): Promise<Part[]> {
    const { replica, self, storage, peers } = this.#deps
    const parts: Part[] = []
    let arcs = this.#outside()
    for (const incoming of this.#deps.incoming()) arcs = arcs.flatMap((one) => without(one, incoming))
    for (const outside of arcs) {
      for (let left: Arc | null = outside; left !== null && parts.length < CONCURRENCY;) {
        const first = firstOf(storage.store.range(left.start, left.end))
        if (first === undefined) break
        const { keyId } = first
        const known = queryOwner ? undefined : replica.knownAt(keyId)
        const { owner, view } = known === undefined ? await this.#queryOwner(keyId) : { owner: self.id, view: known }
        // A range may have no view, or an outdated one that spans many owners. It must not block the ranges after it.
        const { start, end } = view ?? { start: idBefore(keyId), end: owner }
        const around = { start, end: known === undefined && inArc(idBefore(keyId), owner, end) ? owner : end }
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

  /** Queries a key's owner for its newest view. */
  async #queryOwner(keyId: Id): Promise<{ owner: Id; view: View | undefined }> {
    const { peers, replica, self } = this.#deps
    const { owner } = await find(this.#deps, keyId, [], null, ROUNDS * peers.timeoutMs)
    // An owner that has just joined may know no view.
    const queried = new Set([owner.id, ...this.#likelyRecipients(keyId)])
    queried.delete(self.id)
    const arc = { start: idBefore(keyId), end: keyId }
    const answers = await Promise.all(
      [...queried].map((id) => peers.callUntilDead(id, 'viewsOf', arc).catch(() => null))
    )
    for (const answer of answers) if (answer !== null) replica.install(answer.views)
    // Foreign nodes pass ranges among themselves, which no decided view reflects.
    const foreign = answers.flatMap((answer, i) =>
      peers.isForeign([...queried][i] as Id) ? (answer?.views ?? []) : []
    )
    return {
      owner: owner.id,
      view: foreign.find(({ start, end }) => inArc(start, keyId, end)) ?? replica.knownAt(keyId)
    }
  }

  /** The nodes that may know where a range went: the successor, and the last known coordinator, which passed it on. */
  #likelyRecipients(keyId: Id): Id[] {
    const { ring, replica } = this.#deps
    const view = replica.knownAt(keyId)
    return view === undefined ? [ring.head] : [ring.head, coordinatorOf(view).id]
  }

  async #sendPart({ arc, to }: Part): Promise<boolean> {
    const { peers } = this.#deps
    try {
      return await this.#handOver(arc, to)
    } catch (cause) {
      detach(this.#deps.clock, peers.suspect(to, ChordError.from(cause)))
      return false
    }
  }

  /** Sends one range's records to its coordinator, then drops them unless a peer has started to rely on them. */
  async #handOver(part: Arc, to: Id): Promise<boolean> {
    const { storage, sync, replica, peers } = this.#deps
    const held = [...storage.store.range(part.start, part.end)]
    const [first] = held
    if (first === undefined) return true
    const ids = new Set(await sync.differing(to, part))
    const missed = held.filter((record) => ids.has(record.keyId))
    // The coordinator must know which writes were replaced, so that a retry cannot undo a later write.
    await sync.pushReplaced(to, part)
    // Send at least one record: the reply shows whether that node still coordinates the view.
    const sent = missed.length > 0 ? missed : [first]
    for (const records of chunksOf(sent, this.#deps.batchRecords))
      if (!(await this.#sendRecords(to, records))) return false
    const views = peers.isForeign(to) ? [{ ...part, forkedAtMs: 0 }] : await this.#viewsThatTook(sent, part, to)
    if (views.length === 0 || replica.wasTouched(part)) return false
    // A foreign node may have started to transfer these records back, or this node to copy them to a next view.
    if ([...this.#deps.incoming(), ...this.#deps.changing()].some((arc) => overlaps(arc, part))) return false
    for (const view of views) this.#drop(held, part, view)
    return true
  }

  /**
   * The recipient's views that contain a sent record. Its reply vouches for no other: the range may have been split.
   * This node installs them, so that a late announcement cannot make it a member of an earlier view without its records.
   */
  async #viewsThatTook(sent: readonly StoredRecord[], { start, end }: Arc, to: Id): Promise<View[]> {
    const { peers, replica } = this.#deps
    const { views } = await peers.call(to, 'viewsOf', { start, end })
    replica.install(views)
    // The reply may include a view that has been replaced in part.
    const newest = views.filter((view) => !views.some((other) => overlaps(other, view) && outranks(other, view)))
    return newest.filter(
      (view) => view.members[0]?.id === to && sent.some(({ keyId }) => inArc(view.start, keyId, view.end))
    )
  }

  /** Drops the records that a view has taken, unless they have changed or this node has joined a view of them. */
  #drop(held: readonly StoredRecord[], part: Arc, view: HandOff): void {
    const { storage, replica } = this.#deps
    const taken = held.filter(
      (record) =>
        inArc(view.start, record.keyId, view.end) &&
        storage.store.get(record.keyId, record.key) === record &&
        replica.acceptorAt(record.keyId) === undefined
    )
    if (taken.length === 0) return
    for (const arc of common(part, view)) {
      replica.handOffs.add({ ...arc, forkedAtMs: view.forkedAtMs })
      // The rest of the horizon's range may still wait for this folder.
      storage.splitForgotten(arc)
    }
    for (const record of taken) storage.drop(record, 'handed-off')
  }

  async #sendRecords(to: Id, records: StoredRecord[]): Promise<boolean> {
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
