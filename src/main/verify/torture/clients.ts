/** The clients of a torture run, and the history that they observe. */
import { performance } from 'node:perf_hooks'
import type { NodeView } from '../../../shared/model/types'
import type { Lab } from '../../lab/lab'
import type { Operation, Value } from '../../invariants/linearizability'
import type { SimRandom } from '../../sim/random'
import { labClient } from '../../lab/lab-client'
import { ClosedLoop } from '../../scenario/load/closed-loop'
import { History } from '../../scenario/load/history'
import { DirectWrites, GrpcNodeAccess } from './direct'

/** Mean pause of a client between two requests, ms. */
const THINK_MS = 8
/** Keys that get half of all requests: a retry can do harm only if another client wrote in between. */
const HOT_KEYS = 4

/** The observations for one key. */
export interface Seen {
  readonly history: readonly Operation[]
  /** Start of the first failed request since the last success, ms; null while the key is available. */
  failingSinceMs: number | null
  /** Total time for which the key was unavailable, ms. */
  awayMs: number
}

export class Clients {
  readonly #lab: Lab
  readonly #random: SimRandom
  readonly #access: GrpcNodeAccess
  readonly direct: DirectWrites
  readonly #loop = new ClosedLoop()
  readonly #history = new History()
  #writes = 0
  readonly keys: ReadonlyMap<string, Seen>
  acknowledged = 0
  answered = 0
  failed = 0
  /** The latency of each answered request, ms. */
  readonly tookMs: number[] = []

  constructor(lab: Lab, random: SimRandom, keys: number) {
    this.#lab = lab
    this.#random = random
    this.#access = new GrpcNodeAccess(() => this.#nodes())
    this.direct = new DirectWrites(this.#access, random)
    this.keys = new Map(
      Array.from({ length: keys }, (_, i) => `torture:${i}`).map((key) => [
        key,
        { history: this.#history.of(key), failingSinceMs: null, awayMs: 0 }
      ])
    )
  }

  start(count: number): void {
    const keys = [...this.keys.keys()]
    this.#loop.start(count, () => this.#step(keys))
  }

  /** Resolves when the last requests have ended. */
  async stop(): Promise<void> {
    this.#loop.stop()
    await this.#loop.ended()
    this.#access.close()
  }

  async #step(keys: readonly string[]): Promise<void> {
    const key = this.#random.pick(this.#random.chance(0.5) ? keys.slice(0, HOT_KEYS) : keys)
    const kind = this.#random.next()
    if (kind < 0.5) await this.read(key)
    else await this.#write(key, kind < 0.92 ? `${++this.#writes}` : null)
    await new Promise((resolve) => setTimeout(resolve, 2 * THINK_MS * this.#random.next()))
  }

  /** The nodes that accept requests. */
  #nodes(): NodeView[] {
    return [...this.#lab.model.nodes.values()].filter((node) => node.state === 'running')
  }

  /** Picks the node for the next request. */
  #from(): { from?: string } {
    const nodes = this.#nodes()
    return nodes.length === 0 ? {} : { from: this.#random.pick(nodes).id }
  }

  /** Reads a key into its history. Resolves to the error's message, or to null if the read was answered. */
  async read(key: string): Promise<string | null> {
    const startMs = performance.now()
    const reply = await labClient(this.#lab).call('key.get', { ...this.#from(), key })
    this.#ended(key, startMs, reply.ok)
    if (!reply.ok) return reply.error.message
    const value = reply.value.value?.data ?? null
    this.#history.begin(key, startMs)('read', value, performance.now())
    return null
  }

  /** Half of the writes go through a node, which retries by itself; the client retries the other half. */
  async #write(key: string, value: Value): Promise<void> {
    const startMs = performance.now()
    const isDone = this.#random.chance(0.5)
      ? await this.direct.write(key, value)
      : await this.#writeThroughNode(key, value)
    this.#history.begin(key, startMs)('write', value, isDone ? performance.now() : null)
    if (isDone) this.acknowledged++
    this.#ended(key, startMs, isDone)
  }

  async #writeThroughNode(key: string, data: Value): Promise<boolean> {
    const at = { ...this.#from(), key }
    const reply =
      data === null
        ? await labClient(this.#lab).call('key.delete', at)
        : await labClient(this.#lab).call('key.put', { ...at, value: { encoding: 'utf8', data } })
    return reply.ok
  }

  #ended(key: string, startMs: number, isAnswered: boolean): void {
    const seen = this.keys.get(key) as Seen
    if (!isAnswered) {
      this.failed++
      seen.failingSinceMs ??= startMs
      return
    }
    this.answered++
    this.tookMs.push(performance.now() - startMs)
    if (seen.failingSinceMs !== null) seen.awayMs += performance.now() - seen.failingSinceMs
    seen.failingSinceMs = null
  }

  /** Records that a node died in this interval with the only replica of a key's newest write. */
  lost(key: string, startMs: number, endMs: number): void {
    if (this.keys.has(key)) this.#history.begin(key, startMs)('loss', null, endMs)
  }
}
