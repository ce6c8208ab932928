/**
 * The key history of a span of a recording: which node held which replica at its start, and every later change. This is
 * enough to reconstruct the keys, their holders and their values at any moment of the span.
 */
import { z } from 'zod'
import { MAX_DATE_MS } from '../ring/limits'

const hexId = z.string().regex(/^[0-9a-f]{1,40}$/, 'not an id')
const index = z.int().min(0)

export const keySpanSchema = z.object({
  /** Lab time, ms. */
  fromMs: z.number().min(0),
  toMs: z.number().min(0),
  /** Why earlier history is unknown, if the span starts afresh for a reason other than a new file. */
  reason: z.string().optional(),
  /** The tables that the indexes below refer to. */
  nodes: z.array(hexId),
  records: z.array(
    z.object({
      key: z.string(),
      id: hexId,
      encoding: z.enum(['utf8', 'base64']),
      value: z.string(),
      /** `wallMs.counter.writer`. */
      version: z.string().regex(/^\d{1,16}\.\d{1,16}\.[0-9a-f]{1,40}$/, 'not a version'),
      expiresAt: z.int().min(1).max(MAX_DATE_MS).nullable(),
      deleted: z.boolean()
    })
  ),
  /** The initial replicas, as [node, record]. Null if the span continues the previous one. */
  held: z.array(z.tuple([index, index])).nullable(),
  /** Whether the node `has` the record from then on, or dropped it; oldest first. */
  changes: z.array(z.object({ atMs: z.number().min(0), node: index, record: index, has: z.boolean() }))
})

export type KeySpan = z.output<typeof keySpanSchema>
export type SpanRecord = KeySpan['records'][number]
