/**
 * The ring invariants, as pure functions of the live nodes' pointers (docs/internals/protocol.md §2; Zave, TSE 2017).
 * The model checker, the simulator and the lab's monitor all use them.
 *
 * I1 and I2 together are the inductive invariant; D1 to D7 follow from it; L0 is the goal of repair. The theorem needs
 * r + 1 live nodes: in the bootstrap regime I2 does not apply, and a list may be as short as the ring.
 */
import { idealNeighbours } from '../../shared/model/ideal-ring'
import { between, type Id } from '../../shared/ring/ids'

/** The pointers of one live node. The protocol's RingState satisfies this interface. */
export interface Belief {
  readonly succ: readonly Id[]
  readonly pred: Id
}

/** The whole ring as an observer sees it: the pointers of exactly the live nodes. */
export type RingView = ReadonlyMap<Id, Belief>

export type SafetyPredicate = 'I1' | 'I2' | 'D1' | 'D2' | 'D3' | 'D4' | 'D5' | 'D6' | 'D7'
export type Predicate = SafetyPredicate | 'L0'
export type Regime = 'empty' | 'bootstrap' | 'full'

/** The names of the predicates, as docs/internals/protocol.md §2 gives them. */
export const PREDICATE_NAMES: Readonly<Record<Predicate, string>> = {
  I1: 'OneLiveSuccessor',
  I2: 'SufficientPrincipals',
  D1: 'NoDuplicates',
  D2: 'OrderedSuccessorLists',
  D3: 'AtLeastOneRing',
  D4: 'AtMostOneRing',
  D5: 'OrderedRing',
  D6: 'ConnectedAppendages',
  D7: 'PrincipalsInRing',
  L0: 'Ideal'
}

/** A violated predicate, and the nodes that violate it. */
export interface Broken {
  readonly predicate: Predicate
  readonly nodes: Id[]
}

/** The regime is full once r + 1 nodes are live and each has a full successor list. */
export function regimeOf(ring: RingView, r: number): Regime {
  if (ring.size === 0) return 'empty'
  if (ring.size <= r) return 'bootstrap'
  for (const [id, { succ }] of ring) if (succ.length < r || succ.includes(id)) return 'bootstrap'
  return 'full'
}

/** The first live entry of a node's list, or undefined. */
export function bestSuccessor(ring: RingView, id: Id): Id | undefined {
  return ring.get(id)?.succ.find((entry) => ring.has(entry))
}

/** Live nodes that no live node's extended successor list skips. */
export function principals(ring: RingView): Set<Id> {
  if (ring.size > LARGE) return principalsOfMany(ring)
  const unskipped = new Set(ring.keys())
  for (const [id, { succ }] of ring) {
    let previous = id
    for (const entry of succ) {
      for (const p of unskipped) if (between(previous, p, entry)) unskipped.delete(p)
      previous = entry
    }
  }
  return unskipped
}

/** Above this many nodes, sorting first is faster. */
const LARGE = 32

/** `principals` without comparing every list with every node: the skipped nodes form intervals of the sorted ids. */
function principalsOfMany(ring: RingView): Set<Id> {
  const order = [...ring.keys()].sort()
  const indexes = new Map(order.map((id, index) => [id, index]))
  /** The number of live nodes before an id, which need not be live. */
  const indexOf = (id: Id): number => indexes.get(id) ?? firstWhere(order, (other) => other > id)
  // Difference array: how many more intervals cover an index than the previous one.
  const more = new Int32Array(order.length + 1)
  const cover = (from: number, to: number): void => {
    if (from >= to) return
    more[from] = (more[from] as number) + 1
    more[to] = (more[to] as number) - 1
  }
  for (const [id, { succ }] of ring) {
    let previous = id
    for (const entry of succ) {
      const [from, to] = [indexOf(previous) + (indexes.has(previous) ? 1 : 0), indexOf(entry)]
      if (previous < entry) cover(from, to)
      else {
        cover(from, order.length)
        cover(0, to)
      }
      previous = entry
    }
  }
  const skipped = new Set<Id>()
  let covering = 0
  order.forEach((id, index) => {
    covering += more[index] as number
    if (covering > 0) skipped.add(id)
  })
  return new Set([...ring.keys()].filter((id) => !skipped.has(id)))
}

/** Binary search for the first index at which the monotonic `isThere` holds; the length if there is none. */
function firstWhere(order: readonly Id[], isThere: (id: Id) => boolean): number {
  let [low, high] = [0, order.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isThere(order[middle] as Id)) high = middle
    else low = middle + 1
  }
  return low
}

/** The cycles of best successors, each in the order of its links. */
export function cycles(ring: RingView): Id[][] {
  const found: Id[][] = []
  const seen = new Set<Id>()
  for (const start of [...ring.keys()].sort()) {
    const path: Id[] = []
    let at: Id | undefined = start
    while (at !== undefined && !seen.has(at)) {
      seen.add(at)
      path.push(at)
      at = bestSuccessor(ring, at)
    }
    const entry = at === undefined ? -1 : path.indexOf(at)
    if (entry >= 0) found.push(path.slice(entry))
  }
  return found
}

