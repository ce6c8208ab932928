/**
 * The keys of a stretch of the record: who held which copy at its start, and every change of a copy after it. So the keys of any
 * moment of it can be told, with their holders, their values and how they came to be there.
 */
import { z } from 'zod'
import { MAX_DATE_MS } from '../limits'

const hexId = z.string().regex(/^[0-9a-f]{1,40}$/, 'not an id')
const place = z.int().min(0)

export const keySpanSchema = z.object({
  /** Lab time, ms. */
  fromMs: z.number().min(0),
  toMs: z.number().min(0),
  /** Why nothing before it is known, where it begins anew for another reason than a new file. */
  reason: z.string().optional(),
  /** What the small numbers below stand for. */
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
  /** The copies at the start: node and record. Null where the stretch follows on the one before it. */
  held: z.array(z.tuple([place, place])).nullable(),
  /** Whether the node `has` the record from then on, or let it go; oldest first. */
  changes: z.array(z.object({ atMs: z.number().min(0), node: place, record: place, has: z.boolean() }))
})

export type KeySpan = z.output<typeof keySpanSchema>
export type SpanRecord = KeySpan['records'][number]
