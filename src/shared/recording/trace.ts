/**
 * Why a node did something. A *trace* is everything that one thing set off: a request of a person, a round of maintenance,
 * a hand-off. Its calls form a tree: each names the call during which it was made.
 */

/** What begins a trace, in the order of their numbers on the wire; `other` is what nobody named. */
export const TRACE_KINDS = [
  'other',
  'request',
  'maintenance',
  'fingers',
  'join',
  'leave',
  'hand-off',
  'takeover',
  'probe',
  'strays',
  'lease',
  'view-change'
] as const

export type TraceKind = (typeof TRACE_KINDS)[number]

/** The kind of a number of the wire; a later version may have others. */
export function traceKindOf(number: number): TraceKind {
  return TRACE_KINDS[number] ?? 'other'
}

/**
 * What made an event. `rpc` is the call whose request or answer it was, 0 for the timer or the person that began the
 * trace. Numbers of traces and of calls are one sequence; other processes have others.
 */
export interface Cause {
  trace: number
  kind: TraceKind
  rpc: number
}

/** A number that nothing has: of a call without a parent, of a call that was not recorded. */
export const NO_RPC = 0

/** A trace as OpenTelemetry and Jaeger name it: 32 hex digits. */
export function traceIdOf(trace: number): string {
  return trace.toString(16).padStart(32, '0')
}

/** The span of a call at its caller, or of a trace at its beginning: 16 hex digits. */
export function spanIdOf(number: number): string {
  return number.toString(16).padStart(16, '0')
}

/** The span of a call at its callee. Numbers have 53 bits: the highest digit of a span is free. */
export function servedSpanIdOf(rpc: number): string {
  return `8${spanIdOf(rpc).slice(1)}`
}
