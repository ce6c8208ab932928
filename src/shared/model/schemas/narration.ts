/** The narration of an action: what the close-up draws and the caption says at one moment. */
import { z } from 'zod'
import { count, id, ids, ms } from './fields'
import { nodeState } from './node'

/** A moment that has its own caption. `node` acts, and `peer` is the other party. */
const beat = z.strictObject({
  kind: z.enum([
    ...(['began', 'stale', 'call', 'retry', 'dropped', 'unanswered', 'timeout'] as const),
    ...(['refused', 'skipping', 'gave-up', 'placed', 'closer', 'successor', 'predecessor'] as const),
    ...(['copying', 'copied', 'voting', 'owner', 'lingering', 'stuck', 'done'] as const)
  ]),
  node: id,
  peer: id.optional(),
  method: z.string().optional(),
  /** Set if the dropped message was the reply. */
  isAnswer: z.boolean().optional(),
  /** The successor that `node` has dropped for `peer`, and the list that it had before. */
  dropped: id.optional(),
  list: ids.optional(),
  /** How many calls have timed out. */
  count: count.optional(),
  /** The nodes that have crashed, or hang, as `node` does, and are not replaced yet. Absent in older files. */
  stopped: ids.optional()
})
export type Beat = z.output<typeof beat>

const pointerKind = z.enum(['successor', 'predecessor'])

/** A pointer that has changed during the narration. `replaced` is its old target, for as long as that is drawn. */
const pointerChange = z.strictObject({ node: id, kind: pointerKind, replaced: id.optional() })
export type PointerChange = z.output<typeof pointerChange>

/** `ideal` is the node that the pointer should lead to. A `target` that `isPadding` of a successor list is no node. */
const narrationPointer = z.strictObject({
  node: id,
  kind: pointerKind,
  target: id,
  ideal: id,
  isStale: z.boolean(),
  isPadding: z.literal(true).optional()
})
export type NarrationPointer = z.output<typeof narrationPointer>

/**
 * `side` numbers the sides of a partition, and is 0 without one. `keys` counts the keys that the node owns. A node gets no
 * copy if it is `onMachineOf` a holder. A node that `hasSavedKeys` has stopped, and its folder holds keys.
 */
const narrationNode = z.strictObject({
  id,
  state: nodeState,
  side: count,
  keys: count.optional(),
  onMachineOf: id.optional(),
  hasSavedKeys: z.literal(true).optional()
})
export type NarrationNode = z.output<typeof narrationNode>

const narrationKeys = z.strictObject({
  total: count,
  /** The number of keys of the node that owns the range or takes it over, if they are more than `total`. */
  whole: count.optional(),
  /** That node's range, if it is one arc of which the narration follows a part. */
  wholeRange: z.strictObject({ start: id, end: id }).optional(),
  sample: z.array(z.string()),
  /** How many of the first names in `sample` are followed keys. */
  followed: count.optional(),
  /** For each name in `sample`, the nodes that have the key, or had it when they crashed. Absent in older files. */
  holders: z.array(ids).optional(),
  /** `scattered`: nodes that answer have some of the keys, but none has all. Absent in older files. */
  fate: z.enum(['stored', 'scattered', 'lost']).optional(),
  /** Only in older files: followed keys that were put since the action, and that `total` does not count. */
  added: z.array(z.strictObject({ name: z.string(), holders: ids })).optional(),
  /** In a join, the followed keys outside the range. */
  staying: z.array(z.strictObject({ name: z.string(), owner: id })).optional()
})
export type NarrationKeys = z.output<typeof narrationKeys>

export const narration = z.strictObject({
  kind: z.enum(['join', 'crash', 'leave', 'hang', 'resume', 'partition', 'heal']),
  /** The narration follows the keys in (start, subject]. In a partition, `subject` is the last node before a cut. */
  start: id,
  subject: id,
  /** The node that the action happened to, if that is not `subject`. It holds a copy of the keys, or will. */
  actor: id.optional(),
  /** The number of those keys, or of the lost ones, and the names of a few; null if the ring does not report them. */
  keys: narrationKeys.nullable(),
  /** Set if overlapping actions have no simple explanation. The captions then give no reasons, only who holds the keys. */
  isOverlapping: z.literal(true).optional(),
  /** The close-up's columns, clockwise. */
  nodes: z.array(narrationNode),
  pointers: z.array(narrationPointer),
  changes: z.array(pointerChange),
  refusals: z.array(z.strictObject({ node: id, peer: id })),
  /** The range's replica set before the action and now, each with the owner first; empty if it is unknown. */
  firstMembers: ids,
  members: ids,
  /** The nodes that have all the keys, or had them when they crashed. `survivors` are those that still answer. */
  holders: ids,
  survivors: ids,
  /** Those of `holders` whose copy is left over from before the action. */
  spares: ids.optional(),
  /** The side on which a majority of `members` answers; null if there is none. */
  servingSide: count.nullable(),
  /** Whether a replica set was chosen without a majority of the previous one. */
  isLossy: z.boolean(),
  /** The dead members whose votes were waived, because the others were no majority. */
  waived: ids.optional(),
  /** Whether the subject still has only the copy from before it was cut off or hung. */
  hasOldCopy: z.boolean(),
  /** The keys, in any range, whose newest write was lost with one of the holders. */
  lostWrites: count,
  /** Set if the range with the lost keys has been split. The members are those of the part after this id. */
  viewStart: id.optional(),
  /** Keys that had been lost have come back, as from a disk. */
  wereFound: z.literal(true).optional(),
  /** The keys, in any range, that have been lost since the action and not found again. */
  lostKeys: count.optional(),
  /** The keys on their way to a new holder. `sentMs` is in slow time. */
  push: z.strictObject({ from: id, to: id, sentMs: ms, isWhole: z.boolean() }).nullable(),
  /** The vote on the next replica set, among the `of` members of the present one. */
  votes: z.strictObject({ proposer: id, of: count, promised: ids, accepted: ids }).nullable(),
  /** How long the nodes have only been waiting, on their clock. */
  waitedMs: ms.optional(),
  /** The messages in flight that the caption is about. */
  drawn: z.array(z.string()),
  beat
})
export type Narration = z.output<typeof narration>
