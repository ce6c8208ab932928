/** What the services of the ring promise and do not keep, as an observer of all nodes sees it. */
import { faultyMs } from '../../../shared/services/time'
import type { LabEvent } from '../../../shared/events'
import type { FaultView } from '../../../shared/api/fault'
import type { Id } from '../../../shared/ids'
import { LIVE_STATES, type NodeState } from '../../../shared/model'
import { type ServiceName, SERVICES } from '../../../shared/services'
import type { ServicesView, ServiceViolation } from '../../../shared/services/views'
import type { BrokenPredicate, GroundTruth, InvariantChecker } from '../../chord/services/service'
import { WATCHES } from '../../chord/services/registry'

/** What may heal has so long for it, ms. */
const HEAL_MS = 4000

/** A node as far as it matters here. */
interface Seen {
  readonly id: Id
  readonly state: NodeState
  readonly services?: ServicesView | undefined
}

export class ServiceHealth {
  readonly #watches = new Map<ServiceName, InvariantChecker<object>>()
  #flaws: readonly ServiceViolation[] = []
  /** What nodes told that no look would find again: it stays broken. */
  readonly #told: ServiceViolation[] = []

  note(events: readonly (LabEvent & { atMs: number })[]): void {
    for (const event of events) {
      if (event.type !== 'service') continue
      const { service, node, what, facts, atMs } = event
      for (const { predicate, nodes } of this.#watch(service).onEvent(node, what, facts))
        this.#told.push({ service, predicate, level: 'broken', nodes: [...nodes], sinceMs: atMs })
    }
  }

  check(all: readonly Seen[], faults: readonly FaultView[], atMs: number): readonly ServiceViolation[] {
    if (!all.some(({ services }) => services !== undefined)) return this.#told
    const live = all.filter(({ state }) => LIVE_STATES.includes(state))
    const truth: GroundTruth = {
      live: () => live.map(({ id }) => id),
      clockErrorMs: (node) => faultyMs(node, faults, atMs)
    }
    const found = SERVICES.flatMap((service) => {
      const views = new Map<Id, object>()
      for (const { id, services = {} } of live) {
        const view = services[service]
        if (view !== undefined) views.set(id, view)
      }
      if (views.size === 0) return []
      return this.#watch(service)
        .check(views, truth)
        .map((broken) => this.#flawOf(service, broken, atMs))
    })
    this.#flaws = found
    return [...this.#told, ...found]
  }

  #flawOf(service: ServiceName, { predicate, nodes, heals = false }: BrokenPredicate, atMs: number): ServiceViolation {
    const sinceMs = this.#flaws.find((one) => one.predicate === predicate)?.sinceMs ?? atMs
    const level = heals && atMs - sinceMs < HEAL_MS ? 'healing' : 'broken'
    return { service, predicate, level, nodes: [...nodes], sinceMs }
  }

  #watch(service: ServiceName): InvariantChecker<object> {
    let watch = this.#watches.get(service)
    if (watch === undefined) {
      watch = WATCHES[service]() as unknown as InvariantChecker<object>
      this.#watches.set(service, watch)
    }
    return watch
  }
}
