/** Words for the lab's tasks. Pure. */
import type { TaskView } from '../../../shared/model/types'
import { count } from '../../../shared/util/words'

export const isExport = ({ kind }: TaskView): boolean => kind === 'export'

/** Whether the end of its ring has cancelled a task. */
export const isCutOff = ({ reasonCode }: TaskView): boolean => reasonCode === 'ring-ended'

/** Why a task did not finish; null if it did, or if the user cancelled it. */
export function unfinishedWords(task: TaskView): string | null {
  const { title, state, done, reason = 'failed' } = task
  if (isCutOff(task)) return `${title}: cancelled after ${count(done)}, because ${reason}`
  return state === 'failed' ? `${title}: ${reason}` : null
}
