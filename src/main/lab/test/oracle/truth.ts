/** The ring at one exact moment, rebuilt from events alone. The rules for captions and pictures query it. */
import type { KeyRow } from '../../../../shared/api/responses'
import type { Recorded } from '../../../../shared/model/events'
import type { FlightView } from '../../../../shared/model/schemas/slow-motion'
import { type LabState, LIVE_STATES, type NodeState } from '../../../../shared/model/types'
import { type Id, inArc, nodeLabel } from '../../../../shared/ring/ids'
import type { EventOf } from '../../../../shared/walkthrough/types'

export type Pointer = 'successor' | 'predecessor'
export type View = { start: Id; end: Id; members: Id[]; lossy?: boolean; seq: number }
export type Range = { start: Id; subject: Id }

export interface Key {
  readonly key: string
  readonly id: Id
  /** The nodes that store a value, those that store a newer tombstone, and those that crashed with a value. */
  readonly holders: Set<Id>
  readonly tombstones: Set<Id>
  readonly crashed: Set<Id>
  /** When each holder got its copy, and when the last copy vanished. */
  readonly sinceSeq: Map<Id, number>
  lostSeq: number
  /** When the newest write expires, and the copy of each holder that has been written. */
  readonly expiries: Map<Id, number | null>
  expiresAt: number | null
}

export const sameSet = (a: readonly Id[], b: readonly Id[]) => [...a].sort().join() === [...b].sort().join()

/** A caption's sentences. */
export const statementsOf = (parts: readonly string[]): string[] =>
  parts.flatMap((part) => part.split(/(?<=\.”?) /)).filter((one) => one !== '')

/** A sentence that no rule matches counts as false. */
export const holds = (statement: string, rules: readonly [RegExp, () => boolean][]): boolean =>
  rules.find(([pattern]) => pattern.test(statement))?.[1]() ?? false

/** A command and the end of a request can be published before the nodes' earlier events. */
export const isPublishedEarly = ({ type }: Recorded): boolean => type === 'lookup' || type === 'user'

/** The ring at the moment of an action: the nodes that were on it or about to join, and the number of views so far. */
interface Onset {
  readonly seq: number
  /** Null for a partition or its healing. */
  readonly node: Id | null
  readonly nodes: readonly Id[]
  readonly views: number
}

const ACTIONS: readonly NodeState[] = ['starting', 'leaving', 'crashed', 'hung']

export class Truth {
  readonly nodes = new Map<Id, { state: NodeState; successors: Id[]; predecessor?: Id; machine?: string }>()
  readonly keys = new Map<string, Key>()
  /** Oldest first. */
  readonly views: View[]
  readonly events: Recorded[] = []
  /** The events with which a node or the network was changed. */
  readonly actions: number[] = []
  /** How many keys each node owned when its state last changed. */
  readonly ownedAtChange = new Map<Id, number>()
  /** The stopped nodes that the ring had replaced everywhere when the user last acted. */
  replaced: Id[] = []
  readonly replicas: number
  readonly hasDisks: boolean
  sides: Id[][]
  /** The faults that cut links. They outlast a partition if a side stops, or a new node reaches both sides. */
  readonly cuts = new Set<string>()
  flights: FlightView[] = []
  atMs: number
  #seq = 0
  readonly #onsets: Onset[] = []
  readonly #startedAt: number
  readonly #sampled: ReadonlySet<Recorded>

