/**
 * Scenario files: a ring, what is done to it and when, and what is expected of it (docs/scenarios.md). JSON with comments;
 * `resources/scenario.schema.json` is made from this schema, so that editors complete it.
 */
import { z } from 'zod'
import { conditionSchema, nodeName } from './condition'
import { CONSISTENCIES } from '../consistency'
import { faultSchema, PRESETS } from '../api/fault'
import { loadSchema } from '../api/load'
import { orderStep, SERVICE_PREDICATES } from '../services'
import {
  MAX_BITS,
  MAX_BULK_KEYS,
  MAX_FAULT_MS,
  MAX_FAULTS_AT_ONCE,
  MAX_HELD,
  MAX_NODES,
  MAX_PERIOD_MS,
  MAX_REPLICAS,
  MAX_RPC_TIMEOUT_MS,
  MAX_SUCCESSORS,
  MAX_TTL_MS,
  MAX_VALUE_BYTES,
  MIN_CLOCK_RATE,
  MIN_PERIOD_MS,
  MIN_RPC_TIMEOUT_MS
} from '../limits'
import type { ScenarioView } from '../model'

export const SCENARIO_VERSION = 1
/** Steps of one scenario at most, and characters of its file. */
const MAX_STEPS = 500
export const MAX_SCENARIO_CHARS = 1024 * 1024

const ms = z.number().min(0).max(MAX_FAULT_MS)
const names = z.union([nodeName, z.array(nodeName).min(1).max(MAX_NODES)])
const keys = z.record(z.string().min(1), z.string())

const predicate = z.enum(['I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7'])

const loadExpectation = z.strictObject({
  /** One order of the operations on each key explains what clients saw. */
  linearizable: z.literal(true).optional(),
  /** 99 in 100 of the last requests were answered within so many milliseconds. */
  p99Ms: z.number().gt(0).optional(),
  /** At most so many requests failed. */
  failedAtMost: z.int().min(0).optional()
})

const expectSchema = z.strictObject({
  /** How long it may take until all of this is so, ms; 10,000 unless said otherwise. */
  withinMs: ms.optional(),
  /** The ring is as it should be: every pointer, list and range. */
  ring: z.enum(['ideal', 'healing', 'none']).optional(),
  /** So many nodes are live, and none is still on its way in. */
  live: z.int().min(0).max(MAX_NODES).optional(),
  /** Nodes and the states that they are in. */
  state: z
    .record(nodeName, z.enum(['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed']))
    .optional(),
  /** Keys and the nodes that a lookup names as their owners. */
  owner: z.record(z.string().min(1), nodeName).optional(),
  /** Keys and what a get answers; null for not found. */
  value: z.record(z.string().min(1), z.string().nullable()).optional(),
  /** Every write that was acknowledged in this run is read back as it was. */
  writes: z.literal('kept').optional(),
  /** So many of the writes that were acknowledged in this run cannot be read back. */
  writesLost: z.strictObject({ atLeast: z.int().min(0).optional(), atMost: z.int().min(0).optional() }).optional(),
  /** Of the requests of this run, 99 in 100 were answered within so many milliseconds. */
  p99Ms: z.number().gt(0).optional(),
  /** Ends the load, and judges what its clients saw. */
  load: loadExpectation.optional(),
  /** Any other condition. */
  holds: conditionSchema.optional()
})

/** Some of the messages in hand; a delayed one goes on its way after `ms`. */
const heldSchema = z.strictObject({
  decision: z.enum(['deliver', 'drop', 'duplicate', 'delay']),
  ms: ms.optional(),
  method: z
    .string()
    .regex(/^[a-zA-Z]{1,40}$/)
    .optional(),
  from: z.string().min(1).optional(),
  to: z.string().min(1).optional(),
  answers: z.boolean().optional(),
  count: z.int().min(1).max(MAX_HELD).optional()
})
export type HeldOrder = z.output<typeof heldSchema>

/** Nodes of each machine: the number of nodes beside it is that of machines then. */
const places = z.int().min(1).max(MAX_NODES)

