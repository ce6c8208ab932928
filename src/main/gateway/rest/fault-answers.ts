/** What the commands on faults, held messages and scenarios answer, as schemas for the OpenAPI document. */
import { TRACE_KINDS } from '../../../shared/recording/trace'
import { z } from 'zod'
import { conditionSchema } from '../../../shared/formats/condition'
import { type FaultResponses, faultSchema, type FaultView } from '../../../shared/api/fault'
import type { ScenarioResponses } from '../../../shared/formats/scenario'
import type { BreakView, HeldResponses, HeldView } from '../../../shared/api/held-messages'
import type { ScenarioView } from '../../../shared/model'
import { count, id, ms } from './schemas'

export const latency = z.array(z.strictObject({ from: id.nullable(), to: id.nullable(), ms }))

export const faultView: z.ZodType<FaultView> = z.strictObject({
  fault: z.string(),
  group: z.string(),
  title: z.string(),
  what: faultSchema,
  state: z.enum(['waiting', 'on']),
  setAtMs: ms,
  sinceMs: ms.nullable(),
  startsAtMs: ms.nullable(),
  endsAtMs: ms.nullable(),
  when: conditionSchema.nullable(),
  flap: z.strictObject({ onMs: ms, offMs: ms }).nullable(),
  touched: z.strictObject({ messages: count, of: count }).optional()
})

export const heldView: z.ZodType<HeldView> = z.strictObject({
  held: z.string(),
  from: id,
  to: id,
  method: z.string(),
  isAnswer: z.boolean(),
  trace: z.strictObject({ trace: z.int(), kind: z.enum(TRACE_KINDS) }).nullable(),
  request: z
    .strictObject({
      op: z.enum(['lookup', 'put', 'get', 'delete']),
      key: z.string().nullable(),
      target: id,
      origin: id.nullable()
    })
    .optional(),
  fields: z.record(z.string(), z.unknown()),
  sinceMs: ms,
  frozen: z.boolean(),
  caughtBy: z.string().nullable(),
  deliverAtMs: ms.nullable()
})

export const breakView: z.ZodType<BreakView> = z.strictObject({
  name: z.string(),
  when: conditionSchema,
  hold: z.boolean(),
  state: z.enum(['armed', 'hit']),
  hitAtMs: ms.nullable(),
  text: z.string().nullable()
})

const faults = z.strictObject({ faults: z.array(faultView) })

/** The answer of each. */
export const faultAnswers = {
  'fault.set': faults,
  'fault.preset': faults,
  'fault.clear': z.strictObject({ cleared: count }),
  'fault.list': z.strictObject({ seed: count, faults: z.array(faultView) }),
  'fault.seed': z.strictObject({ seed: count }),
  'fault.measured': z.strictObject({
    atMs: ms,
    cells: z.array(
      z.strictObject({ from: id, to: id, roundTripMs: ms.nullable(), loss: z.number(), calls: count, atMs: ms })
    )
  }),
  'latency.set': z.strictObject({ latency }),
  'fault.ping': z.strictObject({ tookMs: ms, error: z.string().nullable() }),
  'held.list': z.strictObject({ held: z.array(heldView), breaks: z.array(breakView) }),
  'held.decide': z.strictObject({ decided: count }),
  'break.set': z.strictObject({ break: breakView }),
  'break.clear': z.strictObject({ cleared: count })
} as const satisfies { [C in keyof (FaultResponses & HeldResponses)]: z.ZodType<(FaultResponses & HeldResponses)[C]> }

export const scenarioView: z.ZodType<ScenarioView> = z.strictObject({
  name: z.string(),
  seed: count,
  state: z.enum(['running', 'passed', 'failed', 'cancelled']),
  step: count,
  steps: count,
  caption: z.string(),
  failures: z.array(z.string()),
  startedAtMs: ms,
  tookMs: ms.nullable()
})

const shipped = z.strictObject({ file: z.string(), name: z.string(), about: z.string(), text: z.string() })

/** The answer of each command on scenarios. */
export const scenarioAnswers = {
  'scenario.list': z.strictObject({ scenarios: z.array(shipped) }),
  'scenario.check': z.strictObject({
    name: z.string().nullable(),
    flaws: z.array(z.strictObject({ line: count, column: count, message: z.string() }))
  }),
  'scenario.run': z.strictObject({ scenario: scenarioView }),
  'scenario.stop': z.strictObject({}),
  'scenario.record': z.strictObject({ recording: z.boolean(), text: z.string().nullable() })
} as const satisfies { [C in keyof ScenarioResponses]: z.ZodType<ScenarioResponses[C]> }
