/** The servers and ports of the REST API, for a lab or a single node. It can also share another server's port. */
import type { Server } from 'node:http'
import type { Id } from '../../../shared/ring/ids'
import { LIVE_STATES } from '../../../shared/model/types'
import { boundedServer, listen } from '../listen'
import { Api, type ApiOptions } from './api'
import type { RestSource } from './source'

export interface RestOptions extends Omit<ApiOptions, 'httpPortOf'> {
  /** Give each node a dedicated HTTP port, as Torus does. */
  nodePorts: boolean
  /** The address to listen on. */
  host: string
  /** Called with the shared port (`all`) and the nodes' dedicated ports (`own`). */
  onPorts?: ((ports: { all: number; own: [node: Id, port: number][] }) => void) | undefined
  /** Cleanup to run on close. */
  onClose: readonly (() => void | Promise<void> | undefined)[]
}

/**
 * A REST API. The owner of a shared server passes it the requests that `api.owns`; `listen` opens a separate server.
 */
export class Rest {
  readonly api: Api
  readonly #options: RestOptions
  readonly #servers = new Map<Id | null, Server>()
  readonly #ports = new Map<Id, number>()
  /** The shared port; 0 until it is listening. */
  #port = 0
  #unlisten: (() => void) | null = null
  #closed = false

  constructor(options: RestOptions) {
    this.#options = options
    this.api = new Api({ ...options, httpPortOf: (node) => this.#portOf(node) })
  }

  /** Opens a server on `port` (0 picks a free one), and resolves with the bound port. */
  async listen(port: number): Promise<number> {
    const bound = await this.#open(null, port)
    this.listening(bound)
    return bound
  }

  /** Sets the shared port, and starts opening the nodes' dedicated ports. */
  listening(port: number): void {
    this.#port = port
    this.#onPorts()
    if (!this.#options.nodePorts || this.#unlisten !== null) return
    this.#unlisten = this.#options.source.listen((_events, changed) => changed && this.#followNodes())
    this.#followNodes()
  }

  /** Closes every server, socket and stream. */
  async close(): Promise<void> {
    this.#closed = true
    this.#unlisten?.()
    this.api.close()
    for (const end of this.#options.onClose) await end()
    await Promise.all([...this.#servers.keys()].map((node) => this.#shut(node)))
  }

  /** A node's dedicated port, else the shared port; 0 for nodes that this API does not serve. */
  #portOf(node: Id): number {
    return this.#ports.get(node) ?? (this.#options.source.nodes().some(({ id }) => id === node) ? this.#port : 0)
  }

  #followNodes(): void {
    const live = new Set(liveIds(this.#options.source))
    for (const node of live) if (!this.#servers.has(node)) this.#open(node, 0).catch(() => this.#servers.delete(node))
    for (const node of this.#servers.keys()) if (node !== null && !live.has(node)) void this.#shut(node)
  }

  async #open(node: Id | null, wanted: number): Promise<number> {
    const server = boundedServer((request, response) => void this.api.serve(request, response, node))
    server.on('upgrade', (request, socket, head) => this.api.upgrade(request, socket, head, node))
    this.#servers.set(node, server)
    const port = await listen(server, wanted, this.#options.host)
    if (this.#closed || this.#servers.get(node) !== server) server.close()
    else if (node !== null) {
      this.#ports.set(node, port)
      this.#onPorts()
    }
    return port
  }

  #onPorts(): void {
    this.#options.onPorts?.({ all: this.#port, own: [...this.#ports] })
  }

  #shut(node: Id | null): Promise<void> {
    const server = this.#servers.get(node)
    this.#servers.delete(node)
    if (node !== null) this.#ports.delete(node)
    if (server === undefined || !server.listening) return Promise.resolve()
    return new Promise((resolve) => {
      server.close(() => resolve())
      server.closeAllConnections()
    })
  }
}

function liveIds(source: RestSource): Id[] {
  return source
    .nodes()
    .filter(({ state }) => LIVE_STATES.includes(state))
    .map(({ id }) => id)
}
