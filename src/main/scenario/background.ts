/** The actions of steps with `"wait": false`, which go on while the next steps run. */
import type { NodeState } from '../../shared/model/types'
import type { Id } from '../../shared/ring/ids'
import { messageOf } from '../../shared/util/errors'
import { DEFAULT_WITHIN_MS, type ScenarioDriver } from './driver'

/** A node's state may be reported this long after the failure that its crash caused. */
export const REPORT_MS = 200

/** The node that an action moves, and the test of its state that tells when the action has begun. */
export interface Moved {
  id: Id
  isLeaving: boolean
  hasBegun(state: NodeState | undefined): boolean
}

export class Background {
  /** One message per failed action, with its step number. */
  readonly failures: string[] = []
  /** The step of the first of them. */
  failedStep: number | undefined
  /** The nodes that steps have crashed, in order. One may be up again before its state is read. */
  readonly crashed: Id[] = []
  readonly #driver: ScenarioDriver
  /** The node that each action moves, if any. */
  readonly #running = new Map<Promise<void>, Moved | undefined>()

  constructor(driver: ScenarioDriver) {
    this.#driver = driver
  }

  /** Resolves once the action has begun, so that the next step finds its node. A crash of that node is no failure. */
  async start(step: number, action: Promise<unknown>, node?: Moved): Promise<void> {
    const crashes = this.crashed.length
    const hasCrashed = async ({ id }: Moved): Promise<boolean> =>
      this.crashed.includes(id, crashes) || this.#driver.until(() => this.#stateOf(id) === 'crashed', REPORT_MS)
    const ended: Promise<void> = action
      .catch(async (cause: unknown) => {
        if (node === undefined || !(await hasCrashed(node))) throw cause
      })
      .catch((cause: unknown) => {
        this.failedStep ??= step
        this.failures.push(`step ${step}: ${messageOf(cause)}`)
      })
      .then(() => void this.#running.delete(ended))
    this.#running.set(ended, node)
    if (node !== undefined) await this.#waitFor(ended, () => node.hasBegun(this.#stateOf(node.id)))
  }

  /** Waits until the node has finished joining. A replay may be slower than the run that was recorded. */
  arrival(id: Id): Promise<void> {
    return this.#endOf((moved) => moved.id === id && !moved.isLeaving)
  }

  /** Waits until the node has finished joining or leaving. */
  rest(id: Id): Promise<void> {
    return this.#endOf((moved) => moved.id === id)
  }

  /** Waits for the actions that are still running. A fault may hold one up for good, so the wait is limited. */
  async end(): Promise<void> {
    if (this.#running.size > 0) await this.#waitFor(Promise.all(this.#running.keys()), () => false)
  }

  async #endOf(isAwaited: (moved: Moved) => boolean): Promise<void> {
    for (const [ended, moved] of [...this.#running])
      if (moved !== undefined && isAwaited(moved)) await this.#waitFor(ended, () => false)
  }

  async #waitFor(work: Promise<unknown>, isEnough: () => boolean): Promise<void> {
    let isOver = false
    await Promise.race([work, this.#driver.until(() => isOver || isEnough(), DEFAULT_WITHIN_MS)])
    isOver = true
  }

  #stateOf(id: Id): NodeState | undefined {
    return this.#driver.nodes().find((node) => node.id === id)?.state
  }
}
