/** Exposes one running node to the server in front of it: its state, requests that start from it, and its events. */
import type { Accepted, Reply } from '../../../shared/api/contract'
import type { LabEvent, NodeEvent, Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { NodeState, NodeView } from '../../../shared/model/types'
import { portOf } from '../../../shared/model/node-view'
import { failureOf } from '../protocol/failure'
import type { HostRequest } from '../protocol/operations'
import type { RunningNode } from './running-node'
import { UserRequests } from './requests'

type KeyCommand = 'key.put' | 'key.get' | 'key.delete' | 'key.lookup'
type Listener = (events: readonly Recorded[], changed: boolean, dropped: number) => void

export interface NodeSourceOptions {
  running: RunningNode
  /** The id width. */
  bits: number
  /** Maps a key to its id. */
  hash: (key: string) => Id
  /** How many live keys the node holds. */
  keys: () => number
  rpcPerSecond: () => number
}

/** Events that change the node's view. */
const CHANGES: ReadonlySet<LabEvent['type']> = new Set([
  'node-state',
  'predecessor-changed',
  'successors-changed',
  'fingers-changed',
  'served-changed'
])

/** Times are wall time: `atMs` counts from 1970. */
export class NodeSource {
  readonly bits: number
  readonly startedAt = 0
  readonly #options: NodeSourceOptions
  readonly #requests: UserRequests
  readonly #listeners = new Set<Listener>()
  readonly #bornMs = Date.now()
  #sinceMs = this.#bornMs
  #state: NodeState | 'stopped' = 'starting'
  #lookups = 0
  #seq = 0

  constructor(options: NodeSourceOptions) {
    this.#options = options
    this.bits = options.bits
    this.#requests = new UserRequests({
      hash: options.hash,
      atMs: () => Date.now(),
      next: () => ++this.#lookups
    })
  }

  /** Only the node itself. */
  nodes(): readonly NodeView[] {
    const { node } = this.#options.running
    const { self, state } = node
    if (state !== this.#state) this.#sinceMs = Date.now()
    this.#state = state
    const port = portOf(self.address)
    return [
      {
        ...self,
        port,
        state: state === 'stopped' ? 'left' : state,
        sinceMs: this.#sinceMs,
        startedAtMs: this.#bornMs,
        ...node.beliefs(),
        keys: this.#options.keys(),
        rpcPerSecond: this.#options.rpcPerSecond()
      }
    ]
  }

  /** The `host:port` of a node that this one knows. */
  addressOf(id: Id): string | undefined {
    const { address } = this.#options.running.node.ref(id)
    return address === '' ? undefined : address
  }

  /** The node exists before the API starts, so there is nothing to wait for. */
  pendingStart(): null {
    return null
  }

  /** Runs one request from this node, ignoring `from`, and returns the reply that the API contract defines. */
  async call<C extends KeyCommand>(command: C, request: Accepted<C>): Promise<Reply<C>> {
    try {
      const hostRequest = requestOf(command, request as Accepted<KeyCommand>)
      const { lookup, value, failure } = await this.#requests.run(hostRequest, () => this.#options.running.node)
      this.onEvent({ type: 'lookup', lookup })
      if (failure !== null) return { ok: false, error: failure }
      return { ok: true, value: command === 'key.get' ? { ...lookup, value } : lookup } as Reply<C>
    } catch (cause) {
      return { ok: false, error: failureOf(cause) }
    }
  }

  /** Calls `listener` with each event until the returned function is called. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** The code that creates the node must forward its events here. */
  onEvent(event: NodeEvent | Extract<LabEvent, { type: 'lookup' }>): void {
    if (this.#listeners.size === 0) return
    const recorded = { ...event, seq: ++this.#seq, atMs: Date.now() } as Recorded
    const changed = CHANGES.has(event.type)
    for (const listener of this.#listeners) listener([recorded], changed, 0)
  }
}

function requestOf(command: KeyCommand, request: Accepted<KeyCommand>): HostRequest<'request'> {
  const consistency = 'consistency' in request ? request.consistency : undefined
  const none = { from: null, id: null, value: null, ttlMs: 0, consistency }
  const key = request.key ?? null
  if (command === 'key.get') return { ...none, op: 'get', key }
  if (command === 'key.delete') return { ...none, op: 'delete', key }
  if (command === 'key.lookup') return { ...none, op: 'lookup', key, id: 'id' in request ? (request.id ?? null) : null }
  const { value, ttlSeconds } = request as Accepted<'key.put'>
  return {
    ...none,
    op: 'put',
    key,
    value,
    ttlMs: ttlSeconds === undefined ? 0 : Math.max(1, Math.round(ttlSeconds * 1000))
  }
}
