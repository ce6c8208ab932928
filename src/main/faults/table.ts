/** The table of faults that are on, shared by every node of a host or of a simulation. It knows ids only. */
import type { MessageCondition } from '../../shared/formats/condition'
import type { NodeFault } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import type { Clock } from '../chord/ports'
import type { FaultableMessage } from './message'
import { type ActiveFault, LinkRule, NodeRule, ruleOf } from './rules'
import { HeldMessages } from './held-messages'
import { type Caught, type Fate, LOST, LinkFaults } from './link-faults'

/** Somebody waits for a message that is about to be sent. */
export interface MessageWatch {
  readonly name: string
  readonly message: MessageCondition
  /** Called before the message's fate is decided; with true it goes into the tray. */
  readonly seen: (message: FaultableMessage) => boolean
}

type OfKind<K extends NodeFault['kind']> = Extract<NodeFault, { kind: K }>

/** Ways that are kept ready, at most: all pairs of 256 nodes. */
const MAX_WAYS = 65_536

export class FaultTable {
  /** Messages in hand. */
  readonly heldMessages: HeldMessages
  readonly #clock: Pick<Clock, 'now' | 'deadline'>
  #seed = 0
  #links: LinkRule[] = []
  #nodes: NodeRule[] = []
  readonly #rules = new Map<string, LinkRule | NodeRule>()
  #ways = new Map<Id, Map<Id, LinkFaults>>()
  #wayCount = 0
  readonly #hung = new Set<Id>()
  readonly #watches = new Map<string, MessageWatch>()
  readonly #waiting = new Map<Id, (() => void)[]>()
  /** Told of a hold that has taken the last message that it may. */
  onSpent: (fault: string, message: FaultableMessage) => void = () => undefined
  /** Whether anything is on at all: the common case costs one look. */
  #active = false
  readonly #listeners = new Set<() => void>()

  /** Real time: faults do not stretch with the lab's slow motion. */
  constructor(clock: Pick<Clock, 'now' | 'deadline'>) {
    this.#clock = clock
    this.heldMessages = new HeldMessages(clock)
  }

