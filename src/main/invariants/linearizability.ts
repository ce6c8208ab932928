/**
 * Whether what clients saw of one key is linearizable: whether there is one order of all operations in which each takes
 * effect at a moment between its request and its answer, and each read returns what the last write before it wrote.
 *
 * The search is that of Wing and Gong, as Lowe does it just in time ("Testing for linearizability", 2017): it walks
 * through the requests and answers as they came, keeps every state that the key may be in, and orders operations only
 * when an answer demands it. States that differ in nothing that matters later are one.
 */

/** What a key holds; null is nothing. */
export type Value = string | null

export interface Operation {
  /** `loss`: a node that may have held the only copy died: what it held is gone, and an older write may show instead. */
  readonly kind: 'read' | 'write' | 'loss'
  /** What was read or written; a delete writes null. Two writes never write the same, except null. */
  readonly value: Value
  readonly startMs: number
  /** When the answer came. Infinity for a write whose outcome nobody knows: it may take effect late, or never. */
  readonly endMs: number
}

export interface Violation {
  /** The operation that no order explains, as it was given. */
  readonly operation: Operation
  /** What a read could have returned at that moment; `any` after a loss. */
  readonly allowed: readonly Value[] | 'any'
}

export interface Judgement {
  /** Empty for a history that is linearizable. Each was left out and the search went on without it. */
  readonly violations: readonly Violation[]
  /** The search grew beyond its bound: nothing is claimed of what came after. */
  readonly undecided: boolean
}

/** States kept at once, at most. Histories with a dozen operations under way at a time need some hundreds. */
const MAX_STATES = 50_000
/** States looked at in all, at most: some seconds of work. */
const MAX_LOOKS = 2_000_000

/** After a loss: nothing, or any write that had begun. */
const ANY = Symbol('any')

interface State {
  readonly held: Value | typeof ANY
  /** Operations under way that have not taken effect in this state, in the order of their requests. */
  readonly left: readonly number[]
}

/** Judges the history of one key that held `initial` before. */
export function judge(history: readonly Operation[], initial: Value = null, maxStates = MAX_STATES): Judgement {
  return new Search(bounded(history), initial, maxStates).run()
}

/**
 * Whether the history of one key has an order; throws when the search cannot tell.
 * @internal
 */
export function isLinearizable(history: readonly Operation[], initial: Value = null): boolean {
  const { violations, undecided } = judge(history, initial)
  if (undecided) throw new Error(`history too concurrent to judge: ${history.length} operations`)
  return violations.length === 0
}

interface Bounded extends Operation {
  readonly given: Operation
}

/**
 * A write of unknown outcome that nobody read can be left out, since an order with it is one without it as well. One that
 * was read took effect before the first answer that shows it.
 */
function bounded(history: readonly Operation[]): Bounded[] {
  const firstSeen = new Map<Value, number>()
  for (const { kind, value, endMs } of history)
    if (kind === 'read') firstSeen.set(value, Math.min(endMs, firstSeen.get(value) ?? Infinity))
  return history.flatMap((given) => {
    const { kind, value, endMs } = given
    if (kind === 'read' && endMs === Infinity) return []
    if (kind !== 'write' || value === null || endMs !== Infinity) return [{ ...given, given }]
    const seen = firstSeen.get(value)
    // A read that ended before the write began shows a value out of nowhere: it stays a violation.
    return seen === undefined ? [] : [{ ...given, endMs: Math.max(seen, given.startMs), given }]
  })
}

interface Moment {
  readonly atMs: number
  readonly index: number
  readonly type: 'request' | 'answer'
}

class Search {
  readonly #operations: readonly Bounded[]
  readonly #maxStates: number
  readonly #writeOf = new Map<string, number>()
  readonly #requested = new Set<number>()
  readonly #violations: Violation[] = []
  #states: State[]
  #looks = 0