  /** `state` must be at rest, with no node hung. `sampled` are the events of batches that omit traffic. */
  constructor(
    { nodes, settings, health, startedAt, atMs }: LabState,
    rows: readonly KeyRow[],
    sampled: ReadonlySet<Recorded>
  ) {
    this.#sampled = sampled
    this.hasDisks = nodes.some(({ kept }) => kept !== undefined)
    for (const { id, state, successors, predecessor, machine } of nodes)
      this.nodes.set(id, { state, successors, predecessor, machine })
    for (const { key, id, holders, expiresAt } of rows) {
      const entry = Object.assign(this.#keyOf(key, id), { expiresAt })
      for (const node of holders) entry.holders.add(node)
    }
    this.views = nodes
      .filter(({ id }) => this.isLive(id))
      .flatMap(
        ({ id, predecessor, views }) =>
          views?.map((view) => ({ ...view, members: view.members.map((one) => one.id), seq: 0 })) ?? [
            { start: predecessor, end: id, members: [id], seq: 0 }
          ]
      )
    this.replicas = settings.replicas ?? 1
    this.sides = health.sides?.map((side) => side.nodes) ?? []
    this.#startedAt = startedAt
    this.atMs = atMs
  }

  #keyOf(key: string, id: Id): Key {
    const sets = { holders: new Set<Id>(), tombstones: new Set<Id>(), crashed: new Set<Id>() }
    const entry = this.keys.get(key) ?? {
      key,
      id,
      ...sets,
      sinceSeq: new Map(),
      expiries: new Map(),
      lostSeq: 0,
      expiresAt: null
    }
    this.keys.set(key, entry)
    return entry
  }

  apply(event: Recorded): void {
    if (!isPublishedEarly(event)) this.atMs = Math.max(this.atMs, event.atMs)
    this.#seq = event.seq
    if (event.type === 'stabilized' || (event.type === 'rpc' && event.ok)) return
    this.events.push(event)
    if (this.#sampled.has(event)) {
      if (event.type === 'transfer' && event.phase === 'committed') this.#copy(event, event.from, event.to)
      if (event.type === 'view-changed')
        for (const from of event.members) for (const to of event.members) this.#copy(event, from, to)
    }
    const node = 'node' in event ? this.nodes.get(event.node) : undefined
    if (event.type === 'node-state') this.#changeState(event)
    else if (event.type === 'successors-changed') node!.successors = event.after
    else if (event.type === 'predecessor-changed') node!.predecessor = event.after
    else if (event.type === 'view-changed') this.views.push(event)
    else if (event.type === 'record-written') this.#write(event)
    else if (event.type === 'record-dropped') {
      const key = this.#keyOf(event.key, event.keyId)
      const isOlder = (key.expiries.get(event.node) ?? key.expiresAt) !== key.expiresAt
      if (event.cause !== 'collected') this.#drop(key, event.node)
      if (event.cause === 'expired' && !isOlder) key.expiresAt = 0
    } else if (event.type === 'health-changed') {
      const sides = event.sides ?? []
      // The sides also vanish when all nodes of one have stopped. The last action on the network is still the partition.
      const isStillCut = sides.length === 0 && this.cuts.size > 0
      if (sides.length !== this.sides.length && !isStillCut) this.#begin(event.seq, null)
      this.sides = sides
    } else if (event.type === 'fault' && event.kind === 'cut')
      this.cuts[event.phase === 'began' ? 'add' : 'delete'](event.fault)
  }

