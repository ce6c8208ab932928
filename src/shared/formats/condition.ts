/** Conditions on a ring, as faults, breaks and scenarios wait for them: a schema, and what each means. */
import { z } from 'zod'
import { MAX_NODES } from '../limits'

/** A node as people name it: its id, an unambiguous beginning of it, its port or address. */
export const nodeName = z.string().min(1).max(64)
const METHOD = z.string().regex(/^[a-zA-Z]{1,40}$/, 'a method is a word: notify')

/** Whether something is what a field can equal. */
const isPlain = (value: unknown): boolean => value === null || typeof value !== 'object'

const simple = [
  /** What the health sentence says: `ideal`, `healing`, … */
  z.strictObject({ ring: z.enum(['none', 'starting', 'ideal', 'healing', 'lost']) }),
  /** At least so many live nodes, none of them still on its way in. */
  z.strictObject({ live: z.int().min(0).max(MAX_NODES) }),
  /** At least so many keys. */
  z.strictObject({ keys: z.int().min(0) }),
  /** At least so many keys are lost. */
  z.strictObject({ lostKeys: z.int().min(1) }),
  z.strictObject({
    node: nodeName,
    state: z.enum(['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed'])
  }),
  /** What the protocols show that a node runs beside the ring: each field that is named is so. */
  z.strictObject({
    node: nodeName,
    shows: z.record(
      z.string(),
      z.record(z.string(), z.unknown().refine(isPlain, 'a text, a number, true, false or null'))
    )
  }),
  /** One of the predicates, or any of them, is at this level. */
  z.strictObject({
    predicate: z.enum(['any', 'I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7', 'L0', 'M1']),
    level: z.enum(['holds', 'healing', 'broken'])
  }),
  /** Keys are on their way from node to node, or none are. */
  z.strictObject({ transfers: z.enum(['moving', 'none']) }),
  /** Every key has all of its copies, or some have fewer. */
  z.strictObject({ copies: z.enum(['whole', 'short']) }),
  /** A node is about to send a message of this method: to ask, or with `answers` to answer. */
  z.strictObject({
    message: METHOD,
    from: nodeName.optional(),
    to: nodeName.optional(),
    answers: z.boolean().optional()
  })
] as const

type Simple = z.output<(typeof simple)[number]>
export type Condition = Simple | { not: Condition } | { all: Condition[] } | { any: Condition[] }

export const conditionSchema: z.ZodType<Condition, Condition> = z.union([
  ...simple,
  z.strictObject({
    get not() {
      return conditionSchema
    }
  }),
  z.strictObject({
    get all() {
      return z.array(conditionSchema).min(1).max(16)
    }
  }),
  z.strictObject({
    get any() {
      return z.array(conditionSchema).min(1).max(16)
    }
  })
])

/** A message that somebody is about to send. */
export type MessageCondition = Extract<Simple, { message: string }>

/** Whether a condition waits for a message, which only the nodes' host can see in time. */
export function isMessage(condition: Condition): condition is MessageCondition {
  return 'message' in condition
}

/** What is wrong with a condition, or null: messages are seen one at a time, and cannot be combined with the ring's state. */
export function conditionError(condition: Condition, isInner = false): string | null {
  if (isInner && isMessage(condition)) return `message inside of another condition: ${condition.message}`
  for (const inner of innerOf(condition)) {
    const flaw = conditionError(inner, true)
    if (flaw !== null) return flaw
  }
  return null
}

/** The conditions that one is made of. */
export function innerOf(condition: Condition): readonly Condition[] {
  if ('not' in condition) return [condition.not]
  if ('all' in condition) return condition.all
  return 'any' in condition ? condition.any : []
}

/** A condition with every name of a node put into other words by `rename`. */
export function renamed(condition: Condition, rename: (node: string) => string): Condition {
  if ('not' in condition) return { not: renamed(condition.not, rename) }
  if ('all' in condition) return { all: condition.all.map((one) => renamed(one, rename)) }
  if ('any' in condition) return { any: condition.any.map((one) => renamed(one, rename)) }
  if ('node' in condition) return { ...condition, node: rename(condition.node) }
  if (!isMessage(condition)) return condition
  const { from, to } = condition
  return {
    ...condition,
    ...(from === undefined ? {} : { from: rename(from) }),
    ...(to === undefined ? {} : { to: rename(to) })
  }
}

/** A condition in words: "the ring is ideal", "4f2a is crashed". */
export function wordsOf(condition: Condition, short: (node: string) => string = (node) => node): string {
  if ('ring' in condition) return `the ring is ${condition.ring}`
  if ('live' in condition) return `${condition.live} nodes live`
  if ('keys' in condition) return `${condition.keys} keys are there`
  if ('lostKeys' in condition) return `${condition.lostKeys} keys are lost`
  if ('shows' in condition) return `${short(condition.node)} shows ${JSON.stringify(condition.shows)}`
  if ('node' in condition) return `${short(condition.node)} is ${condition.state}`
  if ('predicate' in condition)
    return `${condition.predicate === 'any' ? 'any predicate' : condition.predicate} ${levelWords(condition.level)}`
  if ('transfers' in condition) return condition.transfers === 'moving' ? 'keys are moving' : 'no keys are moving'
  if ('copies' in condition) return condition.copies === 'whole' ? 'every key has all copies' : 'copies are missing'
  if ('not' in condition) return `not: ${wordsOf(condition.not, short)}`
  if ('all' in condition) return condition.all.map((one) => wordsOf(one, short)).join(' and ')
  if ('any' in condition) return condition.any.map((one) => wordsOf(one, short)).join(' or ')
  const { message, from, to, answers = false } = condition
  const whom = to === undefined ? '' : ` to ${short(to)}`
  return `${from === undefined ? 'a node' : short(from)} is about to ${answers ? 'answer' : 'send'} ${message}${whom}`
}

function levelWords(level: 'holds' | 'healing' | 'broken'): string {
  return level === 'holds' ? 'holds' : `is ${level}`
}
