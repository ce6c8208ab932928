/** Conditions on a ring, which faults, breakpoints and scenarios wait for: their schema and descriptions. */
import { z } from 'zod'
import { MAX_NODES, METHOD_NAME } from '../ring/limits'

/** A node as users name it: its id, an unambiguous prefix of it, its port or its address. */
export const nodeName = z.string().min(1).max(64)
const METHOD = z.string().regex(METHOD_NAME, 'a method is one word, such as notify')

/** Only primitives can be compared with a field. */
const isPrimitive = (value: unknown): boolean => value === null || typeof value !== 'object'

const simple = [
  /** The health level. */
  z.strictObject({ ring: z.enum(['none', 'starting', 'ideal', 'healing', 'lost']) }),
  /** At least this many nodes are live, and none is still joining. */
  z.strictObject({ live: z.int().min(0).max(MAX_NODES) }),
  /** At least this many keys exist. */
  z.strictObject({ keys: z.int().min(0) }),
  /** At least this many keys are lost. */
  z.strictObject({ lostKeys: z.int().min(1) }),
  z.strictObject({
    node: nodeName,
    state: z.enum(['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed'])
  }),
  /** The given fields of the node's service views have these values. */
  z.strictObject({
    node: nodeName,
    shows: z.record(
      z.string(),
      z.record(z.string(), z.unknown().refine(isPrimitive, 'expected a string, number, boolean or null'))
    )
  }),
  /** The named predicate, or any predicate, is at this level. */
  z.strictObject({
    predicate: z.enum(['any', 'I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7', 'L0', 'M1']),
    level: z.enum(['holds', 'healing', 'broken'])
  }),
  /** Whether any key transfer is in progress. */
  z.strictObject({ transfers: z.enum(['moving', 'none']) }),
  /** `whole`: every key has all its replicas; `short`: some have fewer. */
  z.strictObject({ copies: z.enum(['whole', 'short']) }),
  /** A node is about to send a request of this method, or with `answers` a reply. */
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

/** A condition on a message that is about to be sent. */
export type MessageCondition = Extract<Simple, { message: string }>

/** Whether a condition waits for a message. Only the nodes' host can detect that in time. */
export function isMessage(condition: Condition): condition is MessageCondition {
  return 'message' in condition
}

/**
 * Returns the error in a condition, or null. Messages are seen one at a time, so they cannot be nested in other
 * conditions.
 */
export function conditionError(condition: Condition, isInner = false): string | null {
  if (isInner && isMessage(condition)) return `message inside another condition: ${condition.message}`
  for (const inner of innerOf(condition)) {
    const error = conditionError(inner, true)
    if (error !== null) return error
  }
  return null
}

/** Whether a condition describes a ring at rest, and so still holds later if nothing else is done. */
export function isLasting(condition: Condition): boolean {
  if ('all' in condition) return condition.all.every(isLasting)
  if ('ring' in condition) return condition.ring === 'ideal'
  if ('copies' in condition) return condition.copies === 'whole'
  if ('transfers' in condition) return condition.transfers === 'none'
  return 'live' in condition || 'keys' in condition
}

/** The direct subconditions. */
export function innerOf(condition: Condition): readonly Condition[] {
  if ('not' in condition) return [condition.not]
  if ('all' in condition) return condition.all
  return 'any' in condition ? condition.any : []
}

/** Maps every node name in a condition through `rename`. */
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

/** Describes a condition: "the ring is ideal", "4f2a is crashed". */
export function wordsOf(condition: Condition, short: (node: string) => string = (node) => node): string {
  if ('ring' in condition) return `the ring is ${condition.ring}`
  if ('live' in condition) return `${condition.live} ${condition.live === 1 ? 'node is' : 'nodes are'} live`
  if ('keys' in condition) return `${condition.keys} ${condition.keys === 1 ? 'key exists' : 'keys exist'}`
  if ('lostKeys' in condition) return `${condition.lostKeys} ${condition.lostKeys === 1 ? 'key is' : 'keys are'} lost`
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
