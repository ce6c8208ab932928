/**
 * The actions of a recording, in the order in which they began. They become steps only when it stops, because a step
 * depends on the action that follows it.
 */
import { MAX_STEPS } from '../../../shared/formats/scenario'
import { isIdealLevel } from '../../../shared/model/settled'
import { withoutSlowMotion } from '../../../shared/model/slow-motion'
import type { LabState } from '../../../shared/model/types'
import { RunClock } from '../history/run-clock'
import type { LabModel } from '../state/model'
import { paced, type TimedAction } from './action-pace'
import type { ActionTime, ScenarioRecorder } from './scenario-recorder'

type Writer = (time: ActionTime) => void | Promise<void>

export interface Action extends TimedAction {
  /** Writes its steps; null while they are unknown. */
  record: Writer | null
  /** It adds no step of its own. */
  isNote: boolean
  /** Whether the ring would become ideal after it. */
  endsIdeal: boolean
}

/** Far more actions than a file holds. A script may send millions, and the later ones are only counted. */
const MAX_ACTIONS = 10 * MAX_STEPS

export class ActionLog {
  readonly clock: RunClock
  readonly #model: LabModel
  readonly #actions = new Set<Action>()
  readonly #startsIdeal: boolean
  #dropped = 0

  /** `start` is the state in which the recording starts. */
  constructor(model: LabModel, start: LabState) {
    this.#model = model
    this.clock = new RunClock(start, start.atMs)
    this.#startsIdeal = this.#endsIdeal
  }

  /** Reserves the place of an action that begins now. */
  begin(fields: Pick<Action, 'isSettled'> & Partial<Action>): Action {
    const times = { atMs: this.#model.atMs(), endedAtMs: Infinity }
    const action = { ...times, record: null, isNote: false, endsIdeal: this.#endsIdeal, ...fields }
    this.#actions.add(action)
    return action
  }

  /** Notes that an action has ended now. */
  end(action: Action): void {
    action.endedAtMs = this.#model.atMs()
    action.endsIdeal = this.#endsIdeal
    if (this.#actions.size <= MAX_ACTIONS) return
    this.discard(action)
    if (action.record !== null && !action.isNote) this.#dropped++
  }

  /** Forgets an action that changed nothing. */
  discard(action: Action): void {
    this.#actions.delete(action)
  }

  /** Adds the writing of many keys. */
  addBulk(record: Writer): void {
    this.end(this.begin({ isSettled: true, isBulk: true, record }))
  }

  /** Calls `record` at this place among the steps. */
  note(record: Writer): void {
    this.end(this.begin({ isSettled: true, isNote: true, record }))
  }

  /** Writes all actions. Resolves to whether the ring would become ideal after the last step. */
  async writeTo(recorder: ScenarioRecorder): Promise<boolean> {
    const { clock } = this
    const actions = [...this.#actions].filter(({ record }) => record !== null)
    if (actions.length < this.#actions.size) recorder.omit('an action that had not finished')
    const withSteps = actions.filter(({ isNote }) => !isNote)
    const paces = paced(withSteps, clock.switches)
    let [endsIdeal, lastEndMs] = [this.#startsIdeal, -Infinity]
    for (const action of actions) {
      const { switches = [], isOverlapped = false } = paces.get(action) ?? {}
      for (const { atMs, isSlow } of recorder.isFull ? [] : switches)
        recorder.add([{ slowMessages: isSlow }], { ms: clock.elapsedMs(atMs) })
      const endedAtMs = action.endedAtMs === Infinity ? action.atMs : action.endedAtMs
      await action.record?.({ ms: clock.elapsedMs(action.atMs), endMs: clock.elapsedMs(endedAtMs), isOverlapped })
      if (!recorder.isFull && endedAtMs >= lastEndMs) [endsIdeal, lastEndMs] = [action.endsIdeal, endedAtMs]
    }
    recorder.drop(this.#dropped)
    return endsIdeal
  }

  get #endsIdeal(): boolean {
    const { health, faults, clock } = this.#model
    const { paused, rate } = withoutSlowMotion(clock)
    const isUndisturbed = faults.every(({ state }) => state === 'waiting') && !paused && rate === 1
    const staysIdeal = isIdealLevel(health.level) && faults.every(({ what }) => ['hang', 'delay'].includes(what.kind))
    return health.live > 0 && (isUndisturbed || staysIdeal)
  }
}
