/**
 * Causality of calls. A *trace* is everything that one trigger caused: a user request, a maintenance round, a hand-off.
 * Its calls form a tree, in which each names the call during which it was made.
 */

/** The triggers of a trace, in the order of their wire numbers; `other` means unspecified. */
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

/** The kind for a wire number. Later versions may send unknown numbers. */
export function traceKindOf(number: number): TraceKind {
  return TRACE_KINDS[number] ?? 'other'
}

/**
 * The cause of an event. `rpc` is the call whose request or reply caused it, or 0 for the timer or user that began the
 * trace. Traces and calls are numbered from one sequence per process.
 */
export interface Cause {
  trace: number
  kind: TraceKind
  rpc: number
}

/** The number for "no call": a missing parent, or a call that was not recorded. */
export const NO_RPC = 0

/** The trace id for OpenTelemetry and Jaeger: 32 hex digits. */
export function traceIdOf(trace: number): string {
  return trace.toString(16).padStart(32, '0')
}

/** The id of a call's client span, or of a trace's root span: 16 hex digits. */
export function spanIdOf(number: number): string {
  return number.toString(16).padStart(16, '0')
}

/** The id of a call's server span. Numbers have 53 bits, so the top digit is free. */
export function servedSpanIdOf(rpc: number): string {
  return `8${spanIdOf(rpc).slice(1)}`
}
