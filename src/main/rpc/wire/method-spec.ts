/** How one RPC method appears on the wire. */
import type { Methods, RequestOf, ResponseOf, Method } from '../../chord/messages'
import type { Shape } from './fields'

/** A method's identifiers and codecs. */
export interface MethodSpec<M extends Method = Method> {
  readonly name: M
  /** Its number in a frame. */
  readonly number: number
  /** `/package.Service/Method`. */
  readonly path: string
  readonly request: Shape<RequestOf<M>>
  readonly response: Shape<ResponseOf<M>>
}

/** A method's frame number, request codec and response codec. */
export type Row<M extends Method> = readonly [number, Shape<Methods[M]['request']>, Shape<Methods[M]['response']>]
