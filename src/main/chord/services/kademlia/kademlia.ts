/**
 * Kademlia routing alongside Chord. Each node keeps k-buckets by XOR distance, and finds the nodes closest to an id
 * with parallel queries. It stores no records; those stay on the Chord ring.
 */
import { type Id, isId, exactLabel } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import type { OrderOf } from '../../../../shared/model/services/registry'
import type { KademliaView, SearchView } from '../../../../shared/model/services/kademlia'
import { ChordError, endOf } from '../../errors'
import { AdaptiveTimeout } from '../../adaptive-timeout'
import type { Cancel } from '../../ports'
import { Maintenance } from '../../ring/maintenance'
import type { ServiceContext, Service } from '../service'
import type { KademliaMethods } from './messages'
import { found, type Query, QUERY_STEPS, type PendingRpc } from './query'
import { type Ended, search } from './search'
import { BUCKET_SIZE, Table, TABLE_STEPS } from './buckets'
import { xor } from './xor'
import { detach } from '../../timers'

export const KADEMLIA_STEPS = { ...TABLE_STEPS, ...QUERY_STEPS }

/** The interval between bucket refreshes when nothing has changed for a while, in protocol time. */
const PERIOD_MS = 10_000
/** The first lookup waits at most this many refresh rounds for the buckets to fill. */
const FIRST_ROUNDS = 10
/** The timeout of a request. */
const ANSWER_MS = 2000
/** On a fast network, a lookup queries another node when a reply takes longer than this. */
const SLOW_MS = 30
/** Bucket changes within this interval are emitted as one event. */
const EMIT_DELAY_MS = 50

type FindClosest = KademliaMethods['findClosest']

export class Kademlia implements Service<KademliaMethods, KademliaView, OrderOf<'kademlia'>, SearchView> {
  readonly answers = {
    findClosest: ({ id, node }: FindClosest['request']): FindClosest['response'] => {
      const candidates = this.#table.candidates(id)
      this.#onContact(node)
      return candidates
    }
  }
  readonly #context: ServiceContext<KademliaMethods, never>
  readonly #steps: typeof KADEMLIA_STEPS
  readonly #table: Table
  readonly #rounds: Maintenance
  readonly #timeout = new AdaptiveTimeout(SLOW_MS)
  readonly #probing = new Set<Id>()
  /** The bucket changes since the last event. `down` are the removed contacts that were stale. */
  #pending = { in: new Set<Id>(), out: new Set<Id>(), down: new Set<Id>() }
  #cancelEmit: Cancel | null = null
  #changes = 0
  /** The refresh rounds that the first lookup still waits for, as long as they change the buckets. */
  #roundsToSettle = FIRST_ROUNDS
  #isSettled = false
  #isHalted = false
  #last: SearchView | null = null

  constructor(context: ServiceContext<KademliaMethods, never>, steps = KADEMLIA_STEPS) {
    this.#context = context
    this.#steps = steps
    this.#table = new Table(context.self.id, BUCKET_SIZE, steps, (...change) => this.#changed(...change))
    this.#rounds = new Maintenance(context.clock, context.random, PERIOD_MS, () => this.#round())
    this.#learn(context.peers())
    this.#rounds.start()
  }

