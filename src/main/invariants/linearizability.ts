/**
 * Checks whether the history of one key is linearizable: whether the operations can be ordered so that each takes
 * effect between its request and its response, and each read returns the value of the preceding write.
 *
 * This is the search of Wing and Gong in Lowe's just-in-time form ("Testing for linearizability", 2017). It processes
 * requests and responses in time order, tracks every state that the key may be in, and orders operations only when a
 * response requires it. Equivalent states are merged.
 */

/** The value of a key; null means absent. */
export type Value = string | null

export interface Operation {
  /** `loss`: a node that may have held the only replica died, so its value is gone and an older write may reappear. */
  readonly kind: 'read' | 'write' | 'loss'
  /** The value read or written; a delete writes null. Written values must be unique, except null. */
  readonly value: Value
  readonly startMs: number
  /** When the response arrived. Infinity for a write with an unknown outcome: it may take effect late, or never. */
  readonly endMs: number
}

export interface Violation {
  /** The operation that cannot be linearized, as the caller passed it. */
  readonly operation: Operation
  /** What a read could have returned at that moment; `any` after a loss. */
  readonly allowed: readonly Value[] | 'any'
}

export interface Judgement {
  /** Empty if the history is linearizable. The search drops each violating operation and continues. */
  readonly violations: readonly Violation[]
  /** The search exceeded its limit, so the rest of the history is unchecked. */
  readonly undecided: boolean
}

/** Maximum number of states at once. A dozen concurrent operations need a few hundred. */
const MAX_STATES = 50_000
/** Maximum number of states visited in total: a few seconds of work. */
const MAX_VISITS = 2_000_000

/** The value after a loss: absent, or that of any write that had started. */
const ANY = Symbol('any')

interface State {
  readonly held: Value | typeof ANY
  /** Pending operations that have not taken effect in this state, in request order. */
  readonly left: readonly number[]
}

/** Checks the history of one key whose initial value is `initial`. */
export function judge(history: readonly Operation[], initial: Value = null, maxStates = MAX_STATES): Judgement {
  return new Search(bounded(history), initial, maxStates).run()
}

/**
 * Whether the history of one key is linearizable; throws if the search exceeds its limit.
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
 * Bounds the writes with an unknown outcome. One that was never read can be dropped, since any linearization with it is
 * also valid without it. One that was read took effect before the first response that returned it.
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
    // A read that ended before the write started returned a value from nowhere, and remains a violation.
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
  #visits = 0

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

  /** In time order. On a tie the request comes before the response, since their real order is unknown. */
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

  /** Keeps the states in which the operation has taken effect. Returns false if there are too many. */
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
      if (seen.size > this.#maxStates || this.#visits + seen.size > MAX_VISITS) return false
    }
    this.#visits += seen.size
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

  /** Every state that results from applying one pending operation. */
  *#nexts({ held, left }: State): Generator<State> {
    let hadDelete = false
    for (const index of left) {
      const { kind, value, endMs } = this.#operations[index] as Bounded
      // Deletes with an unknown outcome are interchangeable, so trying the first is enough.
      const isLooseDelete = kind === 'write' && value === null && endMs === Infinity
      if (isLooseDelete && (hadDelete || held === null)) continue
      hadDelete ||= isLooseDelete
      const others = left.filter((one) => one !== index)
      if (kind === 'write') yield this.#withReads(value, others)
      else if (kind === 'loss') yield this.#withReads(ANY, others)
      else if (held === ANY && this.#canShow(value, left)) yield this.#withReads(value, others)
    }
  }

  /** Whether a key that lost its newest write may return this value, which must have been written earlier. */
  #canShow(value: Value, left: readonly number[]): boolean {
    if (value === null) return true
    const write = this.#writeOf.get(value)
    return write !== undefined && this.#requested.has(write) && !left.includes(write)
  }

  /** Applies reads of the current value at once: they change nothing, so delaying them never helps. */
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
