/** Injects the faults of a torture run: kills, joins, leaves, hangs, pauses, cuts, cancelled calls and slow motion. */
import { performance } from 'node:perf_hooks'
import type { CommandName, Failure, Request, Responses } from '../../../shared/api/contract'
import type { FaultInput } from '../../../shared/model/fault'
import { MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../../shared/ring/limits'
import type { NodeView } from '../../../shared/model/types'
import { messageOf } from '../../../shared/util/errors'
import type { Lab } from '../../lab/lab'
import type { SimRandom } from '../../sim/random'
import { labClient } from '../../lab/lab-client'
import { interruptCalls } from './interrupted-calls'
import { killable, lifeOf } from './victims'

export interface Rates {
  readonly kills: number
  readonly joins: number
  readonly leaves: number
  readonly hangs: number
  readonly freezes: number
  readonly cuts: number
  /** Connections whose calls are all interrupted. */
  readonly cancels: number
  /** Periods of slow motion. */
  readonly slowdowns: number
}

/** The conditions that apply to every message between nodes. */
export interface Links {
  /** One-way delay. */
  readonly delayMs: number
  readonly lossPercent: number
}

/** No node is taken out when only this many are running. */
const LEAST_RUNNING = 6
/** The shares of changes in slow motion that pause it, and that another change follows. */
const PAUSED = 0.3
const CHANGED_AGAIN = 0.7
/** Page size for listing lost keys. */
const LOSS_ROWS = 1000

export interface ChurnCounts {
  kills: number
  joins: number
  leaves: number
  /** Leaves that could not finish, so the node stayed. */
  unfinished: number
  hangs: number
  freezes: number
  cuts: number
  cancelledCalls: number
  slowdowns: number
}

type OnLoss = (key: string, startMs: number, endMs: number) => void

export class Churn {
  readonly #lab: Lab
  readonly #random: SimRandom
  readonly #nodes: number
  readonly #onLoss: OnLoss
  readonly #timers = new Set<NodeJS.Timeout>()
  readonly #undo = new Set<() => void>()
  readonly #working = new Set<Promise<void>>()
  readonly counts: ChurnCounts = {
    kills: 0,
    joins: 0,
    leaves: 0,
    unfinished: 0,
    hangs: 0,
    freezes: 0,
    cuts: 0,
    cancelledCalls: 0,
    slowdowns: 0
  }
  /** Keys whose only replica was lost with a killed node. */
  excused = 0
  /** Commands that failed for a reason that the churn does not explain. */
  readonly errors: string[] = []
  /** When each excused key was lost, in ms of lab time. */
  readonly #known = new Map<string, number>()
  /** The incarnation ids of the killed nodes. */
  readonly #killed = new Set<string>()
  #stopped = false

  /** `onLoss` is called for each key whose only replica was lost with a killed node. */
  constructor(lab: Lab, random: SimRandom, nodes: number, onLoss: OnLoss) {
    this.#lab = lab
    this.#random = random
    this.#nodes = nodes
    this.#onLoss = onLoss
  }

  /** Resolves once the link faults are in effect. */
  async start(rates: Rates, links: Links, seed: number): Promise<void> {
    await this.#call('fault.seed', { seed: seed % 2 ** 31 })
    const faults = linkFaults(links)
    if (faults.length > 0) await this.#call('fault.set', { faults, title: 'bad links' })
    this.#repeat(rates.kills, () => this.#kill())
    this.#repeat(rates.joins, () => this.#join())
    this.#repeat(rates.leaves, () => this.#leave())
    this.#repeat(rates.hangs, () => this.#hang())
    this.#repeat(rates.freezes, () => this.#pause())
    this.#repeat(rates.cuts, () => this.#cut())
    this.#repeat(rates.cancels, () => this.#cancel())
    this.#repeat(rates.slowdowns, () => this.#slowDown())
  }

  /**
   * Stops injecting faults, resumes all nodes and restarts the killed ones. Resolves to when the last fault ended, ms.
   */
  async stop(): Promise<number> {
    this.#stopped = true
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
    await this.#call('fault.clear', {})
    for (const undo of [...this.#undo]) undo()
    const endedMs = performance.now()
    while (this.#undo.size + this.#working.size > 0) {
      for (const undo of [...this.#undo]) undo()
      await Promise.all(this.#working)
    }
    // A fault may have been in flight during the first clear.
    const late = await this.#call('fault.clear', {})
    return (late?.cleared ?? 0) > 0 ? performance.now() : endedMs
  }

  /** Runs `work` at the given rate, as a Poisson process. */
  #repeat(perMinute: number, work: () => Promise<void>): void {
    if (perMinute === 0 || this.#stopped) return
    const pauseMs = (-Math.log(1 - this.#random.next()) * 60_000) / perMinute
    this.#after(pauseMs, () => {
      this.#track(work())
      this.#repeat(perMinute, work)
    })
  }

  #after(ms: number, task: () => void): NodeJS.Timeout {
    const timer = setTimeout(() => {
      this.#timers.delete(timer)
      task()
    }, ms)
    this.#timers.add(timer)
    return timer
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((cause: unknown) => void this.errors.push(messageOf(cause)))
      .finally(() => this.#working.delete(tracked))
    this.#working.add(tracked)
  }

  /** Does `work` after `ms`, or when the churn stops. */
  #later(ms: number, work: () => Promise<void>): void {
    const once = (): void => {
      if (this.#undo.delete(once)) this.#track(work())
    }
    this.#undo.add(once)
    this.#after(ms, once)
  }

  #running(): NodeView[] {
    return [...this.#lab.model.nodes.values()].filter((node) => node.state === 'running')
  }

  /** One of the `candidates` at random, or null if too few nodes are left. */
  #victim(candidates = this.#running()): NodeView | null {
    return candidates.length === 0 || this.#running().length <= LEAST_RUNNING ? null : this.#random.pick(candidates)
  }

  /** Runs a lab command; null if it fails. Failures that concurrent faults explain are not counted as errors. */
  async #call<C extends CommandName>(command: C, request: Request<C>): Promise<Responses[C] | null> {
    const reply = await labClient(this.#lab).call(command, request)
    if (reply.ok) return reply.value
    if (!isExpectedUnderChurn(reply.error)) this.errors.push(`${command}: ${reply.error.message}`)
    return null
  }

  async #kill(): Promise<void> {
    const { nodes, settings } = this.#lab.model.state()
    const { replicas = 1 } = settings
    const node = this.#victim(killable(nodes, replicas, this.#killed))
    if (node === null) return
    const life = lifeOf(node) ?? node.id
    this.#killed.add(life)
    const startMs = performance.now()
    const crashed = await this.#call('node.crash', { node: node.id })
    if (crashed === null) return void this.#killed.delete(life)
    this.counts.kills++
    this.#later(500 + 1500 * this.#random.next(), () => this.#restart(node.id))
    if (replicas === 1 && crashed.keysLost > 0) await this.#excuse(node.id, startMs)
  }

  /** Excuses the keys that the lab lists as lost with this node. The list may gain other losses meanwhile. */
  async #excuse(node: string, startMs: number): Promise<void> {
    for (let offset = 0, total = 1; offset < total; offset += LOSS_ROWS) {
      const page = await this.#call('losses.list', { offset, limit: LOSS_ROWS })
      total = page?.total ?? 0
      for (const { key, atMs, node: last, cause } of page?.rows ?? []) {
        if (last !== node || cause !== 'crashed' || this.#known.get(key) === atMs) continue
        this.#known.set(key, atMs)
        this.excused++
        this.#onLoss(key, startMs, performance.now())
      }
    }
  }

  /** Retries a failed restart: the port may be in use for a moment, or the ring may be changing. */
  async #restart(node: string): Promise<void> {
    const reply = await labClient(this.#lab).call('node.restart', { node })
    if (reply.ok || reply.error.code === 'not-found' || reply.error.code === 'conflict') return
    if (reply.error.code !== 'unavailable' && reply.error.code !== 'timeout') this.errors.push(reply.error.message)
    else this.#later(1000, () => this.#restart(node))
  }

  async #join(): Promise<void> {
    if (this.#running().length > this.#nodes + LEAST_RUNNING) return
    if ((await this.#call('node.add', {})) !== null) this.counts.joins++
  }

  async #leave(): Promise<void> {
    const node = this.#victim()
    if (node === null) return
    const left = await this.#call('node.leave', { node: node.id })
    if (left === null) return
    if (left.unfinished === undefined) {
      this.counts.leaves++
      await this.#call('node.forget', { node: node.id })
    } else this.counts.unfinished++
  }

  async #hang(): Promise<void> {
    const node = this.#victim()
    if (node === null || (await this.#call('node.hang', { node: node.id })) === null) return
    this.counts.hangs++
    this.#later(200 + 5800 * this.#random.next(), async () => void (await this.#call('node.resume', { node: node.id })))
  }

  async #pause(): Promise<void> {
    const node = this.#victim()
    if (node === null) return
    this.counts.freezes++
    const faults = [{ kind: 'pause' as const, nodes: node.id }]
    await this.#call('fault.set', { faults, title: 'paused', forMs: 200 + 5800 * this.#random.next() })
  }

  /** Prefers hung nodes, which read a call together with its cancellation when they resume. */
  async #cancel(): Promise<void> {
    const hung = [...this.#lab.model.nodes.values()].filter((node) => node.state === 'hung')
    const nodes = hung.length > 0 && this.#random.chance(0.5) ? hung : this.#running()
    if (nodes.length === 0) return
    const calls = await interruptCalls(this.#random.pick(nodes).port, this.#random)
    this.counts.cancelledCalls += calls
  }

  /** Changes the speed of slow motion or pauses it, and soon either does so again or returns to real time. */
  async #slowDown(): Promise<void> {
    const random = this.#random
    const isNew = this.#lab.model.clock.slow === undefined
    const change = { messageMs: random.magnitude(MIN_MESSAGE_MS, MAX_MESSAGE_MS), paused: random.chance(PAUSED) }
    if ((await this.#call('clock.slow', { ...change, paced: true })) === null) return
    if (isNew) this.counts.slowdowns++
    this.#later(100 + 900 * random.next(), async () => {
      if (!this.#stopped && random.chance(CHANGED_AGAIN)) await this.#slowDown()
      else await this.#call('clock.set', { rate: 1, paused: false })
    })
  }

  async #cut(): Promise<void> {
    const node = this.#victim()
    if (node === null) return
    this.counts.cuts++
    const ends = [
      { from: node.id, to: null },
      { from: null, to: node.id }
    ]
    const faults = ends.map((link) => ({ kind: 'cut' as const, ...link }))
    await this.#call('fault.set', { faults, title: 'cut off', forMs: 1000 + 3000 * this.#random.next() })
  }
}

function linkFaults({ delayMs, lossPercent }: Links): FaultInput[] {
  const everywhere = { from: null, to: null }
  return [
    ...(delayMs > 0 ? [{ kind: 'delay' as const, ...everywhere, ms: delayMs }] : []),
    ...(lossPercent > 0 ? [{ kind: 'drop' as const, ...everywhere, percent: lossPercent }] : [])
  ]
}

/** The node changed state meanwhile, or the ring is changing: both are normal under churn. */
function isExpectedUnderChurn({ code }: Failure): boolean {
  return (
    code === 'conflict' || code === 'not-found' || code === 'unavailable' || code === 'timeout' || code === 'cancelled'
  )
}
