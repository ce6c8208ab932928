/** A task that several hosts do together, as one. */
import type { TaskView } from '../../../shared/model'
import { widthOf } from '../bulk'
import type { BulkEntry, BulkRequest, HostBatch } from '../protocol'
import type { PoolHost } from './threads'

type Part = BulkRequest['source']

/** Takes a source apart, one part for each host. All entries of one key stay together, in their order. `after`: the last number in use. */
function partsOf(source: Part, count: number, after: number): Part[] {
  if (source.kind === 'entries') {
    const parts = Array.from({ length: count }, (): BulkEntry[] => [])
    for (const entry of source.entries) parts[placeOf(entry.key, count)]?.push(entry)
    return parts.map((entries) => ({ kind: 'entries', entries }))
  }
  const { count: total, prefix } = source
  const width = widthOf(after + total)
  return Array.from({ length: count }, (_, i) => {
    const share = Math.floor(((i + 1) * total) / count) - Math.floor((i * total) / count)
    const part: Part = { kind: 'generate', count: share, prefix, after, width }
    after += share
    return part
  })
}

function placeOf(key: string, count: number): number {
  let sum = 0
  for (let i = 0; i < key.length; i++) sum = (sum * 31 + key.charCodeAt(i)) >>> 0
  return sum % count
}

/** Done when all parts are, and ended when one of them ended otherwise. */
function wholeOf(parts: readonly TaskView[], total: number): TaskView {
  const [first] = parts as [TaskView]
  const ended = parts.find(({ state }) => state === 'failed') ?? parts.find(({ state }) => state === 'cancelled')
  const isRunning = parts.some(({ state }) => state === 'running')
  const { task, title } = first
  return {
    task,
    title,
    done: parts.reduce((sum, { done }) => sum + done, 0),
    total,
    state: ended?.state ?? (isRunning ? 'running' : 'done'),
    startedAtMs: Math.min(...parts.map(({ startedAtMs }) => startedAtMs)),
    ...(ended?.reason === undefined ? {} : { reason: ended.reason })
  }
}

interface Split {
  readonly total: number
  readonly members: readonly PoolHost[]
  readonly parts: Map<PoolHost, TaskView>
  /** Whether the hosts have been asked, and somebody cancelled it before that. */
  isBegun: boolean
  isCancelled: boolean
}

/** Tasks under way, by name. */
export class SplitTasks {
  readonly #running = new Map<string, Split>()

  /** Runs a task in these hosts; resolves to how it ended. `last`: the largest number in use behind a prefix. */
  async run(
    request: BulkRequest,
    members: readonly PoolHost[],
    last: (prefix: string) => Promise<number>
  ): Promise<TaskView> {
    const { task, title, source } = request
    const total = source.kind === 'entries' ? source.entries.length : source.count
    const split: Split = { total, members, parts: new Map(), isBegun: false, isCancelled: false }
    this.#running.set(task, split)
    try {
      const after = source.kind === 'generate' ? await last(source.prefix) : 0
      if (split.isCancelled) return { task, title, done: 0, total, state: 'cancelled', startedAtMs: 0 }
      const parts = partsOf(source, members.length, after)
      split.isBegun = true
      const ended = await Promise.all(
        members.map(({ host }, i) =>
          host.call('bulk', { ...request, source: parts[i] as Part }).then((one) => one.task)
        )
      )
      return wholeOf(ended, total)
    } finally {
      this.#running.delete(task)
    }
  }

  /** Whether the task is under way here; it ends then. */
  async cancel(task: string): Promise<boolean> {
    const split = this.#running.get(task)
    if (split === undefined) return false
    split.isCancelled = true
    // A part that has ended needs no end.
    if (split.isBegun) await Promise.allSettled(split.members.map(({ host }) => host.call('cancel', { task })))
    return true
  }

  /** A host's batch, with whole tasks in the place of their parts. */
  onBatch(member: PoolHost, batch: HostBatch): HostBatch {
    if (this.#running.size === 0 || batch.tasks.length === 0) return batch
    return { ...batch, tasks: batch.tasks.map((view) => this.#enter(member, view)) }
  }

  /** A host is gone: what it had to do of each task is not done. */
  ended(member: PoolHost, reason: string): TaskView[] {
    return [...this.#running.values()].flatMap(({ parts }) => {
      const view = parts.get(member)
      return view?.state === 'running' ? [this.#enter(member, { ...view, state: 'failed', reason })] : []
    })
  }

  #enter(member: PoolHost, view: TaskView): TaskView {
    const split = this.#running.get(view.task)
    if (split === undefined) return view
    split.parts.set(member, view)
    const whole = wholeOf([...split.parts.values()], split.total)
    // Where one part failed the others need not go on.
    if (view.state === 'failed') void this.cancel(view.task)
    return whole
  }
}
