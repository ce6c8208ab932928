/** The result of playing a level with a student's program, down to its first wrong step. */
import { z } from 'zod'
import { count, id, ids, ms } from '../model/schemas/fields'

/** A node's reply to `state`. `fingers` is empty and `keys` null if the node does not report them. */
const programState = z.strictObject({
  predecessor: id.nullable(),
  successors: ids,
  fingers: z.array(id.nullable()),
  keys: count.nullable()
})
export type ProgramState = z.output<typeof programState>

/** `src` and `dest` are node ids, `client` or `lab`. `body` is JSON, truncated if it is long. */
const programMessage = z.strictObject({ src: z.string(), dest: z.string(), type: z.string(), body: z.string() })
export type ProgramMessage = z.output<typeof programMessage>

/** One message that a node handled, and its effects. */
const programStep = z.strictObject({
  /** Its position in the run, from 1, and its lab time in the run's recording. */
  number: count,
  atMs: ms,
  trace: count,
  node: id,
  received: programMessage,
  sent: z.array(programMessage),
  before: programState,
  /** Null if the node did not finish the step. */
  after: programState.nullable(),
  /** The end of the node's stderr, up to this step. */
  stderr: z.string()
})
export type ProgramStep = z.output<typeof programStep>

const levelFailure = z.strictObject({
  /** The kind of mistake, such as `dropped-neighbor`. */
  rule: z.string(),
  /** One or two sentences on what went wrong. */
  text: z.string(),
  /** The idea that the program lacks; empty if the run does not show which. */
  hint: z.string(),
  /** The first wrong step; null if no single step shows the mistake. */
  step: programStep.nullable(),
  /** The last few steps of the same trace before it, oldest first. */
  earlier: z.array(programStep),
  /** The nodes that `text` is about, the one at fault first. */
  nodes: ids,
  /** The wrong pointer of `nodes[0]`, if the mistake is one. */
  pointer: z
    .strictObject({ kind: z.enum(['predecessor', 'successor', 'finger']), actual: id.nullable(), expected: id })
    .optional()
})
export type LevelFailure = z.output<typeof levelFailure>

export const levelResult = z.strictObject({
  level: z.int().min(1),
  name: z.string(),
  seed: count,
  /** `skipped`: not played, because of the result of an earlier level. `notes` may give the reason. */
  outcome: z.enum(['passed', 'failed', 'skipped']),
  points: z.number(),
  bonus: z.boolean(),
  /** The messages that nodes handled, and the real time that the run took. */
  steps: count,
  tookMs: ms,
  failure: levelFailure.nullable(),
  /** Other findings, such as that the same seed gave two different runs. */
  notes: z.array(z.string()),
  /** Evidence that the program's answers do not come from Chord's messages. It does not affect the outcome. */
  review: z.array(z.string()).optional()
})
export type LevelResult = z.output<typeof levelResult>
