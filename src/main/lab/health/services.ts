/** Checks the invariants of the services (Raft, Kademlia, time), as an observer that sees all nodes. */
import { faultyMs } from '../../../shared/model/services/time'
import type { LabEvent } from '../../../shared/model/events'
import type { FaultView } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeState } from '../../../shared/model/types'
import { type ServiceName, SERVICES } from '../../../shared/model/services/registry'
import type { ServicesView, ServiceViolation } from '../../../shared/model/services/views'
import type { BrokenPredicate, GroundTruth, InvariantChecker } from '../../chord/services/service'
import { INVARIANT_CHECKERS } from '../../chord/services/registry'

/** How long a violation that can heal may last before it counts as broken. */
const HEAL_MS = 4000

/** The parts of a node's view that matter here. */
interface Seen {
  readonly id: Id
  readonly state: NodeState
  readonly services?: ServicesView | undefined
}

export class ServiceHealth {
  readonly #checkers = new Map<ServiceName, InvariantChecker<object>>()
  #violations: readonly ServiceViolation[] = []
  readonly #sinceNodeMs = new Map<string, number>()
  /** Violations found in events. No later check could find them again, so they stay broken. */
  readonly #fromEvents: ServiceViolation[] = []

  note(events: readonly (LabEvent & { atMs: number })[]): void {
    for (const event of events) {
      if (event.type !== 'service') continue
      const { service, node, what, facts, atMs } = event
      for (const { predicate, nodes } of this.#checker(service).onEvent(node, what, facts))
        this.#fromEvents.push({ service, predicate, level: 'broken', nodes: [...nodes], sinceMs: atMs })
    }
  }

  /** `nodeMs` is the time on the nodes' clock, which slow motion delays. */
  check(all: readonly Seen[], faults: readonly FaultView[], atMs: number, nodeMs = atMs): readonly ServiceViolation[] {
    if (!all.some(({ services }) => services !== undefined)) return this.#fromEvents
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
      return this.#checker(service)
        .check(views, truth)
        .map((broken) => this.#violationOf(service, broken, atMs, nodeMs))
    })
    this.#violations = found
    return [...this.#fromEvents, ...found]
  }

  #violationOf(
    service: ServiceName,
    { predicate, nodes, heals = false }: BrokenPredicate,
    atMs: number,
    nodeMs: number
  ): ServiceViolation {
    const earlier = this.#violations.find((one) => one.predicate === predicate)
    if (earlier === undefined) this.#sinceNodeMs.set(predicate, nodeMs)
    const sinceMs = earlier?.sinceMs ?? atMs
    const level = heals && nodeMs - (this.#sinceNodeMs.get(predicate) ?? nodeMs) < HEAL_MS ? 'healing' : 'broken'
    return { service, predicate, level, nodes: [...nodes], sinceMs }
  }

  #checker(service: ServiceName): InvariantChecker<object> {
    let checker = this.#checkers.get(service)
    if (checker === undefined) {
      checker = INVARIANT_CHECKERS[service]() as unknown as InvariantChecker<object>
      this.#checkers.set(service, checker)
    }
    return checker
  }
}
