/** Schemas of slow motion. "Slow time" is the time on the nodes' clock since slow motion began. */
import { z } from 'zod'
import { requestProgress } from './request-path'
import { heldView } from './faults'
import { count, id, ms } from './fields'
import { narration } from './narration'

/** The clock in slow motion. Slow time is `slowMs` at lab time `atMs`, and advances by `speed` per ms from there. */
export const slowView = z.strictObject({
  /** The real time that a message takes. */
  messageMs: ms,
  automatic: z.boolean(),
  /** The lab time at which slow motion began. */
  sinceMs: ms,
  atMs: ms,
  slowMs: ms,
  /** 0 while paused and at a key moment. Above `FLIGHT_MS / messageMs` while there is nothing to watch. */
  speed: z.number(),
  narration: narration.optional()
})
export type SlowView = z.output<typeof slowView>

/** A message in flight. It arrives `FLIGHT_MS` of slow time after `sentMs`. */
export const flightView = heldView
  .pick({ from: true, to: true, method: true, isAnswer: true, trace: true, fields: true })
  .extend({
    flight: z.string(),
    sentMs: ms,
    /** Whether a timer began its activity, and no message or change caused it. */
    isPeriodic: z.boolean(),
    /** The number of live keys that it carries. */
    keys: count,
    /** Set if a fault will lose it, or its receiver hangs. */
    isLost: z.literal(true).optional(),
    /** Set if it is a step of a user's request: how far that request has got with it. */
    progress: requestProgress.optional()
  })
export type FlightView = z.output<typeof flightView>

/** The messages that left and that arrived or were dropped during a batch. */
export const flightChange = z.strictObject({ added: z.array(flightView), gone: z.array(z.string()) })
export type FlightChange = z.output<typeof flightChange>

/** For each node that waits for its next stabilization, the slow time at which it is due. */
export const stabilizeTimes = z.record(id, ms)
export type StabilizeTimes = z.output<typeof stabilizeTimes>