/** I1: nodes without a live entry in their list. */
export function withoutLiveSuccessor(ring: RingView): Id[] {
  return nodesWhere(ring, (id) => bestSuccessor(ring, id) === undefined)
}

/** D1: nodes whose extended successor list repeats an id or, in the full regime, is not r + 1 long. */
export function withDuplicates(ring: RingView, r: number, regime: Regime): Id[] {
  return nodesWhere(ring, (id, { succ }) => {
    if (regime !== 'full' && succ.length === 1 && succ[0] === id) return false
    if (regime === 'full' ? succ.length !== r : succ.length > r) return true
    return new Set(succ).size !== succ.length || succ.includes(id)
  })
}

/** D2: nodes whose extended successor list does not go once around the circle, clockwise. */
export function withDisorder(ring: RingView): Id[] {
  return nodesWhere(ring, (id, { succ }) => !isClockwise([id, ...succ]))
}

/** D5: ring members whose best successor skips another ring member. */
export function skippingMembers(ring: RingView, ringNodes: ReadonlySet<Id>): Id[] {
  const order = [...ringNodes].sort()
  const after = new Map(order.map((id, index) => [id, order[(index + 1) % order.length] as Id]))
  return [...ringNodes].filter((id) => {
    const next = bestSuccessor(ring, id)
    const member = after.get(id)
    // A node that skips any member skips the next one.
    return next !== undefined && member !== undefined && member !== id && between(id, member, next)
  })
}

/** D6: nodes from which no chain of best successors leads to the ring. */
export function disconnected(ring: RingView, ringNodes: ReadonlySet<Id>): Id[] {
  return nodesWhere(ring, (id) => {
    let at: Id | undefined = id
    for (let hops = 0; at !== undefined && hops <= ring.size; hops++) {
      if (ringNodes.has(at)) return false
      at = bestSuccessor(ring, at)
    }
    return true
  })
}

/** L0: nodes whose list is not the next live nodes or whose predecessor is not the one before; empty when Ideal. */
export function notIdeal(ring: RingView, r: number): Id[] {
  const order = [...ring.keys()].sort()
  return order.filter((id) => {
    const { succ, pred } = ring.get(id)!
    const { predecessor, successors } = idealNeighbours(order, id, r)
    return pred !== predecessor || succ.length !== successors.length || succ.some((entry, i) => entry !== successors[i])
  })
}

/** The unique Ideal ring of these nodes. */
export function idealRing(live: Iterable<Id>, r: number): Map<Id, Belief> {
  const order = [...live].sort()
  return new Map(
    order.map((id) => {
      const { predecessor, successors } = idealNeighbours(order, id, r)
      return [id, { succ: successors, pred: predecessor }]
    })
  )
}

/** Whether the ring is Ideal (L0). */
export function isIdeal(ring: RingView, r: number): boolean {
  return notIdeal(ring, r).length === 0
}

/** Every safety predicate that does not hold, in the order I1, I2, D1 to D7. */
export function brokenSafety(ring: RingView, r: number, regime: Regime = regimeOf(ring, r)): Broken[] {
  if (ring.size === 0) return []
  const found = cycles(ring)
  const ringNodes = new Set(found.flat())
  const unskipped = principals(ring)
  const all = [...ring.keys()]
  const judged: [SafetyPredicate, Id[]][] = [
    ['I1', withoutLiveSuccessor(ring)],
    ['I2', regime === 'full' && unskipped.size < r + 1 ? all.filter((id) => !unskipped.has(id)) : []],
    ['D1', withDuplicates(ring, r, regime)],
    ['D2', withDisorder(ring)],
    ['D3', found.length === 0 ? all : []],
    ['D4', found.length > 1 ? [...ringNodes] : []],
    ['D5', skippingMembers(ring, ringNodes)],
    ['D6', disconnected(ring, ringNodes)],
    ['D7', [...unskipped].filter((id) => !ringNodes.has(id))]
  ]
  const broken: Broken[] = []
  for (const [predicate, nodes] of judged) {
    const missing = predicate === 'I2' && regime === 'full' && unskipped.size < r + 1
    if (nodes.length > 0 || missing) broken.push({ predicate, nodes })
  }
  return broken
}

function nodesWhere(ring: RingView, test: (id: Id, belief: Belief) => boolean): Id[] {
  const nodes: Id[] = []
  for (const [id, belief] of ring) if (test(id, belief)) nodes.push(id)
  return nodes
}

/** Whether each id lies between its neighbours: between(list[i], list[j], list[k]) for all i < j < k. */
function isClockwise(list: readonly Id[]): boolean {
  for (let i = 0; i < list.length; i++)
    for (let j = i + 1; j < list.length; j++)
      for (let k = j + 1; k < list.length; k++) if (!between(list[i]!, list[j]!, list[k]!)) return false
  return true
}
