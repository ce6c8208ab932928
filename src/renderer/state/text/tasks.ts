/** Words for the lab's tasks. Pure. */
import { RING_ENDED, type TaskView } from '../../../shared/model/types'
import { count } from '../../../shared/util/words'

/** The lab does not mark its exports, so the window knows them by their titles. */
export const isExport = ({ title }: TaskView): boolean => title.startsWith('Export ')

/** Whether the end of its ring has cancelled a task. */
export const isCutOff = ({ state, reason = '' }: TaskView): boolean =>
  state === 'cancelled' && reason.startsWith(RING_ENDED)

/** Why a task did not finish; null if it did, or if the user cancelled it. */
export function unfinishedWords(task: TaskView): string | null {
  const { title, state, done, reason = 'failed' } = task
  if (isCutOff(task)) return `${title}: cancelled after ${count(done)}, because ${reason}`
  return state === 'failed' ? `${title}: ${reason}` : null
}
