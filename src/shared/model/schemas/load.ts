/** Response schemas for the explanation of a load that is not linearizable. Times count from the start of the load. */
import { z } from 'zod'
import { count, ms } from './fields'

/** A crash, a fault or the like. One that was active when the load started has time 0. */
const loadIncident = z.strictObject({ atMs: ms, text: z.string() })
export type LoadIncident = z.output<typeof loadIncident>

/** A read that no order explains, and the operations that contradict it. */
export const loadViolation = z.strictObject({
  key: z.string(),
  /** The contradiction in one sentence. */
  text: z.string(),
  operations: z.array(
    z.strictObject({
      client: count,
      op: z.enum(['get', 'put', 'delete']),
      /** The number that the value starts with; null for an absent key. */
      value: z.string().nullable(),
      startMs: ms,
      /** Null if the outcome is unknown. */
      endMs: ms.nullable(),
      isWrong: z.boolean()
    })
  ),
  /** The last incidents before the read ended. */
  incidents: z.array(loadIncident)
})
export type LoadViolation = z.output<typeof loadViolation>
