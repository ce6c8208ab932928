import { useEffect } from 'react'
import type { TaskView } from '../../shared/model/types'
import { count } from '../../shared/util/words'
import { isCutOff, unfinishedWords } from '../state/text/tasks'
import { toast } from '../actions/window'
import { shallowEqual, useLab, useWindow, windowStore } from '../state/window/lab'
import { cancelTask } from '../actions/lab'

const isRunning = ({ state }: TaskView): boolean => state === 'running'

/** Long-running tasks, each with its progress and a Cancel button. */
export function Tasks() {
  const tasks = useLab((lab) => lab.tasks)
  const isTemporary = useLab((lab) => lab.aside !== undefined)
  // A restore runs while the window still shows its file.
  const running = useWindow(({ live }) => live.tasks.filter(isRunning), shallowEqual)
  if (running.length > 0) return <TaskList running={running} className="task-line" />
  // Tasks fill a lesson's ring and the one that returns. They must not hide what the lesson cut off.
  const last = tasks.findLast(({ state, kind }) => state !== 'done' || !(isTemporary || kind === 'restore'))
  const words = last === undefined ? null : unfinishedWords(last)
  return words === null ? null : (
    <p className="task-line tone-bad" role="alert">
      {words}
    </p>
  )
}

/** Shows a toast for each task that the end of its ring cuts off. */
export function useCutOffWarning(): void {
  useEffect(() => {
    let before = windowStore.get().live.tasks
    return windowStore.subscribe(() => {
      const [old, { tasks }] = [before, windowStore.get().live]
      before = tasks
      if (tasks === old) return
      for (const task of tasks.filter(isCutOff))
        if (old.some((one) => one.task === task.task && !isCutOff(one))) toast('warn', `${unfinishedWords(task)}.`)
    })
  }, [])
}

/** The running tasks, for the corner of the window, unless the Keys table or a dialog already shows them. */
export function useUnseenTasks(): readonly TaskView[] {
  return useWindow(({ live, preferences, sheet }) => {
    const isShown = sheet === 'records' || (preferences.drawerOpen && preferences.drawerPanel === 'keys')
    return isShown ? [] : live.tasks.filter(isRunning)
  }, shallowEqual)
}

/** One row of class `className` per task. */
export function TaskList({ running, className }: { running: readonly TaskView[]; className: string }) {
  return (
    <ul className="task-list" aria-label="Running tasks">
      {running.map((task) => (
        <li key={task.task} className={className}>
          <span>{task.isReturn ? 'Bringing your ring back' : task.title}</span>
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
          {task.isReturn ? null : (
            <button type="button" className="button small presenter-only" onClick={() => void cancelTask(task)}>
              Cancel
            </button>
          )}
        </li>
      ))}
    </ul>
  )
}
