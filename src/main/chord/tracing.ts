/**
 * Causal tracing. An *activity* is one unit of a node's work, such as a request that it serves or a maintenance round.
 * The current activity is known only until the next await, so async code saves it and resumes `within` it. (Async hooks
 * would propagate it automatically, but were measured to slow a put by more than 10%.)
 */
import type { EventStamps, NodeEvent } from '../../shared/model/events'
import { NO_RPC, TRACE_KINDS, type TraceKind, traceKindOf } from '../../shared/model/trace'
import type { ChordError } from './errors'

/** The tracing context of one unit of work. */
export interface Activity {
  readonly trace: number
  readonly kind: TraceKind
  /** The call being served, or the call or trace that triggered this activity; NO_RPC for a timer or the user. */
  readonly parent: number
  /** Call depth from the start of the trace. */
  readonly hop: number
  /** The last call of this activity that got a reply, or NO_RPC. */
  last: number
}

/** The trace data of one call: what is sent with the request, and what comes back with the reply. */
export interface CallTrace {
  readonly trace: number
  readonly kind: number
  readonly rpc: number
  readonly parent: number
  readonly hop: number
  /** The caller's Lamport timestamps for the request and for the reply (0 until it arrives). */
  readonly lamportSent: number
  readonly lamportReceived: number
  /** The callee's timings; NaN until it replies. */
  readonly served: Served
  /** Records the callee's reply. */
  answered(served: Served): void
}

/** The timings that a callee reports. `arrivedMs` is on its own monotonic clock. */
export interface Served {
  readonly arrivedMs: number
  readonly queueMs: number
  readonly handlerMs: number
  readonly lamport: number
}

/** The trace data of an incoming request. Foreign nodes send none. */
export interface Incoming {
  readonly trace: number
  readonly kind: number
  readonly rpc: number
  readonly hop: number
  readonly lamportSent: number
}

/** Generates unique ids. */
export type Numbers = () => number

/** Counts from 1, for a node that does not share its generator. */
export function countedNumbers(): Numbers {
  let last = 0
  return () => ++last
}

export class Tracing {
  readonly #next: Numbers
  #current: Activity | null = null
  #lamport = 0

  constructor(next: Numbers = countedNumbers()) {
    this.#next = next
  }

  /** The current activity, or null if none was set. */
  get current(): Activity | null {
    return this.#current
  }

  /** Creates the activity of a new trace, caused by the activity `by`. Pass `trace` if its id is already assigned. */
  begin(kind: TraceKind, by = this.#current, trace = this.#next()): Activity {
    const parent = by === null ? NO_RPC : by.last || by.parent || by.trace
    return { trace, kind, parent, hop: 0, last: NO_RPC }
  }

  /** Runs the synchronous part of `work` with `activity` as the current activity. */
  within<T>(activity: Activity | null, work: () => T): T {
    const before = this.#current
    this.#current = activity
    try {
      return work()
    } finally {
      this.#current = before
    }
  }

  /** Runs `work` in a new trace. */
  start<T>(kind: TraceKind, work: () => T): T {
    return this.within(this.begin(kind), work)
  }

  /** Runs `work` for an incoming request. A request without trace data starts a new trace of this kind. */
  serve<T>(call: Incoming | undefined, kind: TraceKind, work: () => T): T {
    if (call === undefined) return this.within(this.begin(kind, null), work)
    this.receive(call.lamportSent)
    const { trace, rpc, hop } = call
    return this.within({ trace, kind: traceKindOf(call.kind), parent: rpc, hop: hop + 1, last: NO_RPC }, work)
  }

  /** Creates the trace data for an outgoing call of `activity`. */
  call(activity: Activity | null): CallTrace {
    return new Call(this, this.#next(), activity)
  }

  /** Advances the Lamport clock. */
  tick(): number {
    return ++this.#lamport
  }

  /** Merges a received Lamport timestamp. Returns the timestamp of the arrival. */
  receive(stamp: number): number {
    this.#lamport = Math.max(this.#lamport, stamp) + 1
    return this.#lamport
  }

  /** Adds the current activity and a Lamport timestamp to an event. */
  stamp<E extends object>(event: E & EventStamps): E & EventStamps {
    const by = this.#current
    if (by !== null) event.by = { trace: by.trace, kind: by.kind, rpc: causeOf(by) }
    event.lamport = this.tick()
    return event
  }
}

/** The call being served or, in an activity that started here, its last answered call or else its trigger. */
function causeOf({ hop, last, parent }: Activity): number {
  return hop > 0 || last === NO_RPC ? parent : last
}

const NOT_SERVED: Served = { arrivedMs: Number.NaN, queueMs: Number.NaN, handlerMs: Number.NaN, lamport: 0 }

class Call implements CallTrace {
  readonly trace: number
  readonly kind: number
  readonly rpc: number
  readonly parent: number
  readonly hop: number
  readonly lamportSent: number
  lamportReceived = 0
  served = NOT_SERVED
  readonly #tracing: Tracing

  constructor(tracing: Tracing, rpc: number, activity: Activity | null) {
    this.#tracing = tracing
    this.rpc = rpc
    this.trace = activity === null ? rpc : activity.trace
    this.kind = activity === null ? 0 : KIND_NUMBERS[activity.kind]
    this.parent = activity === null ? NO_RPC : activity.parent
    this.hop = activity === null ? 0 : activity.hop
    this.lamportSent = tracing.tick()
  }

  answered(served: Served): void {
    this.served = served
    this.lamportReceived = this.#tracing.receive(served.lamport)
  }
}

const KIND_NUMBERS = Object.fromEntries(TRACE_KINDS.map((kind, i) => [kind, i])) as Record<TraceKind, number>

export type CallEvent = NodeEvent & { type: 'rpc' }

/** Builds the event for a completed call; `error` is null on success. */
export function callEvent(
  { from, to, method, startedMs, tookMs }: Pick<CallEvent, 'from' | 'to' | 'method' | 'startedMs' | 'tookMs'>,
  call: CallTrace,
  error: ChordError | null
): CallEvent {
  const { rpc, trace, parent } = call
  const kind = traceKindOf(call.kind)
  const ok = error === null
  const event: CallEvent = { type: 'rpc', from, to, method, startedMs, tookMs, ok, rpc, trace, parent, kind }
  if (error !== null) event.error = error.code
  return event
}
