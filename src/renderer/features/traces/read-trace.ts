/** Loads a trace's calls from the recording, which unlike the events has their queue and handler times. */
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { sendRequest } from '../../state/queries/session'
import { recordShown } from '../../state/window/lab'

/** The calls by start time, or none if the recording has dropped them. `nearMs` is the trace's approximate time. */
export async function readTrace(trace: number, nearMs: number | null): Promise<readonly TracedRpc[]> {
  const answer = await sendRequest('record.trace', { trace, ...(nearMs === null ? {} : { nearMs }), ...recordShown() })
  return answer.ok ? answer.value.rpcs : []
}
