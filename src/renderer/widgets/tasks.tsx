import type { TaskView } from '../../shared/model/types'
import { count } from '../../shared/util/words'
import { shallowEqual, useLab, useWindow } from '../state/window/lab'
import { cancelTask } from '../actions/lab'

/** Long-running tasks, each with its progress and a Cancel button. */
export function Tasks() {
  const tasks = useLab((lab) => lab.tasks)
  const running = tasks.filter((task) => task.state === 'running')
  const last = tasks.at(-1)
  if (running.length === 0 && last?.state !== 'failed') return null
  if (running.length === 0 && last !== undefined)
    return <p className="task-line tone-bad" role="alert">{`${last.title}: ${last.reason ?? 'failed'}`}</p>
  return <TaskList running={running} className="task-line" />
}

/** The running tasks, for the corner of the window, unless the Keys table or a dialog already shows them. */
export function useUnseenTasks(): readonly TaskView[] {
  return useWindow(({ live, preferences, sheet }) => {
    const isShown = sheet === 'records' || (preferences.drawerOpen && preferences.drawerPanel === 'keys')
    return isShown ? [] : live.tasks.filter((task) => task.state === 'running')
  }, shallowEqual)
}

/** One row of class `className` per task. */
export function TaskList({ running, className }: { running: readonly TaskView[]; className: string }) {
  return (
    <ul className="task-list" aria-label="Running tasks">
      {running.map((task) => (
        <li key={task.task} className={className}>
          <span>{task.title}</span>
          <span
            className="progress"
            role="progressbar"
            aria-label={task.title}
            aria-valuemin={0}
            aria-valuemax={task.total}
            aria-valuenow={task.done}
          >
            <span style={{ width: `${task.total === 0 ? 0 : (task.done / task.total) * 100}%` }} />
          </span>
          <span className="hint">{`${count(task.done)} of ${count(task.total)}`}</span>
          <button type="button" className="button small presenter-only" onClick={() => void cancelTask(task.task)}>
            Cancel
          </button>
        </li>
      ))}
    </ul>
  )
}
