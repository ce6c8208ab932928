/**
 * Kademlia beside the ring: each node keeps contacts by XOR in buckets, and finds the nearest nodes of an id by asking several at
 * a time. Records stay with the ring.
 */
import { type Id, isId } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'
import type { OrderOf } from '../../../../shared/services'
import type { KademliaView, SearchView } from '../../../../shared/services/kademlia'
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

export const KADEMLIA_STEPS = { ...TABLE_STEPS, ...QUERY_STEPS }

/** Between two rounds of questions when nothing has changed for long, ms of protocol time. */
const PERIOD_MS = 10_000
/** The first search waits for so many rounds at most, until the buckets are full. */
const FIRST_ROUNDS = 10
/** An answer that takes longer does not come, ms. */
const ANSWER_MS = 2000
/** Others are asked in the place of whoever takes longer than this, where answers are quick, ms. */
const SLOW_MS = 30
/** Who did not answer is not taken in again on hearsay for so long, ms. */
const DOWN_MS = 60_000
/** Changes of buckets are told together, ms. */
const TELL_MS = 50

export class Kademlia implements Service<KademliaMethods, KademliaView, OrderOf<'kademlia'>, SearchView> {
  readonly answers = {
    findClosest: ({ id, node }: KademliaMethods['findClosest']['request']): { nodes: NodeRef[] } => {
      const nodes = this.#table.nearest(id)
      this.#heard(node)
      return { nodes }
    }
  }
  readonly #seat: ServiceContext<KademliaMethods, never>
  readonly #steps: typeof KADEMLIA_STEPS
  readonly #table: Table
  readonly #rounds: Maintenance
  readonly #patience = new AdaptiveTimeout(SLOW_MS)
  /** Who did not answer, and when. */
  readonly #down = new Map<Id, number>()
  /** Of the buckets since that was told last. */
  #news = { in: new Set<Id>(), out: new Set<Id>(), down: new Set<Id>() }
  #cancelTelling: Cancel | null = null
  #changes = 0
  /** Rounds that the first search waits for, while they bring changes. */
  #roundsToSettle = FIRST_ROUNDS
  #isSettled = false
  #isHalted = false
  #last: SearchView | null = null

  constructor(seat: ServiceContext<KademliaMethods, never>, steps = KADEMLIA_STEPS) {
    this.#seat = seat
    this.#steps = steps
    this.#table = new Table(seat.self.id, BUCKET_SIZE, steps, (came, went) => this.#changed(came, went))
    this.#rounds = new Maintenance(seat.clock, seat.random, PERIOD_MS, () => this.#round())
    this.#learn(seat.peers())
    this.#rounds.start()
  }

