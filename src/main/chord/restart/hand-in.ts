/** The work of a node on a closed ring: it hands in its own records, and watches the nodes that have yet to. */
import { detach, pause } from '../timers'
import type { RestartParts } from './parts'
import { POLL_MS, pollMs } from './restart-steps'
import type { Folder } from './roster'

/** The pause between two attempts to hand in the records. */
const HAND_IN_MS = 50

export class HandIn {
  readonly #parts: RestartParts
  #isWatching = false
  #isHandingIn = false

  constructor(parts: RestartParts) {
    this.#parts = parts
  }

  /** Starts whatever the roster calls for. The node must be on a ring. */
  update(): void {
    const { clock, keeper, wait } = this.#parts
    if (!wait.isClosed) wait.setMissing([])
    else if (!this.#isWatching) detach(clock, this.#watchAwaited())
    if (keeper.isAwaited && !this.#isHandingIn) detach(clock, this.#handIn())
  }

  /** Finds out which of the awaited nodes have stopped again. */
  async #watchAwaited(): Promise<void> {
    const { ring, clock, keeper, exchange, wait } = this.#parts
    const awaited = (): Folder[] => keeper.roster.awaited.filter((folder) => folder !== keeper.own)
    this.#isWatching = true
    while (wait.isClosed && ring.isOnRing) {
      const queried = awaited()
      const found = await exchange.round(queried.map(({ node }) => node))
      const still = awaited().filter((folder) => queried.includes(folder))
      if (ring.isOnRing) wait.setMissing(exchange.missingAmong(still, found))
      await pause(clock, pollMs(found.length))
    }
    this.#isWatching = false
  }

  async #handIn(): Promise<void> {
    const { ring, clock, ranges, membership, keeper, wait } = this.#parts
    this.#isHandingIn = true
    while (keeper.isAwaited && ring.isOnRing) {
      const { era, awaited } = keeper.roster
      const expected = awaited.map(({ node }) => node.id)
      if (membership.state === 'running' && (await ranges.handIn(expected).catch(() => false))) keeper.handedIn(era)
      else await pause(clock, wait.missing.length > 0 ? POLL_MS : HAND_IN_MS)
    }
    this.#isHandingIn = false
  }
}
