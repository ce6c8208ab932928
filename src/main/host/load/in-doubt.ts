/** What a cancelled bulk task says about its puts that were sent and not acknowledged. */
import type { TaskView } from '../../../shared/model/types'

/** The fields of a task with this many puts in doubt. */
export function inDoubtFields(puts: number): Pick<TaskView, 'reason' | 'inDoubt'> {
  return puts === 0 ? {} : { reason: `${puts} ${puts === 1 ? 'put' : 'puts'} in doubt`, inDoubt: puts }
}
