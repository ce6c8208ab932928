/**
 * The search of Wing and Gong in Lowe's just-in-time form ("Testing for linearizability", 2017), for histories with
 * deletes or losses. It processes requests and responses in time order, tracks every state that the key may be in, and
 * orders operations only when a response requires it.
 *
 * The history is searched in pieces that end when no operation is pending, so a piece that exceeds the limit does not
 * hide a violation in a later one.
 */
import {
  isDelete,
  type Judgement,
  type Operation,
  type Steps,
  type Value,
  type Violation,
  writesByValue
} from './linearizability-history'

/** The budget of visited states: a base, and an allowance that each response adds. */
const BASE_VISITS = 500_000
const VISITS_PER_RESPONSE = 200
const VISITS_PER_STEP = 2000

/** The value after a loss: absent, or that of any write that had started. */
const ANY = Symbol('any')

interface State {
  readonly held: Value | typeof ANY
  /** Pending operations that have not taken effect in this state, in request order. */
  readonly left: readonly number[]
  /** How many deletes with an unknown outcome have taken effect. They are interchangeable, and fewer is better. */
  readonly spent: number
}

interface Moment {
  readonly atMs: number
  readonly index: number
  /** `open-delete` is the request of a delete that has no response. */
  readonly type: 'request' | 'open-delete' | 'response'
}

/** Searches the history of one key, with at most `maxStates` states at once. */
export function search(history: readonly Operation[], initial: Value, maxStates: number): Steps<Judgement> {
  return new Search(history, initial, maxStates).run()
}

/** In time order. On a tie the request comes before the response, since their real order is unknown. */
function momentsOf(history: readonly Operation[]): Moment[] {
  const firstReadMs = new Map<Value, number>()
  for (const { kind, value, endMs } of history)
    if (kind === 'read') firstReadMs.set(value, Math.min(endMs, firstReadMs.get(value) ?? Infinity))
  const moments: Moment[] = []
  for (const [index, operation] of history.entries()) {
    const { kind, value, startMs } = operation
    let { endMs } = operation
    if (endMs === Infinity && isDelete(operation)) moments.push({ atMs: startMs, index, type: 'open-delete' })
    // A write with an unknown outcome took effect before its value was first returned. If it never was, it is dropped.
    else if (endMs === Infinity && kind === 'write') endMs = Math.max(startMs, firstReadMs.get(value) ?? Infinity)
    if (endMs !== Infinity || kind === 'loss')
      moments.push({ atMs: startMs, index, type: 'request' }, { atMs: endMs, index, type: 'response' })
  }
  return moments.sort((a, b) => a.atMs - b.atMs || Number(a.type === 'response') - Number(b.type === 'response'))
}

function* piecesOf(moments: readonly Moment[]): Generator<readonly Moment[]> {
  let [pending, first] = [0, 0]
  for (const [i, { type }] of moments.entries()) {
    if (type === 'request') pending++
    if (type !== 'response' || --pending > 0) continue
    yield moments.slice(first, i + 1)
    first = i + 1
  }
}

class Search {
  readonly #history: readonly Operation[]
  readonly #maxStates: number
  readonly #writes: Map<Value, Operation>
  /** When the last read of each value starts: in the whole history, and in a piece that is searched with pruning. */
  readonly #lastReadMs = new Map<Value, number>()
  readonly #neededUntilMs = new Map<Value | typeof ANY, number>()
  readonly #violations: Violation[] = []
  #states: State[]
  #nowMs = -Infinity
  #openDeletes = 0
  #budget = BASE_VISITS
  #visits = 0

  constructor(history: readonly Operation[], initial: Value, maxStates: number) {
    this.#history = history
    this.#maxStates = maxStates
    this.#writes = writesByValue(history, initial)
    this.#states = [{ held: initial, left: [], spent: 0 }]
    for (const { kind, value, startMs } of history)
      if (kind === 'read') this.#lastReadMs.set(value, Math.max(startMs, this.#lastReadMs.get(value) ?? -Infinity))
  }