  constructor(operations: readonly Bounded[], initial: Value, maxStates: number) {
    this.#operations = operations
    this.#maxStates = maxStates
    this.#states = [{ held: initial, left: [] }]
    for (const [index, { kind, value }] of operations.entries()) {
      if (kind !== 'write' || value === null) continue
      if (this.#writeOf.has(value)) throw new Error(`value written twice: ${value}`)
      this.#writeOf.set(value, index)
    }
  }

  run(): Judgement {
    for (const { index, type } of this.#moments()) {
      if (type === 'request') this.#request(index)
      else if (!this.#answer(index)) return { violations: this.#violations, undecided: true }
    }
    return { violations: this.#violations, undecided: false }
  }

  /** In order of time; a request at the moment of an answer counts as before it, since nobody can tell. */
  #moments(): Moment[] {
    const moments = this.#operations.flatMap(({ startMs, endMs }, index): Moment[] => {
      const request: Moment = { atMs: startMs, index, type: 'request' }
      return endMs === Infinity ? [request] : [request, { atMs: endMs, index, type: 'answer' }]
    })
    return moments.sort((a, b) => a.atMs - b.atMs || Number(a.type === 'answer') - Number(b.type === 'answer'))
  }

  #request(index: number): void {
    this.#requested.add(index)
    this.#states = this.#states.map(({ held, left }) => this.#withReads(held, [...left, index]))
  }

  /** Keeps the states in which the operation has taken effect. False when there are too many to go on. */
  #answer(index: number): boolean {
    const seen = new Set<string>()
    const done: State[] = []
    const open: State[] = []
    const meet = (state: State): void => {
      const key = keyOf(state)
      if (seen.has(key)) return
      seen.add(key)
      if (state.left.includes(index)) open.push(state)
      else done.push(state)
    }
    for (const state of this.#states) meet(state)
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      for (const next of this.#nexts(state)) meet(next)
      if (seen.size > this.#maxStates || this.#looks + seen.size > MAX_LOOKS) return false
    }
    this.#looks += seen.size
    if (done.length > 0) this.#states = done
    else this.#leaveOut(index)
    return true
  }

  #leaveOut(index: number): void {
    const { given } = this.#operations[index] as Bounded
    const allowed = new Set(this.#states.map(({ held }) => held))
    this.#violations.push({ operation: given, allowed: allowed.has(ANY) ? 'any' : ([...allowed] as Value[]) })
    this.#states = this.#states.map(({ held, left }) => ({ held, left: left.filter((one) => one !== index) }))
  }

  /** Every state that one operation under way leads to. */
  *#nexts({ held, left }: State): Generator<State> {
    let hadDelete = false
    for (const index of left) {
      const { kind, value, endMs } = this.#operations[index] as Bounded
      // Deletes of unknown outcome are all alike: the first of them stands for every one.
      const isLooseDelete = kind === 'write' && value === null && endMs === Infinity
      if (isLooseDelete && (hadDelete || held === null)) continue
      hadDelete ||= isLooseDelete
      const others = left.filter((one) => one !== index)
      if (kind === 'write') yield this.#withReads(value, others)
      else if (kind === 'loss') yield this.#withReads(ANY, others)
      else if (held === ANY && this.#canShow(value, left)) yield this.#withReads(value, others)
    }
  }

  /** Whether a key that lost its newest write may show this one: it has been written before. */
  #canShow(value: Value, left: readonly number[]): boolean {
    if (value === null) return true
    const write = this.#writeOf.get(value)
    return write !== undefined && this.#requested.has(write) && !left.includes(write)
  }

  /** A read of what the key holds takes effect at once: it changes nothing, and no later moment suits it better. */
  #withReads(held: State['held'], left: readonly number[]): State {
    if (held === ANY) return { held, left }
    const isRead = (index: number): boolean => {
      const { kind, value } = this.#operations[index] as Bounded
      return kind === 'read' && value === held
    }
    return { held, left: left.some(isRead) ? left.filter((index) => !isRead(index)) : left }
  }
}

function keyOf({ held, left }: State): string {
  return `${left.join()} ${held === ANY ? '*' : held === null ? '-' : `=${held}`}`
}
