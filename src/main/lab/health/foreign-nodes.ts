/**
 * Polls the ring's foreign nodes with harmless queries, for as long as there are any. The window shows the pointers
 * that they report and the protocol rules that they violate.
 */
import type { Id } from '../../../shared/ring/ids'
import type { ForeignNodeView } from '../../../shared/model/types'
import { TorusClient } from '../../interop/torus/client'
import { TorusPeer } from '../../interop/torus/peer'
import type { ForeignNodeReport } from './monitor'
import type { LabModel } from '../state/model'
import { Repeated } from '../../interop/conformance/persistent-violations'
import { checkAmongOthers, checkIdentity, checkPosition, checkRoute } from '../../interop/conformance/identity-checks'
import { ConformanceSession } from '../../interop/conformance/session'

/** Time between rounds, and the timeout for a Torus node. */
const ROUND_MS = 1000
const TIMEOUT_MS = 3000
/** Foreign nodes polled per round. The rest wait for the next round. */
const AT_ONCE = 16

type Peer = Pick<ForeignNodeView, 'id' | 'address' | 'kind'>

export class ForeignNodeMonitor {
  readonly #model: LabModel
  readonly #stop: () => void
  readonly #torus: TorusClient
  readonly #custom = new Map<Id, { session: ConformanceSession; repeated: Repeated }>()
  #reports = new Map<Id, ForeignNodeReport>()
  #known: readonly Peer[] = []
  #timer: NodeJS.Timeout | null = null
  #isPolling = false
  #isClosed = false

  /** `torusToken` is the token that Torus nodes require. */
  constructor(model: LabModel, torusToken = '') {
    this.#model = model
    this.#torus = new TorusClient(torusToken)
    this.#stop = model.subscribe((update) => {
      const health = update.kind === 'state' ? update.state.health : update.health
      if (health !== undefined) this.#meet(health.strangers ?? [])
    })
  }

  close(): void {
    this.#isClosed = true
    this.#stop()
    if (this.#timer !== null) clearTimeout(this.#timer)
    for (const one of this.#known) this.#forget(one)
  }

  #meet(foreignNodes: readonly Peer[]): void {
    const ids = new Set(foreignNodes.map(({ id }) => id))
    for (const one of this.#known) if (!ids.has(one.id)) this.#forget(one)
    this.#known = foreignNodes
    if (foreignNodes.length > 0 && this.#timer === null && !this.#isPolling) void this.#round()
  }

  async #round(): Promise<void> {
    this.#timer = null
    this.#isPolling = true
    const polled = this.#known.slice(0, AT_ONCE)
    const before = JSON.stringify([...this.#reports])
    const answers = await Promise.all(polled.map((one) => this.#poll(one)))
    this.#isPolling = false
    if (this.#isClosed) return
    const isKnown = new Set(this.#known.map(({ id }) => id))
    for (const [i, { id }] of polled.entries())
      if (isKnown.has(id)) this.#reports.set(id, answers[i] as ForeignNodeReport)
    if (this.#known.length > AT_ONCE) this.#known = [...this.#known.slice(AT_ONCE), ...polled]
    // Set the timer before publishing: a subscriber may find that no foreign node is left.
    if (this.#known.length > 0) this.#timer = setTimeout(() => void this.#round(), ROUND_MS)
    if (JSON.stringify([...this.#reports]) !== before) this.#model.setFindings({ reports: new Map(this.#reports) })
  }

  async #poll({ id, address, kind }: Peer): Promise<ForeignNodeReport> {
    const before = this.#reports.get(id) ?? { predecessor: null, successors: [], flaws: [] }
    try {
      if (kind === 'own') return await this.#pollCustom(id, address, before)
      const { predecessor, successors } = await new TorusPeer(this.#torus, Date.now).position(address, TIMEOUT_MS)
      return { predecessor: predecessor?.id ?? null, successors: successors.map((one) => one.id), flaws: [] }
    } catch {
      // A Torus node did not answer, or the node was forgotten in the meantime.
      return before
    }
  }

  async #pollCustom(id: Id, address: string, before: ForeignNodeReport): Promise<ForeignNodeReport> {
    const custom = this.#custom.get(id) ?? { session: new ConformanceSession(address), repeated: new Repeated() }
    this.#custom.set(id, custom)
    const { session } = custom
    const { truth, clock } = this.#model
    const around = { predecessor: truth.predecessorOf(id), next: truth.successorsOf(id)[0] }
    await checkIdentity(session)
    const position = session.id === id ? await checkPosition(session) : null
    if (position !== null) {
      await checkRoute(session, position)
      // While the clock is paused, no node informs it of its neighbours.
      if (!clock.paused) checkAmongOthers(session, position, around)
    }
    return {
      predecessor: position === null ? before.predecessor : position.predecessor.id,
      successors: position === null ? before.successors : position.successors.map((one) => one.id),
      flaws: custom.repeated.take(session.violations.splice(0), `${around.predecessor} ${around.next}`)
    }
  }

  #forget({ id, address }: Peer): void {
    this.#torus.forget(address)
    this.#custom.get(id)?.session.close()
    this.#custom.delete(id)
    this.#reports.delete(id)
  }
}
