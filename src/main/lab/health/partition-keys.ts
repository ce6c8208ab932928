/** While the network is partitioned, counts the keys that each side can write. */
import type { HealthView } from '../../../shared/model/types'
import type { HostClient } from '../host-client'
import type { LabModel } from '../state/model'
import { nameOfSide } from './monitor'
import { writableArcs } from './partitions'

/** Time between counts. The ranges that nodes serve keep changing while each side forms its own ring. */
const ROUND_MS = 500

export class PartitionKeys {
  readonly #model: LabModel
  readonly #host: HostClient
  readonly #stop: () => void
  #sides: NonNullable<HealthView['sides']> = []
  #cancelRound: (() => void) | null = null
  #lastSignature = ''

  constructor(model: LabModel, host: HostClient) {
    this.#model = model
    this.#host = host
    this.#stop = model.subscribe((update) => {
      const health = update.kind === 'state' ? update.state.health : update.health
      if (health === undefined) return
      this.#sides = health.sides ?? []
      if (this.#sides.length > 0)
        this.#cancelRound ??= model.timers.deadline(this.#lastSignature === '' ? 0 : ROUND_MS, () => void this.#round())
      else this.#lastSignature = ''
    })
  }

  close(): void {
    this.#stop()
    this.#cancelRound?.()
  }

  async #round(): Promise<void> {
    const sides = this.#sides.map(({ nodes }) => nodes)
    // The host may exit during the count, which leaves nothing to count.
    const counts = await Promise.all(sides.map((side) => this.#count(side))).catch(() => null)
    this.#cancelRound = null
    const signature = String(counts)
    if (counts === null || signature === this.#lastSignature || this.#sides.length === 0) return
    this.#lastSignature = signature
    this.#model.setFindings({ writes: new Map(sides.map((side, i) => [nameOfSide(side), counts[i] as number])) })
  }

  async #count(side: readonly string[]): Promise<number> {
    const whole = { search: '', node: null, offset: 0, limit: 0, sort: 'id', descending: false } as const
    const pages = writableArcs(side, this.#model.nodes).map((within) =>
      this.#host.callIfUp('keys', { ...whole, within })
    )
    return (await Promise.all(pages)).reduce((sum, page) => sum + (page?.total ?? 0), 0)
  }
}
