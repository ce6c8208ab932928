/** Sets the protocol clock in the host and in the model, for commands and for slow motion. */
import type { ClockView } from '../../shared/model/types'
import type { ClockRequest } from '../host/protocol/operations'
import type { HostClient } from './host-client'
import type { LabModel } from './state/model'

interface LabClockDeps {
  readonly model: LabModel
  readonly host: HostClient
  readonly slowMotion: { close(): void }
  readonly faults: { retime(): void }
}

export class LabClock {
  readonly #lab: LabClockDeps
  #pending: ClockView | null = null
  /** How often slow motion has set the clock. */
  #slowClocks = 0

  constructor(lab: LabClockDeps) {
    this.#lab = lab
  }

  /** The clock that was requested last. The model shows it only once the host has confirmed it. */
  get requested(): ClockView {
    return this.#pending ?? this.#lab.model.clock
  }

  /** Sets the clock, first in the host and then in the model. This ends slow motion. */
  async set(clock: ClockView): Promise<void> {
    const { model, host, slowMotion, faults } = this.#lab
    const slowClocks = this.#slowClocks
    slowMotion.close()
    this.#pending = clock
    await host.call('clock', clock).finally(() => {
      if (this.#pending === clock) this.#pending = null
    })
    if (slowClocks !== this.#slowClocks) return
    model.setClock(clock)
    faults.retime()
  }

  /** The model gets this clock first, so that it is in slow motion whenever a host reports a flight. */
  async setSlow(request: ClockRequest): Promise<void> {
    const { model, host } = this.#lab
    const { wallLagMs: _lag, brakes: _brakes, brakedAtMs: _braked, ...clock } = request
    this.#slowClocks++
    this.#pending = null
    model.setClock(clock)
    await (clock.slow === undefined ? host.callIfUp('clock', request) : host.call('clock', request))
  }
}
