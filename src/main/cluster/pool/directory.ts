/** The nodes of all threads and processes of a pool, and the host that runs each one. */
import { type Id, exactLabel } from '../../../shared/ring/ids'
import { DEAD_STATES, LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { LabFailure } from '../../host/protocol/failure'
import type { Processes } from './processes'
import type { PoolHost, Thread, Threads } from './threads'

export class Directory {
  readonly #threads: Threads
  readonly #processes: Processes

  constructor(threads: Threads, processes: Processes) {
    this.#threads = threads
    this.#processes = processes
  }

  get nodes(): NodeView[] {
    return [...this.#threads.views.values(), ...this.#processes.views]
  }

  /** The live nodes, sorted by id. */
  get live(): NodeView[] {
    const nodes = this.nodes.filter(({ state }) => LIVE_STATES.includes(state))
    return nodes.sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  has(node: Id): boolean {
    return this.#threads.views.has(node) || this.#processes.byId.has(node)
  }

  /** The host that runs a node. Throws LabFailure for an unknown node. */
  homeOf(node: Id): PoolHost {
    const home = this.#processes.byId.get(node) ?? this.#threads.homeOf(node)
    if (home === undefined) throw new LabFailure('not-found', `unknown node: ${exactLabel(node)}`)
    return home
  }

  /** Sends a thread the nodes of the other hosts, before it starts a node. */
  async introduce(thread: Thread): Promise<void> {
    const others = this.nodes.filter(({ id }) => this.#threads.homeOf(id) !== thread)
    const nodes = others.filter(({ state }) => state === 'running' || state === 'joining')
    const ports = others.filter(({ state }) => DEAD_STATES.includes(state)).map(({ port }) => port)
    const refs = nodes.map(({ id, address }) => ({ id, address }))
    await thread.host.call('others', { nodes: refs, ports, shown: this.#processes.credentials })
  }
}