  #begin(seq: number, node: Id | null): void {
    this.actions.push(seq)
    const isInUse = (id: Id) =>
      this.views.some(({ end }) => this.membersAt(end).includes(id)) ||
      this.live.some((one) => this.pointer(one, 'successor') === id || this.pointer(one, 'predecessor') === id)
    this.replaced = [...this.nodes.keys()].filter((id) => id !== node && this.is('crashed')(id) && !isInUse(id))
    const nodes = [...this.nodes.keys()].filter((id) => id === node || this.isLive(id) || this.is('starting')(id))
    this.#onsets.push({ seq, node, nodes: nodes.sort(), views: this.views.length })
  }

  /**
   * The keys of the node that owned the position `subject` when `actor` last acted, or that was about to take it over.
   * This takes no range from the narration, so it can tell whether a caption counts only some of them.
   */
  keysOfNode(subject: Id, actor: Id | null, untilSeq = Infinity): Key[] | null {
    const onset = this.#onsets.filter(({ node, seq }) => node === actor && seq <= untilSeq).at(-1)
    if (onset === undefined) return null
    const views = this.views.slice(0, onset.views).reverse()
    const ownerAt = (id: Id) => views.find(({ start, end }) => inArc(start, id, end))?.members[0]
    const nodeAt = (id: Id) => onset.nodes.find((node) => node >= id) ?? onset.nodes[0]
    return this.stored().filter(({ id }) => nodeAt(id) === nodeAt(subject) && ownerAt(id) === ownerAt(subject))
  }

  /** The last command of the user that acted on nodes or the network, and the nodes that it has left in a state. */
  lastCommand(state: NodeState): { seq: number; nodes: Id[] } {
    const seq = this.all('user', (e) => /^(node|fault)\./.test(e.action) && e.seq < (this.actions.at(-1) ?? 0)).at(
      -1
    )?.seq
    const nodes = this.all('node-state', (e) => e.seq > (seq ?? 0) && e.after === state).map(({ node }) => node)
    return { seq: seq ?? 0, nodes: nodes.filter(this.is(state)) }
  }

  #changeState({ node, before, after, seq }: EventOf<'node-state'>): void {
    const old = this.nodes.get(node)
    if (after !== 'left' && after !== 'starting')
      this.ownedAtChange.set(node, this.stored().filter(({ id }) => this.membersAt(id)[0] === node).length)
    const fresh = { successors: [node], predecessor: node, machine: old?.machine }
    this.nodes.set(node, { ...(old === undefined || after === 'starting' ? fresh : old), state: after })
    if (ACTIONS.includes(after) || before === 'hung') this.#begin(seq, node)
    if (after !== 'crashed' && after !== 'left' && after !== 'failed') return
    for (const key of this.keys.values()) {
      if (key.holders.has(node) && after === 'crashed') key.crashed.add(node)
      this.#drop(key, node)
      const left = [...key.holders].map((holder) => key.expiries.get(holder) ?? null)
      if (key.expiresAt !== 0 && left.length > 0 && !left.includes(key.expiresAt)) key.expiresAt = left[0]!
    }
  }

  #write({ key, keyId, node, deleted, cause, seq, expiresAtMs }: EventOf<'record-written'>): void {
    const entry = this.#keyOf(key, keyId)
    if (cause === 'put') {
      entry.tombstones.clear()
      if (entry.holders.size === 0) entry.crashed.clear()
      entry.expiresAt = expiresAtMs ?? null
    }
    const isDeletion = deleted && (cause === 'delete' || cause === 'restore')
    if (isDeletion) entry.lostSeq = 0
    if (cause === 'restore' && !deleted) {
      entry.tombstones.clear()
      if (entry.holders.size === 0) entry.expiresAt = expiresAtMs ?? null
    }
    if (!entry.holders.has(node)) entry.sinceSeq.set(node, seq)
    entry.expiries.set(node, expiresAtMs ?? null)
    if (!deleted) entry.holders.add(node)
    else if (isDeletion || entry.tombstones.size > 0) entry.tombstones.add(node)
    entry[deleted ? 'holders' : 'tombstones'].delete(node)
  }

  /** Supplies the writes of a transfer or a view change that its batch has omitted. */
  #copy({ start, end, seq }: EventOf<'transfer' | 'view-changed'>, from: Id, to: Id): void {
    for (const { holders, sinceSeq, expiries } of this.stored({ start, subject: end })) {
      if (!holders.has(from) || holders.has(to) || !this.isLive(to)) continue
      holders.add(to)
      sinceSeq.set(to, seq)
      expiries.set(to, expiries.get(from) ?? null)
    }
  }

  #drop(key: Key, node: Id): void {
    key.tombstones.delete(node)
    if (key.holders.delete(node) && key.holders.size === 0 && key.tombstones.size === 0) key.lostSeq = this.#seq
  }

  #exists = ({ tombstones, expiresAt }: Key) =>
    tombstones.size === 0 && (expiresAt === null || expiresAt > this.#startedAt + this.atMs)

  /** The keys that some node stores. */
  stored(range?: Range): Key[] {
    return this.#within(range).filter((key) => key.holders.size > 0 && this.#exists(key))
  }

  /** Whether a node's own count of keys is right. For the nodes, a key outlives its TTL by the time that their clock is behind. */
  isCount(stated: number, exact = NaN): boolean {
    return (
      stated >= exact && stated <= exact + [...this.keys.values()].filter(({ expiresAt }) => expiresAt !== null).length
    )
  }

  /** The keys whose last copy has vanished, earliest first. */
  lost(range?: Range): Key[] {
    return this.#within(range)
      .filter((key) => key.holders.size === 0 && key.lostSeq > 0 && this.#exists(key))
      .sort((a, b) => a.lostSeq - b.lostSeq)
  }

  #within = (range?: Range) =>
    [...this.keys.values()].filter(({ id }) => range === undefined || inArc(range.start, id, range.subject))

  /** How many keys have lost their newest write since an event, and not got it back. */
  lostWritesSince(seq: number): number {
    return this.events.reduce((sum, event) => {
      if ((event.type !== 'keys-lost' && event.type !== 'keys-found') || event.cause === 'hung') return sum
      return event.seq < seq ? sum : Math.max(0, sum + (event.type === 'keys-lost' ? event.keys : -event.keys))
    }, 0)
  }

  isLive = (id: Id) => LIVE_STATES.includes(this.nodes.get(id)?.state ?? 'failed')
  is =
    (...states: NodeState[]) =>
    (id: Id) =>
      states.includes(this.nodes.get(id)?.state ?? 'failed')
  sideOf = (id: Id) =>
    Math.max(
      0,
      this.sides.findIndex((side) => side.includes(id))
    )
  viewsAt = (id: Id) => this.views.filter(({ start, end }) => inArc(start, id, end))
  membersAt = (id: Id) => this.viewsAt(id).at(-1)?.members ?? []
  pointer = (id: Id, kind: Pointer) =>
    kind === 'successor' ? this.nodes.get(id)?.successors[0] : this.nodes.get(id)?.predecessor

  get live(): Id[] {
    return [...this.nodes.keys()].filter(this.isLive).sort()
  }

  /** The nodes that `from` can reach, itself included. */
  reachable = (from: Id, nodes: readonly Id[]) =>
    nodes.filter((id) => this.isLive(id) && this.sideOf(id) === this.sideOf(from))

  hasMajority = (members: readonly Id[]) =>
    members.some((id) => 2 * this.reachable(id, members).length > members.length)

  /** Whether a pointer leads to the nearest node that its node can reach. It may already pass over one that leaves. */
  isRight(id: Id, kind: Pointer): boolean {
    const others = this.reachable(id, this.live).filter((other) => other !== id)
    const clockwise = [...others.filter((other) => other > id), ...others.filter((other) => other < id)]
    const order = [...(kind === 'successor' ? clockwise : clockwise.reverse()), id]
    const at = order.indexOf(this.pointer(id, kind) ?? '')
    return at >= 0 && order.slice(0, at).every(this.is('leaving'))
  }

  hasRightPointers = (id: Id) => this.isRight(id, 'successor') && this.isRight(id, 'predecessor')

  had<T extends Recorded['type']>(type: T, fits: (event: EventOf<T>) => boolean): boolean {
    return this.all(type, fits).length > 0
  }

  all<T extends Recorded['type']>(type: T, fits: (event: EventOf<T>) => boolean = () => true): EventOf<T>[] {
    return this.events.filter((event): event is EventOf<T> => event.type === type && fits(event as EventOf<T>))
  }

  /** The nodes that a sentence names, and its numbers. Of two nodes with one label, the `preferred` one is meant. */
  read(statement: string, preferred: readonly Id[] = []): { named: Id[]; numbers: number[] } {
    const ids = new Map([...this.nodes.keys(), ...preferred].map((id) => [nodeLabel(id), id]))
    // With a leading zero, a number such as 1,064 cannot be taken for a label.
    const words =
      statement
        .replace(/\b(\d{1,3}),(\d{3})\b/g, '0$1$2')
        .replace(/user:\d+|\([^\])]*[\])]|\d+(\.\d+)? [mµ]?s\b/g, '')
        .match(/\w+/g) ?? []
    const isLabel = (word: string) => ids.has(word) || (/^([\da-f]{4}|N\d+)$/.test(word) && word !== 'dead')
    return {
      named: words.filter(isLabel).map((word) => ids.get(word) ?? word),
      numbers: words.filter((word) => /^\d+$/.test(word) && !isLabel(word)).map(Number)
    }
  }
}
