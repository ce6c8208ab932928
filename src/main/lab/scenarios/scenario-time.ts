/** The time of a scenario's waits and limits. It stands still while the ring is paused, unless by the scenario itself. */
import type { ClockView } from '../../../shared/model/types'
import type { LabClient } from '../../scenario/lab-driver'
import { ScaledTime } from '../../util/scaled-time'
import type { Timers } from '../../util/timers'
import type { LabModel } from '../state/model'

export class ScenarioTime {
  /** Only `now` stands still, so that a paused scenario still notices *Next* and the results of single steps. */
  readonly timers: Timers
  readonly close: () => void
  readonly #model: LabModel
  readonly #time: ScaledTime
  /** The clock as the scenario last set it. */
  #own: ClockView | null = null

  constructor(model: LabModel) {
    const { timers } = model
    this.#model = model
    this.#time = new ScaledTime(timers)
    this.timers = {
      now: () => this.#time.now(),
      wall: () => timers.wall(),
      deadline: (ms, task) => timers.deadline(ms, task),
      background: (ms, task) => timers.background(ms, task),
      soon: (task) => timers.soon(task)
    }
    this.close = model.subscribe(() => this.#follow())
  }

  /** Wraps the scenario's client, to tell its pauses from the reader's. */
  watching(client: LabClient): LabClient {
    return {
      ...client,
      call: async (command, request, meant) => {
        const reply = await client.call(command, request, meant)
        if (command.startsWith('clock.')) this.#own = this.#model.clock
        this.#follow()
        return reply
      }
    }
  }

  #follow(): void {
    const { clock } = this.#model
    this.#time.setSpeed(clock.paused && clock !== this.#own ? 0 : 1)
  }
}
