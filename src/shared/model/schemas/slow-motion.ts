/** Commands and schemas of slow motion. "Slow time" is the time on the nodes' clock since slow motion began. */
import { z } from 'zod'
import { MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../ring/limits'
import { requestProgress } from './request-path'
import { heldView } from './faults'
import { count, id, ms } from './fields'
import { narration } from './narration'

export const slowMotionCommands = {
  /**
   * Begins or changes slow motion: each message takes `messageMs`, and the nodes' whole clock slows down to match.
   * `paused` freezes messages and deadlines too. With `automatic`, the lab returns to real time once the ring has
   * settled, or as soon as a program needs it. With `paced`, the clock follows the narration of a join, a failure or a
   * partition: it stops at each key moment, and runs fast while no message of the narration is in flight. Omitted
   * fields keep their values. `clock.set` ends slow motion.
   */
  'clock.slow': z.object({
    messageMs: z.number().min(MIN_MESSAGE_MS).max(MAX_MESSAGE_MS).optional(),
    paused: z.boolean().optional(),
    automatic: z.boolean().optional(),
    paced: z.boolean().optional()
  }),
  /** In slow motion, runs until a pointer, a range, a key or a Raft role changes, and pauses there. */
  'clock.next': z.object({}),
  /** Drops a message in flight, or delivers it now. */
  'clock.decide': z.object({ flight: z.string().max(32), decision: z.enum(['deliver', 'drop']) })
} as const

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
