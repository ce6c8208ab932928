/** Cuts the part of a recording that belongs to one subject: from its first event until the ring is at rest again. */
import type { Batch } from '../model/schemas/stream'
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import { foldBatch } from '../model/lab-state'
import type { LabState } from '../model/types'
import type { KeyListing } from '../narration/placement'
import { isSettled } from '../model/settled'
import { replayed, type Ring } from './replay'
import { isNodeSubject, isReset, kindOf, MAX_SPAN_MS } from './subjects'
import type { Call, NodeSubject, Subject } from './types'

/** A state from before a subject, and the batches that follow it. `isFinal`: the recording will not grow. */
export interface Excerpt {
  readonly state: LabState
  readonly batches: readonly Batch[]
  readonly isFinal: boolean
  /** The subject's keys; null if it has none, or if the recording lacks them. */
  readonly keys: KeyListing | null
  /** The range of a followed key, if the subject holds a replica of it but does not own it. */
  readonly replicated?: KeyListing | null
}

export interface Span {
  /** The first state of the excerpt, and the events from there to the subject. */
  readonly origin: LabState
  readonly earlier: readonly Recorded[]
  /** The nodes just before the subject. */
  readonly ring: Ring
  /** The last whole state before the subject, then the state after each batch. */
  readonly states: readonly [LabState, ...LabState[]]
  readonly events: readonly Recorded[]
  readonly calls: readonly Call[]
  /** Calls that were made but are not in the recording. */
  readonly missingCalls: number
  /** Whether the recording has omitted traffic events. */
  readonly hasGaps: boolean
  readonly isComplete: boolean
  /** The time from the subject's start to a lab time, on the nodes' clock, which does not count pauses. */
  elapsedMs(atMs: number): number
}

/** A span ends when nothing has changed for this long after the ring came to rest. */
const QUIET_MS = 700
/** After this long without a change, a ring that is not at rest is taken to be stuck. */
const STUCK_MS = 12_000

const CHANGES: ReadonlySet<Recorded['type']> = new Set([
  'node-state',
  'successors-changed',
  'predecessor-changed',
  'view-changed',
  'served-changed',
  'transfer'
])

/** The membership changes that a subject consists of. */
export const partsOf = (subject: Subject): readonly NodeSubject[] =>
  subject.kind === 'many' ? subject.parts : isNodeSubject(subject) ? [subject] : []

/** Cuts the subject's span from an excerpt. */
export function spanOf(subject: Subject, excerpt: Pick<Excerpt, 'state' | 'batches' | 'isFinal'>): Span {
  const isEarlier = ({ seq, atMs }: Recorded): boolean => seq < subject.seq && atMs <= subject.atMs
  let state = excerpt.state
  const earlier = excerpt.batches.flatMap(({ events }) => events).filter(isEarlier)
  const ring = replayed(new Map(state.nodes.map((node) => [node.id, node])), earlier)
  const states: [LabState, ...LabState[]] = [state]
  const events: Recorded[] = []
  const progress = new Progress(subject)
  let missingCalls = 0
  for (const batch of excerpt.batches) {
    state = foldBatch(state, batch)
    if (batch.lastSeq < subject.seq && batch.atMs <= subject.atMs) {
      states[0] = state
      continue
    }
    for (const event of batch.events) if (!isEarlier(event) && progress.accepts(event)) events.push(event)
    if (progress.isOver) break
    missingCalls += Math.max(0, batch.rpcs - batch.events.filter(({ type }) => type === 'rpc').length)
    states.push(state)
    progress.update(state)
  }
  const calls = events.filter((event) => event.type === 'rpc').sort((a, b) => a.startedMs - b.startedMs)
  const elapsedMs = (toMs: number): number =>
    states.reduce((sum, { atMs, clock }, i) => {
      const fromMs = i === 0 ? subject.atMs : Math.max(atMs, subject.atMs)
      return sum + Math.max(0, Math.min(toMs, states[i + 1]?.atMs ?? toMs) - fromMs) * (clock.slow?.speed ?? 1)
    }, 0)
  const hasGaps = excerpt.batches.some(({ droppedPulses, atMs }) => droppedPulses > 0 && atMs <= state.atMs)
  const isComplete = progress.isOver || excerpt.isFinal
  return { origin: excerpt.state, earlier, ring, states, events, calls, missingCalls, hasGaps, isComplete, elapsedMs }
}

