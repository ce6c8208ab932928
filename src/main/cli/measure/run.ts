/** Plays one scenario in the simulator, and takes its figures. */
import type { Scenario } from '../../../shared/formats/scenario'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { type Figures, figuresOf, survivingKeysOf } from '../../../shared/model/figures'
import { foldBatch } from '../../../shared/model/lab-state'
import type { Batch } from '../../../shared/model/schemas/stream'
import { isSettled } from '../../../shared/model/settled'
import type { LabState } from '../../../shared/model/types'
import { VirtualLab } from '../../lab/virtual-lab'
import type { Meter } from '../../scenario/engine'
import { sleep } from '../../util/timers'
import { playSimulated } from '../commands/scenario-run'

const SETTLE_LIMIT_MS = 60_000
/** A ring still looks settled until a fault on a link has made a call time out. */
const QUIET_MS = 5000
const POLL_MS = 100

export interface MeasuredRun {
  figures: Figures
  /** Empty if the run passed. */
  failures: readonly string[]
}

/** The scenario and its seed determine the result. */
export async function measureRun(
  scenario: Scenario,
  lab = new VirtualLab({ seed: scenario.seed })
): Promise<MeasuredRun> {
  const meter = new LabMeter(lab)
  const { failures } = await playSimulated(scenario, '', lab, meter)
  return { figures: meter.figures, failures }
}

class LabMeter implements Meter {
  figures: Figures = { keysLost: null, keysMoved: null, pointersMs: null, copiesMs: null, calls: null }
  readonly #lab: VirtualLab
  #start: { state: LabState; keys: SnapshotRecord[] } | null = null
  #batches: Batch[] = []
  #state!: LabState

  constructor(lab: VirtualLab) {
    this.#lab = lab
    lab.subscribe((update) => {
      this.#state = update.kind === 'state' ? update.state : foldBatch(this.#state, update)
      if (update.kind === 'batch') this.#batches.push(update)
    })
  }

  async fill(pairs: Parameters<Meter['fill']>[0]): Promise<void> {
    const entries = pairs.map(([key, data]) => ({ key, data, encoding: 'utf8' as const, ttlMs: 0 }))
    const source = { kind: 'entries', entries } as const
    const { task } = await this.#lab.callHost('bulk', { task: 'fill', title: 'Initial keys', from: null, source })
    if (task.state !== 'done') throw new Error(`keys could not be put: ${task.reason}`)
  }

  ready(): Promise<void> {
    return this.#settle(0)
  }

  async begin(): Promise<void> {
    const keys = await this.#keys()
    this.#batches = []
    this.#start = { state: this.#lab.model.state(), keys }
  }

  async end(): Promise<void> {
    if (this.#start === null) return
    await this.#settle(QUIET_MS)
    const keys = await this.#keys()
    const run = { state: this.#start.state, batches: this.#batches }
    this.figures = figuresOf({ ...run, survivingKeys: survivingKeysOf(run, this.#start.keys, keys) })
  }

  /** Also brings the state up to date, since the host holds routine calls back. */
  async #keys(): Promise<SnapshotRecord[]> {
    const { records } = await this.#lab.callHost('records', {})
    await this.#lab.callHost('sync', {})
    return records
  }

  /** Waits until the ring has been settled for `quietMs`, or the limit has passed. */
  async #settle(quietMs: number): Promise<void> {
    let unsettledMs = 0
    for (let waitedMs = POLL_MS; waitedMs <= SETTLE_LIMIT_MS; waitedMs += POLL_MS) {
      await sleep(this.#lab.time, POLL_MS)
      // Under a fault on a link, `all` does not wait for ranges to be taken over.
      if (!isSettled(this.#state, 'all') || !isSettled(this.#state, 'replicas')) unsettledMs = waitedMs
      else if (waitedMs - unsettledMs > quietMs) return
    }
  }
}
