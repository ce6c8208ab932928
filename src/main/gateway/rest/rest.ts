/** The REST door put together: over a lab or over one node, at a server of its own or as a guest of another. */
import type { Server } from 'node:http'
import type { Id } from '../../../shared/ids'
import { LIVE_STATES } from '../../../shared/model'
import { boundedServer, listen } from '../listen'
import { Api, type ApiOptions } from './api'
import type { RestSource } from './source'

export interface RestOptions extends Omit<ApiOptions, 'httpPortOf'> {
  /** Each node gets an HTTP port of its own, as Torus's nodes have one. */
  nodePorts: boolean
  /** The address to listen on. */
  host: string
  /** Told where the nodes are reached: all of them, and those with a port of their own. */
  onPorts?: ((ports: { all: number; own: [node: Id, port: number][] }) => void) | undefined
  /** What else ends with the door. */
  onClose: readonly (() => void | Promise<void> | undefined)[]
}

/** A REST door. Whoever owns the HTTP server gives it what `api.owns`; `listen` opens one for it alone. */
export class Rest {
  readonly api: Api
  readonly #options: RestOptions
  readonly #servers = new Map<Id | null, Server>()
  readonly #ports = new Map<Id, number>()
  /** Port of the door of all, 0 while nobody listens. */
  #port = 0
  #unlisten: (() => void) | null = null
  #closed = false

  constructor(options: RestOptions) {
    this.#options = options
    this.api = new Api({ ...options, httpPortOf: (node) => this.#portOf(node) })
  }

  /** Opens a server for this door alone, on `port` (0 picks one), and resolves with its port. */
  async listen(port: number): Promise<number> {
    const bound = await this.#open(null, port)
    this.listening(bound)
    return bound
  }

  /** The door of all is reached at this port. From now on the nodes get theirs. */
  listening(port: number): void {
    this.#port = port
    this.#onPorts()
    if (!this.#options.nodePorts || this.#unlisten !== null) return
    this.#unlisten = this.#options.source.listen((_events, changed) => changed && this.#followNodes())
    this.#followNodes()
  }

  /** Ends every server, socket and stream of this door. */
  async close(): Promise<void> {
    this.#closed = true
    this.#unlisten?.()
    this.api.close()
    for (const end of this.#options.onClose) await end()
    await Promise.all([...this.#servers.keys()].map((node) => this.#shut(node)))
  }

  /** Nodes without a port of their own are reached at the door of all; those that it does not answer for have none. */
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
