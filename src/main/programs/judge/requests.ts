/** Reads a client's request from its steps. The lab sees a key only in messages. */
import type { Body } from '../protocol'
import type { Step } from '../ring'
import { callError } from '../views'
import { type ClientRequest, type Evidence, lastOf } from './evidence'

/** Whether a body holds this string anywhere. */
export const mentions = (body: Body, text: string): boolean => JSON.stringify(body).includes(JSON.stringify(text))

/** When a request succeeded. One that failed may still take effect at any time. */
export const endOf = ({ call }: ClientRequest): number =>
  callError(call) === null ? (call.endedMs ?? Infinity) : Infinity

/** Whether a request got an answer. Error 20 is one only to a read or a delete. */
export const hasSucceeded = ({ type, call }: ClientRequest): boolean =>
  callError(call) === null && (type === 'read' || type === 'delete' || call.reply?.type !== 'error')

/** The value that was written or read; null if the key was absent. An error has no value, whatever its fields. */
export const valueOf = ({ type, call }: ClientRequest): unknown =>
  type === 'write' ? call.message.body['value'] : call.reply?.type === 'read_ok' ? call.reply['value'] : null

export const answerOf = ({ call: { reply } }: ClientRequest): unknown =>
  reply?.type === 'lookup_ok' ? reply['owner'] : undefined

/** Whether the request may have reached a node before its reply. */
export const reaches = ({ steps }: ClientRequest, node: string): boolean => steps.some((step) => step.node === node)

/** The last step that got the key in a request, which is where the request was served. */
export const servedBy = (request: ClientRequest): Step | undefined =>
  lastOf(request.steps, ({ received }) => received.body.in_reply_to == null && mentions(received.body, request.key))

export const isChange = ({ type }: ClientRequest): boolean => type === 'write' || type === 'delete'

/** The last write or delete of a key that succeeded before another request for it began. */
export const changeBefore = ({ requests }: Evidence, read: ClientRequest): ClientRequest | undefined =>
  lastOf(requests, (one) => isChange(one) && one.key === read.key && endOf(one) <= read.call.startedMs)
