/**
 * Maintains the finger table. It is built from the successor list and the *far* nodes (those beyond the list) known to
 * be alive, and learns from lookups. A far finger is checked by querying it for its predecessor, if already connected.
 */
import { type Id, type IdSpace, fingerStart, inArc } from '../../../shared/ring/ids'
import type { FingerSpan, NodeRef } from '../../../shared/model/types'
import type { NodeEvent } from '../../../shared/model/events'
import { closestPreceding, foldFingers, improves, type Route, routesOf, sameFingers } from './fingers'
import type { Peers } from '../peers'
import type { Activity } from '../tracing'

/** Maximum number of next hops to consider for an id. */
const CANDIDATES = 3

export class FingerTable {
  readonly #space: IdSpace
  readonly #self: Id
  readonly #peers: Peers
  readonly #emit: (event: NodeEvent) => void
  /** Finds the owner of an id. */
  readonly #owner: (target: Id) => Promise<Id>
  #successors: readonly Id[]
  #far: ReadonlySet<Id> = new Set()
  #spans: FingerSpan[]
  #routes: Route[] = []
  /** Every calm round needs `firstFar`, which changes only with the table. */
  #firstFar: number | null = null
  /** The tracing context of the current check. */
  #activity: Activity | null = null
  /** Where `fixNext` continues. */
  #nextExponent = 0

  constructor(
    space: IdSpace,
    self: Id,
    peers: Peers,
    emit: (event: NodeEvent) => void,
    owner: (target: Id) => Promise<Id>
  ) {
    this.#space = space
    this.#self = self
    this.#peers = peers
    this.#emit = emit
    this.#owner = owner
    this.#successors = [self]
    this.#spans = foldFingers(space, self, [])
  }

  get spans(): readonly FingerSpan[] {
    return this.#spans
  }

  get routes(): readonly Route[] {
    return this.#routes
  }

  /** Number of distinct fingers beyond the successor list. */
  get farCount(): number {
    const firstFar = this.firstFar()
    return this.#spans.filter((span) => span.to >= firstFar).length
  }

  setSuccessors(successors: readonly Id[]): void {
    this.#successors = successors.filter((id) => this.#peers.isKnown(id))
    this.#fold([...this.#far].filter((id) => !this.#covers(id)))
  }

