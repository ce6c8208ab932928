/**
 * Field schemas that responses share. Response schemas define the types of the API and its OpenAPI document; nothing is
 * validated against them. The renderer imports only their types. Times are ms since the lab started unless noted.
 */
import { z } from 'zod'

export const id = z.string().regex(/^[0-9a-f]{1,40}$/)
export const ids = z.array(id)
export const count = z.int().min(0)
export const ms = z.number()

/** The output types of a table of schemas. */
export type Outputs<T> = { -readonly [K in keyof T]: z.output<T[K]> }