  /** Makes these the faults that are on, oldest first. Another seed starts every draw anew. */
  set(faults: readonly ActiveFault[], seed = this.#seed): void {
    const nowMs = this.#clock.now()
    if (seed !== this.#seed) this.#rules.clear()
    const named = new Set(faults.map(({ fault }) => fault))
    for (const fault of this.#rules.keys()) if (!named.has(fault)) this.#rules.delete(fault)
    for (const active of faults)
      if (!this.#rules.has(active.fault)) this.#rules.set(active.fault, ruleOf(active, nowMs, seed))
    const rules = faults.map(({ fault }) => this.#rules.get(fault) as LinkRule | NodeRule)
    this.#links = rules.filter((rule) => rule instanceof LinkRule)
    this.#nodes = rules.filter((rule) => rule instanceof NodeRule)
    this.#seed = seed
    this.#forgetWays()
    this.#update()
    this.#wake()
  }

  /** Whether nothing is injected now. */
  get quiet(): boolean {
    return !this.#active
  }

  /** Whether messages may be held while those who wait for them wait on, whoever they are. */
  get freezes(): boolean {
    return this.#watches.size > 0 || this.#links.some(({ what }) => what.kind === 'hold' && what.freeze)
  }

  /** Whether a call between two nodes meets nothing, there and back. */
  isClear(from: Id, to: Id): boolean {
    if (this.freezes || this.#hung.size > 0 || this.#nodes.length > 0) return false
    return this.#way(from, to).isClear && this.#way(to, from).isClear
  }

  /** What becomes of a message that is sent now. */
  fate(message: FaultableMessage): Fate {
    const { from, to } = message
    if (this.#hung.has(from) || this.#hung.has(to) || this.isGone(to)) return LOST
    return this.#way(from, to).fate(message, this.#clock.now())
  }

  /** Who waited for this message and wants it in hand before its fate is decided; null for nobody. */
  catch(message: FaultableMessage): Caught | null {
    if (this.#watches.size === 0 || this.#hung.has(message.from)) return null
    const caughtBy = this.#notice(message)
    return caughtBy === null ? null : { caughtBy }
  }

  /** A hung node neither asks nor answers; its connections stay up. */
  hang(id: Id): void {
    this.#hung.add(id)
    this.#update()
  }

  isHung(id: Id): boolean {
    return this.#hung.has(id)
  }

  resume(id: Id): void {
    this.#hung.delete(id)
    this.#update()
  }

  /** Whether a node is gone with its machine: nothing is heard of it any more, not even that a connection ended. */
  isGone(id: Id): boolean {
    return this.#ruleOn(id, 'crash') !== null
  }

  /** Whether a node stands still. */
  isPaused(id: Id): boolean {
    return this.#ruleOn(id, 'pause') !== null
  }

  /** Runs `task` when the node goes on. */
  whenGoing(id: Id, task: () => void): void {
    const waiting = this.#waiting.get(id)
    if (waiting !== undefined) return void waiting.push(task)
    this.#waiting.set(id, [task])
    this.#wakeLater()
  }

  /** What each request costs the node's processor, ms. */
  workMs(id: Id): number {
    return this.#ruleOn(id, 'slow')?.what.ms ?? 0
  }

  /** How far a node's wall clock is off, and what its drift has added until now, ms. */
  clockOf(id: Id): { offsetMs: number; gainedMs: number } | null {
    const rule = this.#ruleOn(id, 'clock')
    if (rule === null) return null
    const { offsetMs, driftPpm } = rule.what
    return { offsetMs, gainedMs: (rule.agedMs(this.#clock.now()) * driftPpm) / 1_000_000 }
  }

  /** Calls `watch.seen` once, at the first message that it waits for. */
  watch(watch: MessageWatch): void {
    this.#watches.set(watch.name, watch)
    this.#update()
  }

  unwatch(name: string): void {
    this.#watches.delete(name)
    this.#update()
  }

  /** What each fault of the ways did since the last call, where messages met it. */
  takeTouched(): { fault: string; messages: number; of: number }[] {
    if (this.#links.length === 0) return []
    return this.#links.map((rule) => ({ fault: rule.fault, ...rule.takeTouched() })).filter(({ of }) => of > 0)
  }

  /** Takes everything back; what was held goes its way. */
  clear(): void {
    this.#hung.clear()
    this.#watches.clear()
    this.set([])
    this.heldMessages.releaseAll()
  }

  /** The newest rule of a kind that is on for a node. */
  #ruleOn<K extends NodeFault['kind']>(id: Id, kind: K): (NodeRule & { what: OfKind<K> }) | null {
    if (this.#nodes.length === 0) return null
    const nowMs = this.#clock.now()
    for (let i = this.#nodes.length - 1; i >= 0; i--) {
      const rule = this.#nodes[i] as NodeRule
      if (rule.what.kind === kind && rule.has(id) && rule.isOn(nowMs)) return rule as NodeRule & { what: OfKind<K> }
    }
    return null
  }

  /** Tells those who wait for this message; the name of one that wants it held. */
  #notice(message: FaultableMessage): string | null {
    let caughtBy: string | null = null
    // Whoever is told may wait for the next one at once.
    for (const watch of [...this.#watches.values()]) {
      const { message: method, from = message.from, to = message.to, answers = false } = watch.message
      if (method !== message.method || answers !== message.isAnswer) continue
      if (from !== message.from || to !== message.to) continue
      this.unwatch(watch.name)
      if (watch.seen(message)) caughtBy ??= watch.name
    }
    return caughtBy
  }

  #way(from: Id, to: Id): LinkFaults {
    const known = this.#ways.get(from)?.get(to)
    if (known !== undefined) return known
    if (this.#wayCount >= MAX_WAYS) this.#forgetWays()
    const way = new LinkFaults(from, to, this.#links, (fault, message) => this.onSpent(fault, message))
    const row = this.#ways.get(from)
    if (row === undefined) this.#ways.set(from, new Map([[to, way]]))
    else row.set(to, way)
    this.#wayCount++
    return way
  }

  #forgetWays(): void {
    this.#ways = new Map()
    this.#wayCount = 0
  }

  /** One that flaps goes on by itself. */
  #wakeLater(): void {
    const nowMs = this.#clock.now()
    const turnsInMs = Math.min(...this.#nodes.map((rule) => rule.turnsInMs(nowMs)))
    if (this.#waiting.size === 0 || turnsInMs === Infinity) return
    this.#clock.deadline(turnsInMs, () => {
      this.#wake()
      this.#wakeLater()
    })
  }

  /** Nodes that stood still and may go on, do. */
  #wake(): void {
    for (const [id, tasks] of this.#waiting) {
      if (this.isPaused(id)) continue
      this.#waiting.delete(id)
      for (const task of tasks) task()
    }
  }

  /** Calls `listener` whenever the first fault comes or the last one goes, until the returned function is called. */
  onTurn(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #update(): void {
    const before = this.#active
    this.#active = this.#links.length + this.#nodes.length + this.#hung.size + this.#watches.size > 0
    if (before !== this.#active) for (const tell of this.#listeners) tell()
  }
}