  view(): KademliaView {
    const buckets = this.#table.buckets()
    const contacts = buckets.reduce((sum, { nodes }) => sum + nodes.length, 0)
    return { settled: this.#isSettled, contacts, buckets, search: this.#last }
  }

  /** Finds the nodes nearest to a key or an id. */
  async order({ key, id: given }: OrderOf<'kademlia'>, timeoutMs: number): Promise<SearchView> {
    const { clock, hash, keep, space, emit: tell } = this.#seat
    const id = given ?? hash(key ?? '')
    if (!isId(space, id)) throw new ChordError('invalid', `not an id of ${space.bits} bits: ${id}`)
    const goOn = keep()
    const untilMs = clock.now() + timeoutMs
    const find = (ms: number): Promise<Query> => this.#find(id, ms, (node) => goOn(() => this.#ask(node, id)))
    if (this.#roundsToSettle > 0) {
      const settleMs = untilMs - (3 / 4) * timeoutMs
      while (this.#roundsToSettle > 0 && clock.now() < settleMs) await this.#rounds.step()
      // The first questions make others fill their buckets too, which takes longer than any search afterwards.
      await find(timeoutMs / 4)
    }
    tell('search', { id })
    const startedMs = clock.now()
    const query = await find(untilMs - clock.now())
    const { questions } = query
    // A node that has dropped all its contacts asks nobody, and is not alone.
    const asked =
      questions.length > 0
        ? questions.map(({ node }) => node.id)
        : [...this.#down.keys()].filter((one) => this.#isDown(one))
    if (asked.length > 0 && !questions.some(({ answer }) => answer === 'answered'))
      throw new ChordError('unavailable', `nobody answers: ${asked.join(', ')}`)
    const nearest = found(query)
    const missed = questions.filter(({ answer }) => answer !== 'answered' && answer !== 'open')
    this.#last = {
      id,
      nearest: nearest.map((node) => ({ node, distance: xor(node, id) })),
      questions: questions.map(questionView),
      tookMs: clock.now() - startedMs
    }
    tell('found', { id, nearest, asked: questions.length, missed: missed.map(({ node }) => node.id) })
    return this.#last
  }

  halt(): void {
    this.#isHalted = true
    this.#roundsToSettle = 0
    this.#rounds.stop()
    this.#cancelTelling?.()
  }

  async #find(id: Id, timeoutMs: number, ask: (node: NodeRef) => Promise<Ended>): Promise<Query> {
    const { clock, self } = this.#seat
    const begun = this.#steps.begin(self, this.#table.nearest(id), BUCKET_SIZE, this.#steps.nearestTo(id))
    const query = await search(begun, timeoutMs, { clock, steps: this.#steps, query: ask, slowMs: () => this.#slowMs })
    if (this.#isHalted) throw new ChordError('cancelled', `node stopped: ${self.id}`)
    return query
  }

  /** Asks one contact of each bucket. The next round comes soon where this one brought changes, and never at once: all nodes begin together. */
  async #round(): Promise<false> {
    const { clock, random, space, peers } = this.#seat
    const before = this.#changes
    this.#learn(peers())
    const asked = this.#table.questions(random, space).map(({ to, id }) => this.#ask(to, id))
    await new Promise<void>((resolve) => {
      // Nobody waits for the dead.
      const cancel = clock.deadline(this.#slowMs, resolve)
      void Promise.all(asked).then(() => {
        cancel()
        resolve()
      })
    })
    const hasChanged = before !== this.#changes
    this.#roundsToSettle = hasChanged ? Math.max(0, this.#roundsToSettle - 1) : 0
    if (this.#isSettled === hasChanged) this.#seat.changed()
    this.#isSettled = !hasChanged
    return false
  }

  async #ask(node: NodeRef, id: Id): Promise<Ended> {
    const { clock, self } = this.#seat
    const startedMs = clock.now()
    const tookMs = (): number => clock.now() - startedMs
    try {
      const { nodes } = await this.#seat.call(node, 'findClosest', { id, node: self }, ANSWER_MS)
      this.#patience.answered(tookMs())
      this.#heard(node)
      // A search asks also those who missed a question before: they may be the nearest.
      const named = nodes.slice(0, BUCKET_SIZE)
      this.#learn(named)
      return { answer: 'answered', tookMs: tookMs(), nodes: named }
    } catch (cause) {
      const error = ChordError.from(cause)
      if (error.code !== 'cancelled') this.#missed(node.id)
      return { answer: endOf(error).end ?? 'refused', tookMs: tookMs(), nodes: [] }
    }
  }

  /** How long hardly any answer takes. On a busy machine that is long for all: those who live must not be passed over. */
  get #slowMs(): number {
    return Math.max(this.#patience.timeoutMs, this.#patience.answerMs)
  }

  #heard(node: NodeRef): void {
    this.#down.delete(node.id)
    if (node.address !== '') this.#table.onContact(node)
  }

  #missed(node: Id): void {
    const nowMs = this.#seat.clock.now()
    for (const [id, atMs] of this.#down) if (atMs + DOWN_MS <= nowMs) this.#down.delete(id)
    this.#down.set(node, nowMs)
    this.#news.down.add(node)
    this.#table.missed(node)
  }

  #isDown(node: Id): boolean {
    return this.#seat.clock.now() < (this.#down.get(node) ?? Number.NEGATIVE_INFINITY) + DOWN_MS
  }

  #learn(nodes: readonly NodeRef[]): void {
    for (const node of nodes) if (node.address !== '' && !this.#isDown(node.id)) this.#table.named(node)
  }

  #changed(came: readonly Id[], went: readonly Id[]): void {
    this.#changes++
    this.#rounds.shortenPauses()
    for (const node of came) if (!this.#news.out.delete(node)) this.#news.in.add(node)
    for (const node of went) if (!this.#news.in.delete(node)) this.#news.out.add(node)
    // An observer must know at once that the buckets are no longer full.
    if (went.length > 0) this.#tell()
    else this.#cancelTelling ??= this.#seat.clock.deadline(TELL_MS, () => this.#tell())
  }

  #tell(): void {
    const { in: came, out, down } = this.#news
    this.#news = { in: new Set(), out: new Set(), down: new Set() }
    this.#cancelTelling?.()
    this.#cancelTelling = null
    if (came.size + out.size > 0) this.#seat.emit('contacts', { in: [...came], out: [...out], down: [...down] })
  }
}

function questionView({ node, answer, named, ...rest }: PendingRpc): SearchView['questions'][number] {
  return { ...rest, node: node.id, answer: answer === 'slow' ? 'open' : answer, named: [...named] }
}
