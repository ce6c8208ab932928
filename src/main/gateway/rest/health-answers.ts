/** The condition of a ring as schemas for the OpenAPI document. */
import { z } from 'zod'
import type { BehindView, HealthView, PredicateView } from '../../../shared/model'
import { SERVICES } from '../../../shared/services'
import { foreignNodeView } from './node-answers'
import { count, id, ids, ms } from './schemas'

const predicateView: z.ZodType<PredicateView> = z.strictObject({
  name: z.enum(['I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7', 'L0', 'M1']),
  title: z.string(),
  level: z.enum(['holds', 'healing', 'broken']),
  sinceMs: ms,
  seq: count.nullable(),
  nodes: ids
})

const behindView: z.ZodType<BehindView> = z.strictObject({
  node: id,
  stale: ids,
  missing: ids,
  predecessorWrong: z.boolean(),
  fingersWrong: count
})

/** What happened to the last node that held a write. */
export const lossCause = z.enum(['crashed', 'hung', 'left', 'dropped', 'host'])

/** The ring's condition. */
export const healthView: z.ZodType<HealthView> = z.strictObject({
  level: z.enum(['none', 'starting', 'ideal', 'healing', 'lost']),
  live: count,
  joining: count,
  behind: z.array(behindView),
  sinceMs: ms.nullable(),
  broken: z.array(z.string()),
  predicates: z.array(predicateView),
  regime: z.enum(['empty', 'bootstrap', 'full']),
  lostKeys: count,
  lostBy: z.partialRecord(lossCause, count).optional(),
  sentence: z.string(),
  short: z.string(),
  strangers: z.array(foreignNodeView).optional(),
  sides: z.array(z.strictObject({ nodes: ids, writes: count.optional() })).optional(),
  services: z
    .array(
      z.strictObject({
        service: z.enum(SERVICES),
        predicate: z.string(),
        level: z.enum(['healing', 'broken']),
        nodes: ids,
        sinceMs: ms
      })
    )
    .optional()
})
