/** What the commands on load and on several nodes answer, as schemas for the OpenAPI document. */
import { z } from 'zod'
import type { BulkResponses } from '../../../shared/api/bulk'
import type { LoadResponses, WorkloadView } from '../../../shared/api/load'
import { count, id, ms } from './schemas'

export const workloadView: z.ZodType<WorkloadView> = z.strictObject({
  state: z.enum(['running', 'judging', 'done', 'stopped']),
  startedAtMs: ms,
  tookMs: ms,
  answered: count,
  failed: count,
  perSecond: z.number(),
  p50Ms: ms.nullable(),
  p95Ms: ms.nullable(),
  p99Ms: ms.nullable(),
  errors: z.record(z.string(), count),
  staleReads: count,
  verdict: z
    .strictObject({
      keys: count,
      operations: count,
      wrongReads: count,
      undecidedKeys: count,
      sample: z.array(z.string())
    })
    .nullable()
})

const workload = z.strictObject({ workload: workloadView })

/** The answer of each. */
export const loadAnswers = {
  'load.start': workload,
  'load.stop': workload,
  'node.bulk': z.strictObject({
    done: z.array(id),
    failed: z.array(z.strictObject({ node: id, reason: z.string() })),
    keysLost: count,
    keysHandedOver: count,
    faults: z.array(z.string())
  }),
  'node.stake': z.strictObject({ keys: count, last: z.boolean(), sentence: z.string() })
} as const satisfies { [C in keyof (BulkResponses & LoadResponses)]: z.ZodType<(BulkResponses & LoadResponses)[C]> }
