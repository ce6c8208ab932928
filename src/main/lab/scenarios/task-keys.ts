/**
 * Finds the keys that bulk tasks wrote while actions were being recorded: only the host knows generated keys, and how
 * far a cancelled task came. Tasks that overlap count as one.
 */
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import type { FaultView } from '../../../shared/model/fault'
import type { LabState } from '../../../shared/model/types'
import type { Entry } from './scenario-steps'

export type Records = ReadonlyMap<string, SnapshotRecord>

/** More generated keys than this become a `generate` step, which takes one line. */
const MAX_LISTED = 1000

/** A `generate` step of `count` keys stands in for the records that are `unlisted`. */
export interface Written {
  listed: SnapshotRecord[]
  unlisted: SnapshotRecord[]
  count: number
}

export class TaskKeys {
  /** The records before the first task. */
  readonly before: Promise<Records>
  /** The steps of the commands that started the tasks, which precede the keys. */
  readonly steps: Entry[] = []
  /** How many of those commands are in progress. */
  commands = 0
  readonly #generated: { prefix: string; count: number; task: string | undefined }[] = []
  readonly #after = Promise.withResolvers<Records>()
  /** Whether the tasks wrote any key. It is known once `written` has resolved. */
  hasKeys = false
  /** Whether a fault ended during the tasks. They may have waited for that, and a scenario's puts would fail instead. */
  outlastedFault = false
  readonly #faults: readonly FaultView[]

  constructor(before: Promise<Records>, faults: readonly FaultView[]) {
    this.#faults = faults.filter(({ state }) => state === 'on')
    this.before = before
  }

  onGenerate(prefix: string, count: number, task?: string): void {
    this.#generated.push({ prefix, count, task })
  }

  /** The tasks have ended, or the recording has. */
  end(after: Promise<Records>, { tasks, faults }: Pick<LabState, 'tasks' | 'faults'>): void {
    this.outlastedFault = this.#faults.some(({ fault }) => !faults.some((one) => one.fault === fault))
    for (const one of this.#generated) one.count = tasks.find(({ task }) => task === one.task)?.done ?? one.count
    this.#after.resolve(after)
  }

  /** Resolves after `end`. */
  async written(): Promise<Written> {
    const [before, after] = [await this.before, await this.#after.promise]
    const written = [...after.values()].filter(({ key, version }) => before.get(key)?.version !== version)
    const large = this.#generated.filter(({ count }) => count > MAX_LISTED)
    const isUnlisted = ({ key }: SnapshotRecord): boolean =>
      large.some(({ prefix }) => key.startsWith(prefix) && /^\d+$/.test(key.slice(prefix.length)))
    this.hasKeys = written.length + large.length > 0
    return {
      listed: written.filter((record) => !isUnlisted(record)),
      unlisted: written.filter(isUnlisted),
      count: large.reduce((sum, { count }) => sum + count, 0)
    }
  }
}