const stepSchema = z.strictObject({
  /** When: so long after the ring stood, after the step before, or when a condition comes true. At once if left out. */
  at: ms.optional(),
  after: ms.optional(),
  when: conditionSchema.optional(),
  /** How long `when` may take, ms; 10,000 unless said otherwise. */
  withinMs: ms.optional(),
  /** What is told while it runs. */
  caption: z.string().min(1).max(280).optional(),

  /** New nodes: so many, or one at each of these ids. They are called a0, a1, … */
  add: z.union([z.int().min(1).max(MAX_NODES), z.array(z.string().regex(/^[0-9a-f]{1,40}$/)).min(1)]).optional(),
  places: places.optional(),
  crash: names.optional(),
  hang: names.optional(),
  resume: names.optional(),
  leave: names.optional(),
  restart: names.optional(),
  /** What nodes are asked for that a protocol beside the ring does. */
  order: orderStep.optional(),
  /** One more round of stabilize at each of these nodes, one after the other. Mutants make no others. */
  stabilize: names.optional(),

  put: keys.optional(),
  /** What this step puts is gone after so many seconds. */
  ttlSeconds: z
    .number()
    .positive()
    .max(MAX_TTL_MS / 1000)
    .optional(),
  delete: z.array(z.string().min(1)).min(1).optional(),
  /** The node that is asked to put; any one if left out. */
  from: nodeName.optional(),
  /** So many keys, `key:1` and on, one value each. */
  generate: z.int().min(1).max(MAX_BULK_KEYS).optional(),
  /** How long the values of `generate` are. */
  valueBytes: z.int().min(16).max(MAX_VALUE_BYTES).optional(),

  /** Clients that ask the ring from now on, beside the steps that follow. */
  load: loadSchema.optional(),

  faults: z.array(faultSchema).min(1).max(MAX_FAULTS_AT_ONCE).optional(),
  preset: z.strictObject({ preset: z.enum(PRESETS), nodes: names, others: names.optional() }).optional(),
  /** How long the faults of this step last, and that they come and go. */
  forMs: ms.optional(),
  flap: z
    .strictObject({ onMs: z.number().min(1).max(MAX_FAULT_MS), offMs: z.number().min(1).max(MAX_FAULT_MS) })
    .optional(),
  /** Takes all faults back, or those that say the same of the same ends as these. */
  clear: z.union([z.literal(true), z.array(faultSchema).min(1).max(MAX_FAULTS_AT_ONCE)]).optional(),
  /** What becomes of all messages in hand, or of those that fit, the oldest first. */
  held: z.union([z.enum(['deliver', 'drop', 'duplicate']), heldSchema]).optional(),
  /** The protocol clock; real nodes only. */
  clock: z.union([z.enum(['pause', 'run', 'step']), z.number().min(MIN_CLOCK_RATE).max(1)]).optional(),

  expect: expectSchema.optional()
})

export const scenarioSchema = z.strictObject({
  $schema: z.string().optional(),
  version: z.int().default(SCENARIO_VERSION),
  name: z.string().min(1).max(80),
  about: z.string().max(2000).optional(),
  /** From this number all chance is drawn: ids, faults, and in the simulator everything. */
  seed: z
    .int()
    .min(0)
    .max(2 ** 31 - 1)
    .default(1),
  settings: z
    .strictObject({
      bits: z.int().min(1).max(MAX_BITS).optional(),
      successors: z.int().min(1).max(MAX_SUCCESSORS).optional(),
      stabilizeIntervalMs: z.int().min(MIN_PERIOD_MS).max(MAX_PERIOD_MS).optional(),
      rpcTimeoutMs: z.int().min(MIN_RPC_TIMEOUT_MS).max(MAX_RPC_TIMEOUT_MS).optional(),
      /** Copies of each record; one unless said otherwise, so that a file means the same in every lab. */
      replicas: z.int().min(1).max(MAX_REPLICAS).optional(),
      /** How many copies each request of the scenario has to do with; a quorum unless said otherwise. */
      consistency: z.enum(CONSISTENCIES).optional()
    })
    .default({}),
  /** The ring that it begins with: so many nodes, called n0, n1, … clockwise, or one at each of these ids. */
  nodes: z.union([
    z.int().min(1).max(MAX_NODES),
    z
      .array(z.string().regex(/^[0-9a-f]{1,40}$/))
      .min(1)
      .max(MAX_NODES)
  ]),
  /** The machines are called m1, m2, …: they crash, leave, hang, resume and restart as a whole. */
  places: places.optional(),
  /** Keys that are there from the beginning: so many, or these. */
  keys: z.union([z.int().min(1).max(MAX_BULK_KEYS), keys]).optional(),
  steps: z.array(stepSchema).min(1).max(MAX_STEPS),
  /** Predicates that are never found broken from the first step to the last. */
  throughout: z.array(z.enum([...predicate.options, ...SERVICE_PREDICATES])).optional(),
  /** Mutants of the ring protocol that the simulator plays the same steps with, and the predicate that each must break. */
  mutants: z.record(z.string().min(1), predicate).optional()
})

export type Scenario = z.output<typeof scenarioSchema>
export type ScenarioStep = Scenario['steps'][number]
export type Expectation = z.output<typeof expectSchema>

export interface ScenarioIssue {
  line: number
  column: number
  message: string
}

/** A scenario that comes with the lab. */
export interface ShippedScenario {
  file: string
  name: string
  about: string
  text: string
}

const text = z.string().max(MAX_SCENARIO_CHARS)

export const scenarioCommands = {
  /** Those that come with the lab. */
  'scenario.list': z.object({}),
  /** Every flaw of a text, with line and column; none for one that can run. */
  'scenario.check': z.object({ text }),
  /** Takes the place of the living ring and plays; answers when it has begun. */
  'scenario.run': z.object({ text, confirm: z.literal(true) }),
  /** Ends the run, and takes its faults back. */
  'scenario.stop': z.object({}),
  /** Begins to write down what is done by hand, or ends that with the text of a scenario. */
  'scenario.record': z.object({ on: z.boolean() })
} as const

export interface ScenarioResponses {
  'scenario.list': { scenarios: ShippedScenario[] }
  'scenario.check': { name: string | null; flaws: ScenarioIssue[] }
  'scenario.run': { scenario: ScenarioView }
  'scenario.stop': Record<string, never>
  'scenario.record': { recording: boolean; text: string | null }
}