  view(): KademliaView {
    const buckets = this.#table.buckets()
    const contacts = buckets.reduce((sum, { nodes }) => sum + nodes.length, 0)
    return { settled: this.#isSettled, contacts, buckets, stale: this.#table.stale(), search: this.#last }
  }

  /** Finds the nodes closest to a key or an id. */
  async order({ key, id: given }: OrderOf<'kademlia'>, timeoutMs: number): Promise<SearchView> {
    const { clock, hash, keep, space, emit } = this.#context
    const id = given ?? hash(key ?? '')
    if (!isId(space, id)) throw new ChordError('invalid', `not an id of ${space.bits} bits: ${id}`)
    const resume = keep()
    const untilMs = clock.now() + timeoutMs
    const find = (ms: number): Promise<Query> => this.#find(id, ms, (node) => resume(() => this.#query(node, id)))
    if (this.#roundsToSettle > 0) {
      const settleMs = untilMs - (3 / 4) * timeoutMs
      while (this.#roundsToSettle > 0 && clock.now() < settleMs) await this.#rounds.step()
      // The first requests make other nodes fill their buckets too, which takes longer than any later lookup.
      await find(timeoutMs / 4)
    }
    emit('search', { id })
    const startedMs = clock.now()
    const query = await find(untilMs - clock.now())
    const { questions } = query
    const queried = questions.map(({ node }) => node.id)
    if (queried.length > 0 && !questions.some(({ answer }) => answer === 'answered'))
      throw new ChordError('unavailable', `no node answers: ${queried.join(', ')}`)
    const nearest = found(query)
    const missed = questions.filter(({ answer }) => answer !== 'answered' && answer !== 'open')
    this.#last = {
      id,
      nearest: nearest.map((node) => ({ node, distance: xor(node, id) })),
      questions: questions.map(questionView),
      tookMs: clock.now() - startedMs
    }
    emit('found', { id, nearest, asked: questions.length, missed: missed.map(({ node }) => node.id) })
    return this.#last
  }

  halt(): void {
    this.#isHalted = true
    this.#roundsToSettle = 0
    this.#rounds.stop()
    this.#cancelEmit?.()
  }

  async #find(id: Id, timeoutMs: number, call: (node: NodeRef) => Promise<Ended>): Promise<Query> {
    const { clock, self } = this.#context
    // The farther contacts are queried only if the closer ones fail.
    const begun = this.#steps.begin(self, this.#table.contacts(), BUCKET_SIZE, this.#steps.nearestTo(id))
    const query = await search(begun, timeoutMs, { clock, steps: this.#steps, query: call, slowMs: () => this.#slowMs })
    if (this.#isHalted) throw new ChordError('cancelled', `node stopped: ${exactLabel(self.id)}`)
    return query
  }

  /**
   * Refreshes each bucket with one request. If that changes anything, the next round comes soon, but never immediately,
   * because all nodes start together.
   */
  async #round(): Promise<false> {
    const { clock, random, space, peers } = this.#context
    const before = this.#changes
    this.#learn(peers())
    const queried = this.#table.questions(random, space).map(({ to, id }) => this.#query(to, id))
    const probed = this.#table.probes().map((node) => this.#probe(node))
    await new Promise<void>((resolve) => {
      // Do not wait for dead nodes.
      const cancel = clock.deadline(this.#slowMs, resolve)
      detach(
        this.#context.clock,
        Promise.all([...queried, ...probed]).then(() => {
          cancel()
          resolve()
        })
      )
    })
    const hasChanged = before !== this.#changes
    this.#roundsToSettle = hasChanged ? Math.max(0, this.#roundsToSettle - 1) : 0
    const isSettled = !hasChanged && !this.#table.hasUndecided
    if (this.#isSettled !== isSettled) this.#context.changed()
    this.#isSettled = isSettled
    return false
  }

  async #query(node: NodeRef, id: Id): Promise<Ended> {
    const { clock, self } = this.#context
    const startedMs = clock.now()
    const tookMs = (): number => clock.now() - startedMs
    try {
      const { nodes, suspects } = await this.#context.call(node, 'findClosest', { id, node: self }, ANSWER_MS)
      this.#timeout.answered(tookMs())
      this.#onContact(node)
      const named = nodes.slice(0, BUCKET_SIZE)
      this.#learn(named)
      return { answer: 'answered', tookMs: tookMs(), nodes: [...named, ...suspects.slice(0, BUCKET_SIZE)] }
    } catch (cause) {
      const error = ChordError.from(cause)
      if (error.code !== 'cancelled') this.#table.missed(node.id)
      return { answer: endOf(error).end ?? 'refused', tookMs: tookMs(), nodes: [] }
    }
  }

  /** A latency that few replies exceed. It rises on a busy machine, so that live nodes are not skipped. */
  get #slowMs(): number {
    return Math.max(this.#timeout.timeoutMs, this.#timeout.answerMs)
  }

  #onContact(node: NodeRef): void {
    if (node.address !== '') this.#table.onContact(node)
  }

  /** Adds second-hand contacts. One that would replace a stale contact must answer first. */
  #learn(nodes: readonly NodeRef[]): void {
    for (const node of nodes) {
      if (node.address === '') continue
      this.#table.named(node)
      if (this.#table.isReplacement(node.id)) detach(this.#context.clock, this.#probe(node))
    }
  }

  /** Asks a node for its neighbours, unless an earlier probe of it is still in flight. */
  async #probe(node: NodeRef): Promise<void> {
    if (this.#isHalted || this.#probing.has(node.id)) return
    this.#probing.add(node.id)
    await this.#query(node, node.id)
    this.#probing.delete(node.id)
  }

  #changed(added: readonly Id[], removed: readonly Id[], stale: readonly Id[]): void {
    this.#changes++
    this.#rounds.shortenPauses()
    if (this.#isSettled) this.#context.changed()
    this.#isSettled = false
    for (const node of removed) if (stale.includes(node)) this.#pending.down.add(node)
    for (const node of added) if (!this.#pending.out.delete(node)) this.#pending.in.add(node)
    for (const node of removed) if (!this.#pending.in.delete(node)) this.#pending.out.add(node)
    // The invariant checker must learn immediately that the buckets are no longer full.
    if (removed.length > 0) this.#emitChanges()
    else this.#cancelEmit ??= this.#context.clock.deadline(EMIT_DELAY_MS, () => this.#emitChanges())
  }

  #emitChanges(): void {
    const { in: added, out, down } = this.#pending
    this.#pending = { in: new Set(), out: new Set(), down: new Set() }
    this.#cancelEmit?.()
    this.#cancelEmit = null
    if (added.size + out.size > 0) this.#context.emit('contacts', { in: [...added], out: [...out], down: [...down] })
  }
}

function questionView({ node, answer, named, ...rest }: PendingRpc): SearchView['questions'][number] {
  return { ...rest, node: node.id, answer: answer === 'slow' ? 'open' : answer, named: [...named] }
}