  *run(): Steps<Judgement> {
    let undecided = false
    for (const piece of piecesOf(momentsOf(this.#history))) {
      const [states, openDeletes] = [this.#states, this.#openDeletes]
      let outcome = yield* this.#pass(piece, true)
      if (outcome === 'violated') {
        // Pruning fails before the wrong read has started, so only a full search can name that read.
        this.#states = states
        this.#openDeletes = openDeletes
        outcome = yield* this.#pass(piece, false)
      }
      if (outcome === 'done') continue
      undecided = true
      this.#openDeletes = openDeletes + piece.filter(({ type }) => type === 'open-delete').length
      this.#states = [{ held: ANY, left: [], spent: 0 }]
    }
    return { violations: this.#violations, undecided }
  }

  /** With `prunes`, a value is not overwritten before its last read has started, and a violation ends the pass. */
  *#pass(piece: readonly Moment[], prunes: boolean): Steps<'done' | 'violated' | 'undecided'> {
    this.#neededUntilMs.clear()
    // After a loss, an overwritten value may be read again.
    if (prunes && !piece.some(({ index }) => this.#at(index).kind === 'loss'))
      for (const { index, type, atMs } of piece) {
        const { kind, value } = this.#at(index)
        if (type === 'request' && kind === 'read' && value !== null) this.#neededUntilMs.set(value, atMs)
      }
    for (const { atMs, index, type } of piece) {
      this.#nowMs = atMs
      if (type === 'open-delete') this.#openDeletes++
      else if (type === 'request')
        this.#states = this.#states.map(({ held, left, spent }) => this.#withReads(held, [...left, index], spent))
      else {
        const states = yield* this.#respond(index)
        if (states === null) return 'undecided'
        if (states.length > 0) this.#states = states
        else if (prunes) return 'violated'
        else this.#drop(index)
      }
    }
    return 'done'
  }

  /** The states in which the operation has taken effect; null if there are too many. */
  *#respond(index: number): Steps<State[] | null> {
    this.#budget += VISITS_PER_RESPONSE
    const seen = new Map<string, State>()
    const open: State[] = []
    const visit = (state: State): void => {
      const key = keyOf(state)
      if ((seen.get(key)?.spent ?? Infinity) <= state.spent) return
      seen.set(key, state)
      this.#budget--
      this.#visits++
      if (state.left.includes(index)) open.push(state)
    }
    for (const state of this.#states) visit(state)
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      for (const next of this.#successors(state, this.#at(index))) visit(next)
      if (seen.size > this.#maxStates || this.#budget < 0) return null
      if (this.#visits < VISITS_PER_STEP) continue
      this.#visits = 0
      yield
    }
    return [...seen.values()].filter(({ left }) => !left.includes(index))
  }

  #drop(index: number): void {
    const allowed = new Set(this.#states.map(({ held }) => held))
    this.#violations.push({ operation: this.#at(index), allowed: allowed.has(ANY) ? 'any' : ([...allowed] as Value[]) })
    this.#states = this.#states.map((state) => ({ ...state, left: state.left.filter((one) => one !== index) }))
  }

  /** The states that result from applying one pending operation, while `due` awaits its effect. */
  *#successors({ held, left, spent }: State, due: Operation): Generator<State> {
    if ((this.#neededUntilMs.get(held) ?? -Infinity) > this.#nowMs) return
    // A pending write whose reads have all started can take effect, with those reads, just before any other write.
    const complete = new Set<Value>()
    for (const index of left) {
      const { kind, value } = this.#at(index)
      if (kind === 'write' && value !== null && (this.#lastReadMs.get(value) ?? -Infinity) <= this.#nowMs)
        complete.add(value)
    }
    const rest = left.filter((index) => !complete.has(this.#at(index).value))
    const without = (index: number): number[] => rest.filter((one) => one !== index)
    if (complete.has(due.value)) yield { held: due.value, left: rest, spent }
    let firstDelete: number | undefined
    for (const index of rest) {
      const { kind, value, endMs } = this.#at(index)
      if (kind === 'loss') yield { held: ANY, left: without(index), spent }
      else if (kind === 'read') {
        if (held === ANY && this.#mayReappear(value, left)) yield this.#withReads(value, left, spent)
      } else if (value !== null) yield this.#withReads(value, without(index), spent)
      else if (firstDelete === undefined || endMs < this.#at(firstDelete).endMs) firstDelete = index
    }
    // Pending deletes differ only in their deadlines, so the most urgent one goes first.
    if (firstDelete !== undefined) yield this.#withReads(null, without(firstDelete), spent)
    else if (held !== null && spent < this.#openDeletes) yield this.#withReads(null, rest, spent + 1)
  }

  /** Whether a key that lost its newest write may return this value, which must have been written earlier. */
  #mayReappear(value: Value, left: readonly number[]): boolean {
    if (value === null) return true
    const write = this.#writes.get(value)
    return write !== undefined && write.startMs <= this.#nowMs && !left.some((index) => this.#at(index) === write)
  }

  /** Applies reads of the current value at once: they change nothing, so delaying them never helps. */
  #withReads(held: State['held'], left: readonly number[], spent: number): State {
    const isRead = (index: number): boolean => this.#at(index).kind === 'read' && this.#at(index).value === held
    return { held, left: left.some(isRead) ? left.filter((index) => !isRead(index)) : left, spent }
  }

  #at(index: number): Operation {
    return this.#history[index] as Operation
  }
}

function keyOf({ held, left }: State): string {
  return `${left.join()} ${held === ANY ? '*' : held === null ? '-' : `=${held}`}`
}
