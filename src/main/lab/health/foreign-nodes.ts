/**
 * Asks the strangers on the ring about themselves, now and then and only what harms nobody, for as long as there are any:
 * the window shows them by their own word, with what they do wrong.
 */
import type { Id } from '../../../shared/ids'
import type { ForeignNodeView } from '../../../shared/model'
import { TorusClient } from '../../interop/torus/client'
import { TorusPeer } from '../../interop/torus/peer'
import type { ForeignNodeReport } from './monitor'
import type { LabModel } from '../state/model'
import { Repeated } from '../../interop/conformance/persistent-violations'
import { checkAmongOthers, checkIdentity, checkPosition, checkRoute } from '../../interop/conformance/identity-checks'
import { ConformanceSession } from '../../interop/conformance/session'

/** Time between two rounds, and how long a node of Torus may take to answer, ms. */
const ROUND_MS = 1000
const ANSWER_MS = 3000
/** Strangers asked in one round; of more, others have their turn in the next. */
const AT_ONCE = 16

type Told = Pick<ForeignNodeView, 'id' | 'address' | 'kind'>

export class ForeignNodeMonitor {
  readonly #model: LabModel
  readonly #stop: () => void
  readonly #torus: TorusClient
  readonly #own = new Map<Id, { session: ConformanceSession; repeated: Repeated }>()
  #reports = new Map<Id, ForeignNodeReport>()
  #known: readonly Told[] = []
  #timer: NodeJS.Timeout | null = null
  #isAsking = false
  #isClosed = false

  /** `torusToken` is what nodes of Torus want to see. */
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

  #meet(strangers: readonly Told[]): void {
    const ids = new Set(strangers.map(({ id }) => id))
    for (const one of this.#known) if (!ids.has(one.id)) this.#forget(one)
    this.#known = strangers
    if (strangers.length > 0 && this.#timer === null && !this.#isAsking) void this.#round()
  }

  async #round(): Promise<void> {
    this.#timer = null
    this.#isAsking = true
    const turn = this.#known.slice(0, AT_ONCE)
    const before = JSON.stringify([...this.#reports])
    const answers = await Promise.all(turn.map((one) => this.#ask(one)))
    this.#isAsking = false
    if (this.#isClosed) return
    const isKnown = new Set(this.#known.map(({ id }) => id))
    for (const [i, { id }] of turn.entries())
      if (isKnown.has(id)) this.#reports.set(id, answers[i] as ForeignNodeReport)
    if (this.#known.length > AT_ONCE) this.#known = [...this.#known.slice(AT_ONCE), ...turn]
    // Before telling: whoever hears it may find that there is nobody left to ask.
    if (this.#known.length > 0) this.#timer = setTimeout(() => void this.#round(), ROUND_MS)
    if (JSON.stringify([...this.#reports]) !== before) this.#model.setReports(new Map(this.#reports))
  }

  async #ask({ id, address, kind }: Told): Promise<ForeignNodeReport> {
    const before = this.#reports.get(id) ?? { predecessor: null, successors: [], flaws: [] }
    try {
      if (kind === 'own') return await this.#askOwn(id, address, before)
      const { predecessor, successors } = await new TorusPeer(this.#torus, Date.now).position(address, ANSWER_MS)
      return { predecessor: predecessor?.id ?? null, successors: successors.map((one) => one.id), flaws: [] }
    } catch {
      // A node of Torus that does not answer, or one that was forgotten meanwhile.
      return before
    }
  }

  async #askOwn(id: Id, address: string, before: ForeignNodeReport): Promise<ForeignNodeReport> {
    const own = this.#own.get(id) ?? { session: new ConformanceSession(address), repeated: new Repeated() }
    this.#own.set(id, own)
    const { session } = own
    const { truth, clock } = this.#model
    const around = { predecessor: truth.predecessorOf(id), next: truth.successorsOf(id)[0] }
    await checkIdentity(session)
    const place = session.id === id ? await checkPosition(session) : null
    if (place !== null) {
      await checkRoute(session, place)
      // Nobody tells it of its neighbours while the clock stands.
      if (!clock.paused) checkAmongOthers(session, place, around)
    }
    return {
      predecessor: place === null ? before.predecessor : place.predecessor.id,
      successors: place === null ? before.successors : place.successors.map((one) => one.id),
      flaws: own.repeated.take(session.violations.splice(0), `${around.predecessor} ${around.next}`)
    }
  }

  #forget({ id, address }: Told): void {
    this.#torus.forget(address)
    this.#own.get(id)?.session.close()
    this.#own.delete(id)
    this.#reports.delete(id)
  }
}
