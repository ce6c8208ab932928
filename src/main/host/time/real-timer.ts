/** Timeouts of the host itself. They run on real time, also while the lab has paused or suspended the nodes' clocks. */
import type { Clock } from '../../chord/ports'

export const REAL_TIMER: Pick<Clock, 'deadline'> = {
  deadline(ms, run) {
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  }
}
