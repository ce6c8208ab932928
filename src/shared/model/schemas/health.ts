/** Response schemas for the health of a ring. */
import { z } from 'zod'
import { serviceViolation } from '../services/views'
import { count, id, ids, ms } from './fields'
import { foreignNodeView, silentNode } from './node'

/**
 * Zave's predicates: I1 and I2 are the inductive invariant, D1 to D7 follow from it, and L0 is the goal of repair. M1 is
 * ours and applies only with virtual nodes: a key's replicas are on different machines.
 */
const predicateName = z.enum(['I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7', 'L0', 'M1'])
export type PredicateName = z.output<typeof predicateName>

const predicateView = z.strictObject({
  name: predicateName,
  /** Its name in the literature: "OneLiveSuccessor". */
  title: z.string(),
  /** `healing`: repair may still restore it; `broken`: violated where it must hold, or not repaired in time. */
  level: z.enum(['holds', 'healing', 'broken']),
  /** When it reached this level. */
  sinceMs: ms,
  /** The event that brought it to this level, or null if none did. */
  seq: count.nullable(),
  /** Nodes that violate it. */
  nodes: ids
})
export type PredicateView = z.output<typeof predicateView>

const behindView = z.strictObject({
  node: id,
  /** Successor-list entries that are dead, missing or out of order. */
  stale: ids,
  missing: ids,
  predecessorWrong: z.boolean(),
  fingersWrong: count
})
export type BehindView = z.output<typeof behindView>

/**
 * What happened to the last node that held a key's newest write: it `crashed`; it is `hung` and other nodes serve its
 * range; it `left` without a hand-off; it `dropped` the replica itself; or its `host` ended.
 */
export const lossCause = z.enum(['crashed', 'hung', 'left', 'dropped', 'host'])
export type LossCause = z.output<typeof lossCause>
/** Lost keys, counted by cause. */
export type LossCounts = Partial<Record<LossCause, number>>

/** So many lost keys are in the data folder of a stopped node. Its restart brings them back. */
const keysOnDisk = z.strictObject({ node: id, keys: count })
export type KeysOnDisk = z.output<typeof keysOnDisk>

/** One side of a partition: nodes that reach each other and no others, clockwise from 0. */
const sideView = z.strictObject({
  nodes: ids,
  /** Keys that can be written from this side now; absent until they are counted. */
  writes: count.optional()
})
export type SideView = z.output<typeof sideView>

/** The ring's health level and the evidence for it. */
export const healthView = z.strictObject({
  /** `lost`: the ring is ideal, but the user has not yet acknowledged a recent loss of keys. */
  level: z.enum(['none', 'starting', 'ideal', 'healing', 'lost']),
  /** The number of live nodes, and of nodes that have started but are not yet `running`. */
  live: count,
  joining: count,
  /** Nodes whose successor list, predecessor or fingers differ from the ideal ring. */
  behind: z.array(behindView),
  /** When the ring stopped being ideal, or null. */
  sinceMs: ms.nullable(),
  /** Those of I1, I2, D1 to D7 and L0 that do not hold now. */
  broken: z.array(z.string()),
  /** All predicates, in the order I1, I2, D1 to D7, L0, M1. */
  predicates: z.array(predicateView),
  /** `full` from when the ring is first ideal with r + 1 live nodes until it has fewer; otherwise `bootstrap`. */
  regime: z.enum(['empty', 'bootstrap', 'full']),
  /** Keys whose newest write is on no reachable node. A key stops counting if it is rewritten or the write returns. */
  lostKeys: count,
  /** The same by cause; absent in older files. */
  lostBy: z.partialRecord(lossCause, count).optional(),
  /** Those that are still on disk, by the node that held them last, most first; absent if there are none. */
  lostOnDisk: z.array(keysOnDisk).optional(),
  /** The summary at the top of the window, and its short form. */
  sentence: z.string(),
  short: z.string(),
  /** Why requests keep failing, and what to do about it: ranges wait for silent nodes, or live nodes have a `reason`. */
  unserved: z.string().optional(),
  /** The silent nodes that a range waits for, or may wait for later; absent if there are none. */
  silent: z.array(silentNode).optional(),
  /** The ranges that have no working owner although the pointers are right; absent if there are none. */
  ownerless: count.optional(),
  /** Foreign nodes on the ring, to whose keys the lab's guarantees do not apply; absent if there are none. */
  strangers: z.array(foreignNodeView).optional(),
  /** The sides of a partition, largest first; absent unless the live nodes are partitioned. */
  sides: z.array(sideView).optional(),
  /** Violated invariants of services; absent if there are none. */
  services: z.array(serviceViolation).optional()
})
export type HealthView = z.output<typeof healthView>
