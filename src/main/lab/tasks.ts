/** Long work of the lab itself, which windows watch and cancel as they do that of the nodes. */
import type { TaskView } from '../../shared/model'
import { failureOf, LabFailure } from '../host/failure'
import type { LabContext } from './lab-context'

/** How to stop those under way, by their names. */
const running = new WeakMap<LabContext, Map<string, AbortController>>()
let count = 0

/** A name that no task had. */
export const newTask = (): string => `task-${++count}`

/** Does `work` as a task: `tell` says how far it is, `stop` that somebody cancelled it. */
export async function asTask<T>(
  lab: LabContext,
  title: string,
  work: (tell: (done: number, total: number) => void, stop: AbortSignal) => Promise<T>
): Promise<T> {
  const { model } = lab
  const stop = new AbortController()
  const mine = running.get(lab) ?? new Map<string, AbortController>()
  running.set(lab, mine)
  let view: TaskView = { task: newTask(), title, done: 0, total: 0, state: 'running', startedAtMs: model.atMs() }
  const show = (changes: Partial<TaskView>): void => model.setTask((view = { ...view, ...changes }))
  mine.set(view.task, stop)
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
    mine.delete(view.task)
  }
}

/** Cancels a task of the lab itself; false when it has none of this name. */
export function cancelLabTask(lab: LabContext, task: string): boolean {
  const stop = running.get(lab)?.get(task)
  stop?.abort()
  return stop !== undefined
}