  /** Whether `id` lies within the span of the successor list, which is authoritative there. */
  #covers(id: Id): boolean {
    const last = this.#successors[this.#successors.length - 1]
    return last !== undefined && last !== this.#self && inArc(this.#self, id, last)
  }

  /** Like `consider`, for many nodes at once. */
  considerAll(ids: readonly Id[]): void {
    this.#fold([...this.#far, ...ids.filter((id) => id !== this.#self && !this.#covers(id))])
  }

  /** Offers a live node, which replaces every finger for which it is a closer match. */
  consider(id: Id): void {
    if (id === this.#self || this.#covers(id)) return
    if (improves(this.#space, this.#self, this.#spans, id)) this.#fold([...this.#far, id])
  }

  /** Removes a node. Returns whether it was a far finger, in which case its replacement is only a guess. */
  drop(id: Id): boolean {
    if (!this.#far.has(id)) return false
    this.#fold([...this.#far].filter((one) => one !== id))
    return true
  }

  /** fix_fingers (Stoica et al., §4.4): checks every far finger. Returns whether all were correct. */
  async fixAll(): Promise<boolean> {
    const { bits } = this.#space
    this.#activity = this.#peers.tracing.current ?? this.#activity
    let right = true
    for (let exponent = this.firstFar(); exponent < bits; exponent = this.#spanAt(exponent).to + 1) {
      if (!(await this.#fix(exponent))) right = false
    }
    return right
  }

  /** fix_fingers for the next far finger. Returns whether it was correct. */
  async fixNext(): Promise<boolean> {
    const firstFar = this.firstFar()
    this.#activity = this.#peers.tracing.current ?? this.#activity
    if (firstFar === this.#space.bits) return true
    if (this.#nextExponent < firstFar || this.#nextExponent >= this.#space.bits) this.#nextExponent = firstFar
    const exponent = this.#nextExponent
    const right = await this.#fix(exponent)
    this.#nextExponent = this.#spanAt(exponent).to + 1
    return right
  }

  /** The first exponent whose start lies beyond the successor list. The list determines all lower fingers. */
  firstFar(): number {
    return (this.#firstFar ??= this.#findFirstFar())
  }

  #findFirstFar(): number {
    const last = this.#successors[this.#successors.length - 1]
    if (last === undefined || last === this.#self) return this.#space.bits
    let exponent = 0
    for (const span of this.#spans) {
      if (!inArc(this.#self, fingerStart(this.#space, this.#self, span.from), last)) return span.from
      exponent = span.to + 1
    }
    return exponent
  }

  #spanAt(exponent: number): FingerSpan {
    return this.#spans.find((span) => span.to >= exponent) as FingerSpan
  }

  /** The distinct fingers, with addresses. */
  refs(): NodeRef[] {
    return [...new Set(this.#spans.map((span) => span.node))]
      .filter((id) => id !== this.#self)
      .map((id) => this.#peers.ref(id))
  }

  /** Seeds the table from a neighbour's (§4.4), whose fingers start close to this node's. */
  async copy(neighbour: Id): Promise<void> {
    this.#activity = this.#peers.tracing.current
    const answer = await this.#peers.callUntilDead(neighbour, 'fingers', {})
    if (answer === null) return
    const nodes = answer.nodes.filter(({ address }) => address !== '')
    this.#peers.learn(...nodes)
    this.#within(() => {
      for (const { id } of nodes) if (!this.#peers.isDown(id)) this.consider(id)
    })
  }

  /** Returns whether the finger was correct. A wrong finger stays if the true owner is believed to be down. */
  async #fix(exponent: number): Promise<boolean> {
    const start = fingerStart(this.#space, this.#self, exponent)
    const { node } = this.#spanAt(exponent)
    if (node !== this.#self && this.#isNear(node, start)) {
      const answer = await this.#within(() => this.#peers.callUntilDead(node, 'neighbours', {}))
      if (answer === null) this.#within(() => this.drop(node))
      else if (inArc(answer.predecessor.id, start, node)) return true
    }
    const owner = await this.#within(() => this.#owner(start))
    this.#within(() => {
      // The lookup skipped the finger, so its neighbours have dropped it: it is gone.
      if (owner !== node && (node === start || inArc(start, node, owner))) this.drop(node)
      if (owner !== this.#self && !this.#peers.isDown(owner)) this.consider(owner)
    })
    return owner === node
  }

  /**
   * Whether querying the finger directly opens no more connections than looking up its start: either the finger is
   * already connected, or none of the lookup's next hops is.
   */
  #isNear(node: Id, start: Id): boolean {
    if (this.#peers.isLinked(node)) return true
    const others = closestPreceding(this.#self, this.#routes, start, (id) => this.#peers.isDown(id), CANDIDATES)
    return !others.some(({ id }) => this.#peers.isLinked(id))
  }

  #within<T>(work: () => T): T {
    return this.#peers.tracing.within(this.#activity, work)
  }

  #fold(far: Iterable<Id>): void {
    const before = this.#spans
    const spans = foldFingers(this.#space, this.#self, [...this.#successors, ...far])
    const used = new Set(spans.map((span) => span.node))
    this.#far = new Set([...far].filter((id) => used.has(id) && id !== this.#self))
    this.#spans = spans
    this.#firstFar = null
    this.#routes = routesOf(this.#self, spans, this.#successors)
    if (!sameFingers(before, spans)) {
      this.#emit({ type: 'fingers-changed', node: this.#self, before, after: spans })
    }
  }
}
