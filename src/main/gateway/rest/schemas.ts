/** Schemas of Torus's routes. Requests are validated against them; responses only feed the OpenAPI document. */
import { z } from 'zod'
import { REASON_CODES } from '../../../shared/model/reasons'
import { CONSISTENCIES } from '../../../shared/ring/consistency'

/** An id or a value: standard base64 with padding; ids without leading zero bytes. */
const base64 = z.string().regex(/^[A-Za-z0-9+/]*={0,2}$/)
const int32 = z
  .int()
  .min(-(2 ** 31))
  .max(2 ** 31 - 1)
/** A 64-bit number as text. */
const int64Text = z.string().regex(/^-?\d+$/)

export const nodeBody = z.strictObject({
  id: base64,
  host: z.string(),
  port: int32,
  /** The node's HTTP port; 0 if unknown. */
  httpPort: int32,
  keyCount: int32,
  replicaCount: int32
})
export type NodeBody = z.output<typeof nodeBody>

export const healthBody = z.strictObject({ status: z.literal('ok') })
export const infoBody = z.strictObject({ node: nodeBody })
export const successorsBody = z.strictObject({ successors: z.array(nodeBody) })
export const predecessorBody = z.strictObject({ predecessor: nodeBody.nullable() })
export const fingersBody = z.strictObject({
  entries: z.array(z.strictObject({ start: base64, node: nodeBody, index: int32 }))
})
export const pingBody = z.strictObject({ message: z.string(), timestamp: int64Text })
export const getBody = z.strictObject({ value: base64, found: z.boolean() })
export const successBody = z.strictObject({ success: z.boolean() })
export const lookupBody = z.strictObject({
  key: z.string(),
  keyHash: base64,
  responsibleNode: nodeBody,
  path: z.array(nodeBody),
  hops: int32
})

export const errorBody = z.strictObject({
  code: z.int().min(1).max(16),
  message: z.string(),
  details: z.array(
    z.strictObject({
      '@type': z.literal('type.googleapis.com/google.rpc.ErrorInfo'),
      reason: z.string(),
      domain: z.literal('torus-lab'),
      metadata: z.strictObject({ reasonCode: z.enum(REASON_CODES) }).optional()
    })
  )
})

const seconds = z.union([z.int(), int64Text])

/** The body of POST /api/keys. Protobuf's JSON mapping accepts both spellings of a field. */
export const setBody = z.strictObject({
  key: z.string(),
  value: z.string().nullish(),
  ttl_seconds: seconds.nullish(),
  ttlSeconds: seconds.nullish()
})
export type SetBody = z.output<typeof setBody>

const node = z.string().min(1).max(64).optional()

/** Query of the routes that one node answers. */
export const nodeQuery = z.strictObject({ node })
/** Query of the routes for keys. */
export const keyQuery = z.strictObject({ node, consistency: z.enum(CONSISTENCIES).optional() })
export const pingQuery = z.strictObject({ node, message: z.string().max(1024).optional() })
export const noQuery = z.strictObject({})
