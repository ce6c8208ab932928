/** Long-running tasks of the lab itself. Windows watch and cancel them like the host's tasks. */
import type { TaskView } from '../../shared/model/types'
import { failureOf, LabFailure } from '../host/protocol/failure'
import type { LabContext } from './lab-context'

/** Abort controllers of each lab's running tasks, by task name. */
const running = new WeakMap<LabContext, Map<string, AbortController>>()

/** Runs `work` as a task. It reports through `onProgress`; `stop` is aborted when the user cancels. */
export async function asTask<T>(
  lab: LabContext,
  title: string,
  work: (onProgress: (done: number, total: number) => void, stop: AbortSignal) => Promise<T>
): Promise<T> {
  const { model } = lab
  const stop = new AbortController()
  const controllers = running.get(lab) ?? new Map<string, AbortController>()
  running.set(lab, controllers)
  let view: TaskView = { task: lab.newTask(), title, done: 0, total: 0, state: 'running', startedAtMs: model.atMs() }
  const show = (changes: Partial<TaskView>): void => model.setTask((view = { ...view, ...changes }))
  controllers.set(view.task, stop)
  show({})
  try {
    const result = await work((done, total) => show({ done, total }), stop.signal)
    if (stop.signal.aborted) throw new LabFailure('cancelled', `${title.toLowerCase()}: cancelled`)
    show({ state: 'done', done: view.total })
    return result
  } catch (cause) {
    show(stop.signal.aborted ? { state: 'cancelled' } : { state: 'failed', reason: failureOf(cause).message })
    throw cause
  } finally {
    controllers.delete(view.task)
  }
}

/** Cancels one of the lab's own tasks. Returns false if it has none of this name. */
export function cancelLabTask(lab: LabContext, task: string): boolean {
  const stop = running.get(lab)?.get(task)
  stop?.abort()
  return stop !== undefined
}
