/** While a running node's folder is deleted, finds out whether a crash and a restart of that node would lose no key. */
import type { Id } from '../../../shared/ring/ids'
import type { HostClient } from '../host-client'
import type { LabModel } from '../state/model'
import { hasLostFolder } from './unserved'

/** Time between checks. A node notices that its folder is gone only when it writes, so no event tells of the others. */
const ROUND_MS = 1000

export class DeletedFolders {
  readonly #model: LabModel
  readonly #host: HostClient
  #cancelRound: (() => void) | null = null
  #isClosed = false

  constructor(model: LabModel, host: HostClient) {
    this.#model = model
    this.#host = host
    model.observe({
      onHostBatch: ({ nodes }) => {
        if (nodes.some(hasLostFolder)) this.#schedule(0)
      }
    })
  }

  close(): void {
    this.#isClosed = true
    this.#cancelRound?.()
  }

  #schedule(delayMs: number): void {
    if (this.#isClosed || this.#cancelRound !== null) return
    if (!this.#model.live().some(hasLostFolder)) return this.#report([])
    this.#cancelRound = this.#model.timers.deadline(delayMs, () => void this.#round())
  }

  async #round(): Promise<void> {
    // The host may exit during the check.
    const nodes = await this.#restartable().catch(() => [])
    this.#cancelRound = null
    if (!this.#isClosed) this.#report(nodes)
    this.#schedule(ROUND_MS)
  }

  #report(restartable: Id[]): void {
    if (String(restartable) !== String(this.#model.findings.restartable ?? [])) this.#model.setFindings({ restartable })
  }

  async #restartable(): Promise<Id[]> {
    const folder = await this.#host.callIfUp('session', {})
    // No node restarts once the whole data folder is gone.
    if (folder?.session == null || folder.isDeleted === true) return []
    const listed = new Set(folder.session.nodes.map(({ id }) => id))
    const unsafe = [...this.#model.nodes.values()].filter(
      ({ id, state, reason }) => state !== 'running' || reason !== undefined || folder.intact?.includes(id) !== true
    )
    const atRisk = await this.#host.callIfUp('keysAtRisk', { nodes: unsafe.map(({ id }) => id) })
    return atRisk?.keys === 0
      ? unsafe.filter((node) => listed.has(node.id) && hasLostFolder(node)).map(({ id }) => id)
      : []
  }
}
