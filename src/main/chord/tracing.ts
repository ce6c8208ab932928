/**
 * Why a node does what it does. An activity is one thing that it is about: a request that it serves, a round of its own.
 * The activity of the moment is known within one turn of work; whoever awaits keeps it and goes on `within` it. (Following
 * promises by hooks would know it everywhere, and was measured to cost a put more than a tenth.)
 */
import type { EventStamps, NodeEvent } from '../../shared/events'
import { NO_RPC, TRACE_KINDS, type TraceKind, traceKindOf } from '../../shared/recording/trace'
import type { ChordError } from './errors'

/** One thing that a node is about. */
export interface Activity {
  readonly trace: number
  readonly kind: TraceKind
  /** The call that is served, or the call or trace that set this off; NO_RPC for a timer or a person. */
  readonly parent: number
  /** Calls between the start of the trace and those of this activity. */
  readonly hop: number
  /** The last call of this activity that was answered, or NO_RPC. */
  last: number
}

/** One call on its way: what travels with the request, and what came back with the answer. */
export interface CallTrace {
  readonly trace: number
  readonly kind: number
  readonly rpc: number
  readonly parent: number
  readonly hop: number
  /** Lamport stamps of the caller: of the request, and of the answer, 0 until it came. */
  readonly lamportSent: number
  readonly lamportReceived: number
  /** What the callee says of its work; NaN for times until it has. */
  readonly served: Served
  /** The callee answered, and said this of its work. */
  answered(served: Served): void
}

/** What a callee says of its work. Times in ms; `arrivedMs` on its own monotonic clock. */
export interface Served {
  readonly arrivedMs: number
  readonly queueMs: number
  readonly handlerMs: number
  readonly lamport: number
}

/** What a request brings with it; strangers bring nothing. */
export interface Incoming {
  readonly trace: number
  readonly kind: number
  readonly rpc: number
  readonly hop: number
  readonly lamportSent: number
}

/** Gives every number once. */
export type Numbers = () => number

/** Numbers from 1 on, for a node that shares them with nobody. */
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

  /** What the node is about in this turn, or null when nobody said so. */
  get current(): Activity | null {
    return this.#current
  }

  /** The activity of a new trace, set off by what the node is about now; `trace` is its number where somebody gave it one. */
  begin(kind: TraceKind, by = this.#current, trace = this.#next()): Activity {
    const parent = by === null ? NO_RPC : by.last || by.parent || by.trace
    return { trace, kind, parent, hop: 0, last: NO_RPC }
  }

  /** Does `work` as a part of `activity`, as far as it goes without waiting. */
  within<T>(activity: Activity | null, work: () => T): T {
    const before = this.#current
    this.#current = activity
    try {
      return work()
    } finally {
      this.#current = before
    }
  }

  /** Does `work` as the beginning of a new trace. */
  start<T>(kind: TraceKind, work: () => T): T {
    return this.within(this.begin(kind), work)
  }

  /** Does `work` for a request; one that brings no trace begins one of this kind. */
  serve<T>(call: Incoming | undefined, kind: TraceKind, work: () => T): T {
    if (call === undefined) return this.within(this.begin(kind, null), work)
    this.receive(call.lamportSent)
    const { trace, rpc, hop } = call
    return this.within({ trace, kind: traceKindOf(call.kind), parent: rpc, hop: hop + 1, last: NO_RPC }, work)
  }

  /** A call that `activity` makes now. */
  call(activity: Activity | null): CallTrace {
    return new Call(this, this.#next(), activity)
  }

  /** The Lamport clock, one further. */
  tick(): number {
    return ++this.#lamport
  }

  /** A message with this Lamport stamp came. Returns the stamp of its arrival. */
  receive(stamp: number): number {
    this.#lamport = Math.max(this.#lamport, stamp) + 1
    return this.#lamport
  }

  /** Stamps an event of this moment. */
  stamp<E extends object>(event: E & EventStamps): E & EventStamps {
    const by = this.#current
    if (by !== null) event.by = { trace: by.trace, kind: by.kind, rpc: causeOf(by) }
    event.lamport = this.tick()
    return event
  }
}

/** The call that is served; in an activity of the node's own the one that was answered last, or what set it off. */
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

/** What is told of a call that has ended; `error` is why it failed. */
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
