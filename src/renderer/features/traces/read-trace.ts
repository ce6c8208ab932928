/** Loads a trace's calls from the recording, which unlike the events has their queue and handler times. */
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import type { LookupView } from '../../../shared/model/types'
import { nodeLabel } from '../../../shared/ring/ids'
import { failureMessage } from '../../actions/lab'
import { sendRequest } from '../../state/queries/session'
import { isOneMoment, recordShown, windowStore } from '../../state/window/lab'

/** The calls by start time, or a sentence that says why there are none. `nearMs` is the trace's approximate time. */
export async function readTrace(
  trace: number,
  nearMs: number | null,
  request: LookupView | undefined
): Promise<readonly TracedRpc[] | string> {
  const isLocal = request !== undefined && isServedLocally(request)
  const local = isLocal ? `${nodeLabel(request.origin)} served this request itself, and no call is recorded.` : null
  if (isOneMoment(windowStore.get())) return local ?? 'This file does not hold the calls of this trace.'
  const answer = await sendRequest('record.trace', { trace, ...(nearMs === null ? {} : { nearMs }), ...recordShown() })
  if (answer.ok && answer.value.rpcs.length > 0) return answer.value.rpcs
  if (!answer.ok && answer.error.code !== 'not-found')
    return `The calls could not be read: ${failureMessage(answer.error)}`
  return local ?? 'The calls of this trace are no longer recorded.'
}

/** Whether the request's result names no other node than its origin. */
const isServedLocally = ({ origin, path, asked = [] }: LookupView): boolean =>
  path.every(({ to }) => to === origin) && asked.every(({ node }) => node === origin)
