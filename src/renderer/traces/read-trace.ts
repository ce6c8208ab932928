/** The calls of a trace with all that the record knows of them: also what of each was queue and what was handler. */
import type { TracedRpc } from '../../shared/recording/rpc-columns'
import { sendRequest } from '../state/session'
import { recordShown } from '../state/lab'

/** The calls by their start; none where the record has none of them any more. `nearMs`: when it was about. */
export async function readTrace(trace: number, nearMs: number | null): Promise<readonly TracedRpc[]> {
  const answer = await sendRequest('record.trace', { trace, ...(nearMs === null ? {} : { nearMs }), ...recordShown() })
  return answer.ok ? answer.value.rpcs : []
}
