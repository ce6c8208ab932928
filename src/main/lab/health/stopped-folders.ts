/** While stopped nodes have lost keys on disk, finds out whose folder is gone. No event tells of that. */
import type { Id } from '../../../shared/ring/ids'
import type { HostClient } from '../host-client'
import type { LabModel } from '../state/model'

/** Time between checks. */
const ROUND_MS = 1000

export class StoppedFolders {
  readonly #model: LabModel
  readonly #host: HostClient
  #cancelRound: (() => void) | null = null
  #isClosed = false

  constructor(model: LabModel, host: HostClient) {
    this.#model = model
    this.#host = host
    model.observe({ onHostBatch: () => this.#schedule(0) })
  }

  close(): void {
    this.#isClosed = true
    this.#cancelRound?.()
  }

  get #holders(): Id[] {
    return this.#model.losses.onDisk(this.#model.nodes).map(({ node }) => node)
  }

  #schedule(delayMs: number): void {
    if (this.#isClosed || this.#cancelRound !== null) return
    if (this.#holders.length === 0) return this.#report([])
    this.#cancelRound = this.#model.timers.deadline(delayMs, () => void this.#round())
  }

  async #round(): Promise<void> {
    // The host may exit during the check.
    const intact = (await this.#host.callIfUp('session', {}).catch(() => undefined))?.intact
    this.#cancelRound = null
    if (!this.#isClosed && intact !== undefined) this.#report(this.#holders.filter((node) => !intact.includes(node)))
    this.#schedule(ROUND_MS)
  }

  #report(folderless: Id[]): void {
    if (String(folderless) !== String(this.#model.findings.folderless ?? [])) this.#model.setFindings({ folderless })
  }
}
