/** Slow motion: the nodes' whole clock runs slowly, and every message takes the same time on that clock. */
import type { FlightChange, FlightView, SlowView } from './schemas/slow-motion'
import type { Id } from '../ring/ids'
import { type ClockView, type LabState, LIVE_STATES } from './types'

/** How long a message takes on the nodes' clock. */
export const FLIGHT_MS = 50

/** The real time that a message takes: the bounds, and the default. */
export { MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../ring/limits'
export const DEFAULT_MESSAGE_MS = 800

/** A larger ring has too many messages in flight to follow. */
export const MAX_SLOW_NODES = 64

/** The RPC timeout in slow motion: a call keeps its slack after the round trip, and has the time for a nested call. */
export const slowRpcTimeoutMs = (rpcTimeoutMs: number): number => Math.max(rpcTimeoutMs, 4 * FLIGHT_MS) + 2 * FLIGHT_MS

/** The clock on which a replay repeats slow motion. */
export const SLOW_MESSAGES: ClockView = { rate: 1, paused: false, slowMessages: true }

/** The slow time at a lab time. */
export function slowTimeAt({ atMs, slowMs, speed }: SlowView, labMs: number): number {
  return slowMs + Math.max(0, labMs - atMs) * speed
}

/** The clock as snapshots, forks and scenarios see it: they run in real time, however the ring was watched. */
export const withoutSlowMotion = ({ rate, paused, slow }: ClockView): ClockView =>
  slow === undefined ? { rate, paused } : { rate: 1, paused: false }

/** Why this ring cannot run in slow motion, as an error message; null if it can. */
export function slowMotionObstacle(all: LabState['nodes']): string | null {
  const nodes = all.filter(({ state }) => state === 'starting' || state === 'hung' || LIVE_STATES.includes(state))
  if (nodes.some((node) => node.process !== undefined || node.outside === true))
    return 'the lab cannot slow nodes in other processes'
  if (nodes.some((node) => node.strangers !== undefined)) return 'the lab cannot slow foreign nodes'
  return nodes.length > MAX_SLOW_NODES
    ? `too many nodes for slow motion: ${nodes.length} (limit ${MAX_SLOW_NODES})`
    : null
}

/** Applies a change to the list of messages in flight, oldest first. */
export function foldFlights(flights: readonly FlightView[], { added, gone }: FlightChange): FlightView[] {
  const ended = new Set(gone)
  return [...flights, ...added].filter(({ flight }) => !ended.has(flight))
}

/** The node that made the call, and the one that it called. */
export const endsOf = ({ from, to, isAnswer }: FlightView): [caller: Id, callee: Id] =>
  isAnswer ? [to, from] : [from, to]

/** Describes a call that a narration waits for. Omitted fields match any call. */
export interface Cue {
  readonly from: Id
  readonly to?: Id
  readonly method?: string
  readonly isLost?: true
}

/** Where a host stops a fast clock: at the cued calls, and when one of `nodes` changes. */
export interface Brakes {
  readonly nodes: readonly Id[]
  readonly cues: readonly Cue[]
}

export function isCued(cue: Cue, flight: FlightView): boolean {
  const { from, to = flight.to, method = flight.method, isLost = flight.isLost } = cue
  const fits = from === flight.from && to === flight.to && method === flight.method && isLost === flight.isLost
  return fits && !flight.isAnswer && (flight.trace?.kind !== 'fingers' || isLost === true)
}

/** What a message is for. `routine` is a stabilization that a timer began. */
export type Purpose = 'pointers' | 'keys' | 'agreement' | 'fingers' | 'routine' | 'raft'

const KEYS = new Set(['push', 'fetch', 'replicate', 'write', 'read', 'bringHome'])
const AGREEMENT = new Set([
  'prepare',
  'accept',
  'install',
  'confirm',
  'branches',
  'viewsOf',
  'replacedWrites',
  'retire'
])

export function purposeOf({ method, trace, isPeriodic }: FlightView): Purpose {
  if (method.startsWith('raft')) return 'raft'
  if (trace?.kind === 'fingers' || method === 'resolve' || method === 'fingers') return 'fingers'
  if (KEYS.has(method)) return 'keys'
  if (AGREEMENT.has(method) || (method === 'ping' && trace?.kind !== 'probe')) return 'agreement'
  return isPeriodic ? 'routine' : 'pointers'
}

/** Whether a message is background. A routine round is not if it is about to find a change. */
export function isBackground(message: FlightView, outdated: ReadonlySet<Id>): boolean {
  const purpose = purposeOf(message)
  return purpose === 'fingers' || (purpose === 'routine' && !outdated.has(endsOf(message)[0]))
}