/** Follows a subject through events and states, and decides where it ends. */
class Progress {
  readonly #subject: Subject
  readonly #parts: readonly NodeSubject[]
  readonly #lastSeq: number
  #changedMs: number
  /** A request's reply can be published before the nodes' earlier events, which include its own calls. */
  #repliedMs = 0
  /** The last state, and how far slow motion had put the nodes' clock behind by then. The limits are on that clock. */
  #last: LabState | null = null
  #lagMs = 0
  #isRepaired = false
  #ignored: ReadonlySet<Id> = new Set()
  isOver = false

  constructor(subject: Subject) {
    this.#subject = subject
    this.#parts = partsOf(subject)
    this.#lastSeq = 'event' in subject ? subject.event.seq : Math.max(subject.seq, ...this.#parts.map(({ seq }) => seq))
    this.#changedMs = subject.atMs
  }

  /** Whether the event still belongs to the span. */
  accepts(event: Recorded): boolean {
    if (event.seq === this.#lastSeq && event.type === 'lookup') this.#repliedMs = event.atMs
    this.isOver ||= event.seq > this.#lastSeq && event.atMs >= this.#repliedMs && this.#ends(event)
    const actor = 'node' in event ? event.node : event.type === 'transfer' ? event.from : ''
    const isFailure = event.type === 'transfer' && event.phase !== 'committed'
    const isChange = CHANGES.has(event.type) && !isFailure && !this.#ignored.has(actor)
    if (event.seq <= this.#lastSeq || (isChange && !this.#isRequest)) this.#changedMs = this.#nodeMs(event.atMs)
    return !this.isOver
  }

  get #isRequest(): boolean {
    return this.#subject.kind === 'request' || 'event' in this.#subject
  }

  #ends(event: Recorded): boolean {
    if (isReset(event)) return true
    const { kind } = this.#subject
    if (event.type === 'health-changed' && (kind === 'partition' || kind === 'heal'))
      return (event.sides === undefined) === (kind === 'partition')
    if (event.type === 'fault') return this.#isRepaired && event.phase === 'began'
    if (event.type !== 'node-state') return false
    const isOwn = this.#parts.some(({ node }) => node === event.node)
    const isBack = event.after === 'starting' || event.before === 'hung'
    return isOwn ? isBack : this.#isRepaired && (event.after === 'starting' || kindOf(event) !== null)
  }

  #nodeMs(atMs: number): number {
    const slow = this.#last?.clock.slow
    const sinceMs = Math.max(this.#last?.atMs ?? 0, this.#subject.atMs)
    return atMs - this.#lagMs - (slow === undefined ? 0 : Math.max(0, atMs - sinceMs) * (1 - slow.speed))
  }

  update(state: LabState): void {
    const nowMs = this.#nodeMs(state.atMs)
    this.#lagMs = state.atMs - nowMs
    this.#last = state
    if (state.seq < this.#lastSeq) return
    // A hung or isolated node keeps changing its pointers, with no effect on the others.
    const isolated = (state.health.sides ?? []).flatMap(({ nodes }) => (nodes.length === 1 ? nodes : []))
    this.#ignored = new Set([...state.nodes.filter((node) => node.state === 'hung').map(({ id }) => id), ...isolated])
    this.#isRepaired = this.#isRequest || isSettled(state, 'pointers')
    const quietMs = nowMs - this.#changedMs
    const isAtRest =
      this.#isRequest || (this.#isRepaired && isSettled(state, state.health.sides === undefined ? 'all' : 'owners'))
    const isStuck = quietMs > STUCK_MS && !state.clock.paused && state.held.length === 0
    const isLong = nowMs - this.#subject.atMs > MAX_SPAN_MS
    this.isOver = (isAtRest && quietMs > QUIET_MS) || isStuck || isLong || state.health.live === 0
  }
}
