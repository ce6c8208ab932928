/** Nodes and strangers as schemas for the OpenAPI document. */
import { z } from 'zod'
import type { NodeDetail } from '../../../shared/api/responses'
import type { FingerSpan, NodeView, ForeignNodeView } from '../../../shared/model'
import { servicesView } from '../../../shared/services/views'
import { count, id, ids, ms } from './schemas'

const strangerKind = z.enum(['torus', 'own'])

/** Fingers with one target. */
const fingerSpan: z.ZodType<FingerSpan> = z.strictObject({ from: count, to: count, node: id })

/** A row of the list of nodes. */
export const nodeView: z.ZodType<NodeView> = z.strictObject({
  id,
  address: z.string(),
  port: count,
  state: z.enum(['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed']),
  reason: z.string().optional(),
  sinceMs: ms,
  startedAtMs: ms,
  predecessor: id,
  successors: ids,
  fingers: z.array(fingerSpan),
  servedFrom: id.nullable(),
  keys: count,
  copies: count.optional(),
  views: z
    .array(
      z.strictObject({
        start: id,
        end: id,
        epoch: count,
        members: z.array(z.strictObject({ id, life: z.string() })),
        state: z.enum(['serving', 'changing', 'unreachable'])
      })
    )
    .optional(),
  kept: count.optional(),
  rpcPerSecond: z.number(),
  process: z.strictObject({ pid: count }).optional(),
  outside: z.literal(true).optional(),
  machine: z.string().optional(),
  strangers: z.array(z.strictObject({ id, address: z.string(), kind: strangerKind })).optional(),
  services: servicesView.optional()
})

/** A member of the ring that is no node of ours. */
export const foreignNodeView: z.ZodType<ForeignNodeView> = z.strictObject({
  id,
  address: z.string(),
  kind: strangerKind,
  predecessor: id.nullable(),
  successors: ids,
  flaws: z.array(
    z.strictObject({
      method: z.string(),
      field: z.string(),
      expected: z.string(),
      got: z.string(),
      says: z.string()
    })
  )
})

/** A node beside the truth. */
export const nodeDetail: z.ZodType<NodeDetail> = z.strictObject({
  view: nodeView,
  truth: z.strictObject({ predecessor: id, successors: ids, fingers: z.array(fingerSpan) }),
  owns: z.strictObject({ from: id, share: z.number() }),
  recentRpcs: z.array(
    z.strictObject({
      atMs: ms,
      direction: z.enum(['out', 'in']),
      method: z.string(),
      peer: id,
      tookMs: ms,
      ok: z.boolean()
    })
  ),
  process: z
    .strictObject({
      ...{ pid: count, cpuMs: ms, upMs: ms, cpuShare: z.number(), rssBytes: count },
      clock: z.strictObject({ aheadMs: z.number(), withinMs: ms }).optional()
    })
    .optional()
})
