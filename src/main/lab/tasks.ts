/** Long-running tasks of the lab itself. Windows watch and cancel them like the host's tasks. */
import type { TaskView } from '../../shared/model/types'
import { failureOf, LabFailure } from '../host/protocol/failure'
import type { LabModel } from './state/model'

/** Ends a command whose task was cancelled. The task shows that, so it is not logged as an error. */
export class TaskCancelled extends LabFailure {
  constructor(message: string) {
    super('cancelled', message)
  }
}

export class LabTasks {
  readonly #model: LabModel
  /** The controllers of the running tasks, by name. */
  readonly #running = new Map<string, AbortController>()
  #count = 0

  constructor(model: LabModel) {
    this.#model = model
  }

  /** A unique name, also for a task of the host. */
  newName(): string {
    return `task-${++this.#count}`
  }

  /** Runs `work` as the task of an export. It reports through `onProgress`; `stop` is aborted when the user cancels. */
  async runExport<T>(
    title: string,
    work: (onProgress: (done: number, total: number) => void, stop: AbortSignal) => Promise<T>
  ): Promise<T> {
    const model = this.#model
    const stop = new AbortController()
    let view: TaskView = {
      task: this.newName(),
      title,
      kind: 'export',
      done: 0,
      total: 0,
      state: 'running',
      startedAtMs: model.atMs()
    }
    const show = (changes: Partial<TaskView>): void => model.setTask((view = { ...view, ...changes }))
    this.#running.set(view.task, stop)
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
      this.#running.delete(view.task)
    }
  }

  /** Returns false if no task of this name is running here. */
  cancel(task: string): boolean {
    const stop = this.#running.get(task)
    stop?.abort()
    return stop !== undefined
  }
}
