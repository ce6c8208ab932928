/** Response schemas for recordings: their extent, past states, traces and comparisons. */
import { z } from 'zod'
import { TRACE_KINDS } from '../trace'
import { events } from './stream'
import { count, id, ms } from './fields'
import { labState, lagView } from './lab'

/** What is retained. `whole`: everything; `quiet`: all but individual calls; `coarse`: one state and the events. */
const detail = z.enum(['whole', 'quiet', 'coarse'])
const recordingSpan = z.strictObject({ fromMs: ms, toMs: ms, detail })
export type RecordingSpan = z.output<typeof recordingSpan>

export const recordingInfo = z.strictObject({
  /** The oldest and newest moments that can be shown. */
  fromMs: ms,
  toMs: ms,
  /** The sequence numbers of the last event before the oldest moment, and of the newest event. */
  fromSeq: count,
  toSeq: count,
  /** Memory used by the recording. */
  bytes: count,
  /** RPCs recorded since the lab started. */
  rpcs: count,
  stretches: z.array(recordingSpan)
})
export type RecordingInfo = z.output<typeof recordingInfo>

/** A recording opened from a snapshot or from disk. */
export const openedRecording = recordingInfo.extend({
  /** Its name in requests. Only the last few recordings stay open. */
  of: z.string(),
  /** Whether it includes the history of keys. */
  hasKeys: z.boolean(),
  /** One sentence for each part that could not be opened. */
  flaws: z.array(z.string())
})
export type OpenedRecording = z.output<typeof openedRecording>

/** Activity in the second that begins at `atMs`. `dropped`: traffic events that were counted but not sent. */
const secondSample = z.strictObject({ atMs: ms, rpcs: count, requests: count, bytes: count, dropped: count })
export type SecondSample = z.output<typeof secondSample>

/** Replicas that puts and deletes wrote in the half second that begins at `atMs`. */
const writeSample = z.strictObject({ atMs: ms, written: count })
export type WriteSample = z.output<typeof writeSample>

/** A run second by second, oldest first and without idle seconds, and its latest events other than traffic. */
export const timeline = z.strictObject({
  seconds: z.array(secondSample),
  lags: z.array(lagView),
  writes: z.array(writeSample),
  events
})
export type Timeline = z.output<typeof timeline>

/** A past state. If `detail` is `coarse`, it is the nearest retained state to the requested one. */
export const moment = z.strictObject({ state: labState, detail })
export type Moment = z.output<typeof moment>

/** A change to one replica of a key: a node `took` it, `replaced` it with another version, or `dropped` it. */
export const keyChange = z.strictObject({
  atMs: ms,
  node: id,
  did: z.enum(['took', 'replaced', 'dropped']),
  /** The version that it stored or dropped: `wallMs.counter.writer`. */
  version: z.string(),
  /** That version is a tombstone. */
  deleted: z.boolean(),
  size: count
})
export type KeyChange = z.output<typeof keyChange>

const kind = z.enum(TRACE_KINDS)

/** Everything known about a call; `RpcTiming` explains the timing fields. The rest of `tookMs` was network time. */
const tracedRpc = z.strictObject({
  rpc: count,
  /**
   * The call during which this one was made. For the first calls of a trace (`hop` 0), the call or trace that triggered
   * it, or 0 for a timer or the user.
   */
  parent: count,
  trace: count,
  kind,
  from: id,
  to: id,
  method: z.string(),
  startedMs: ms,
  tookMs: ms,
  ok: z.boolean(),
  error: z.string().optional(),
  hop: count,
  lamportSent: count,
  lamportReceived: count,
  /** These three are null if they were not reported. */
  thereMs: ms.nullable(),
  queueMs: ms.nullable(),
  handlerMs: ms.nullable(),
  /** The event that reported the call, or 0 if none did. */
  seq: count
})
export type TracedRpc = z.output<typeof tracedRpc>

/** Durations of nearby traces of one kind, from the start of the first call to the end of the last. */
const callStatistics = z.strictObject({ kind, traces: count, p50Ms: ms, p90Ms: ms, p99Ms: ms })
export type CallStatistics = z.output<typeof callStatistics>

/** A trace, or everything that one event triggered. */
export const traceView = z.strictObject({
  kind,
  /** In order of their start. `parent` links them into a tree. */
  rpcs: z.array(tracedRpc),
  /** Events caused by these calls or by the trace itself, in sequence order. */
  events,
  /** The result was cut off at the requested limit. */
  more: z.boolean(),
  /** Nearby traces of the same kind, for comparison; null if there are none. */
  like: callStatistics.nullable()
})
export type TraceView = z.output<typeof traceView>

/** The latest activity of a node, or around a call, oldest first. */
export const history = z.strictObject({ events, rpcs: z.array(tracedRpc), more: z.boolean() })
export type History = z.output<typeof history>

/** A run saved on disk. Times are Unix ms. `isOpen`: the program crashed or is still running. */
const savedRunInfo = z.strictObject({ run: z.string(), startedAt: ms, endedAt: ms, bytes: count, isOpen: z.boolean() })
export type SavedRunInfo = z.output<typeof savedRunInfo>

/** Recordings of earlier runs, newest first. A lab without a folder saves none. */
export const savedRuns = z.strictObject({
  folder: z.string().nullable(),
  /** The limit for all runs together; the oldest are deleted first. */
  mostBytes: count,
  runs: z.array(savedRunInfo)
})
export type SavedRuns = z.output<typeof savedRuns>

const difference = z.strictObject({
  /** The node's id, or null for the ring as a whole. */
  node: z.string().nullable(),
  field: z.string(),
  /** The value in each recording when they first differed; null if that one has no such node. */
  a: z.string().nullable(),
  b: z.string().nullable(),
  /** When the values began to differ, and when they matched again (null if never). */
  sinceMs: ms,
  untilMs: ms.nullable()
})
export type Difference = z.output<typeof difference>

/** The differences between two recordings. Times count from the start of each. */
export const comparison = z.strictObject({
  /** When the rings first differ; null if they never do. */
  firstMs: ms.nullable(),
  /** The duration that both recordings cover. */
  comparedMs: ms,
  /** There are more differences than are listed. */
  more: z.boolean(),
  differences: z.array(difference)
})
export type Comparison = z.output<typeof comparison>
