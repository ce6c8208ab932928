/** The `reason` of a cancelled bulk task, which counts the puts that were sent and not acknowledged. */
import type { TaskView } from '../../../shared/model/types'

/** The reason for this many puts; undefined for none. */
export function inDoubtReason(puts: number): string | undefined {
  return puts === 0 ? undefined : `${puts} ${puts === 1 ? 'put' : 'puts'} in doubt`
}

/** How many keys a cancelled task may have stored beyond its `done`. */
export function putsInDoubt({ reason = '' }: TaskView): number {
  return Number(/(\d+) puts? in doubt$/.exec(reason)?.[1] ?? 0)
}
