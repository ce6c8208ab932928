/** Does what the steps of a change of view say (view-change-steps.ts): it asks the members, brings records, and tells all. */
import type { Id } from '../../../shared/ids'
import { covered } from '../arcs'
import { ChordError } from '../errors'
import type { RequestOf, ResponseOf, ViewAnswer } from '../messages'
import type { Clock } from '../ports'
import { withTimeout, pause } from '../timers'
import {
  begin,
  type ViewChangeState,
  type ChangeEffect,
  type ChangeInput,
  lacksMajority,
  step
} from './view-change-steps'
import type { ForeignExport } from './foreign-export'
import type { MemberLiveness } from './member-liveness'
import { anyAcceptorOf, tiedTo, type Ballot } from './acceptor-steps'
import { discoverViews, type ViewDiscoveryDeps } from './view-discovery'
import type { Suspects } from './suspects'
import type { AntiEntropy } from './anti-entropy'
import { coordinatorOf, isMember, type ViewMember, nameOf, textOf, type View } from './view'

/** A member that did not answer is asked again after this, ms. */
const RETRY_MS = 40
/** A change that makes no progress for this long is given up and planned anew: ms, or round trips where these take longer. */
const PATIENCE_MS = 1500
const PATIENCE_TRIPS = 3
/** How long to wait for the neighbours' newer views before deciding without a majority: ms, or two round trips. */
const AROUND_MS = 300
/** Rounds remembered, of views whose ballots were outbid. */
const MAX_ROUNDS = 64

export interface ViewChangeDeps extends ViewDiscoveryDeps {
  readonly sync: AntiEntropy
  readonly liveness: MemberLiveness
  readonly silent: Suspects
  readonly handover: ForeignExport
  readonly clock: Clock
}

export class ViewChange {
  readonly #deps: ViewChangeDeps
  readonly #running = new Map<string, Run>()
  readonly #rounds = new Map<string, number>()
  /** Views whose last change came to nothing, for too few members answered. */
  readonly #stuck = new Set<string>()
  #closed = false

  constructor(deps: ViewChangeDeps) {
    this.#deps = deps
  }

  isChanging(view: View): boolean {
    return this.#running.has(textOf(view))
  }

  /** Whether too few members of a view answer to decide on the next one. */
  isStuck(view: View): boolean {
    return this.#stuck.has(textOf(view))
  }

  /** Changes a view to `wanted`, or finishes what another proposer began. Resolves to whether it was decided. */
  async change(view: View, wanted: readonly View[]): Promise<boolean> {
    const name = textOf(view)
    if (this.#closed || this.#running.has(name)) return false
    const { replica } = this.#deps
    const promised = anyAcceptorOf(replica.state, view)?.promised?.round ?? 0
    const round = Math.max(promised, this.#rounds.get(name) ?? 0) + 1
    const run = new Run(this.#deps, view, { round, proposer: replica.incarnation.id }, wanted)
    this.#running.set(name, run)
    try {
      const isDecided = await run.go()
      this.#stuck.delete(name)
      if (run.isUnanswered) this.#stuck.add(name)
      return isDecided
    } finally {
      this.#running.delete(name)
      this.#rounds.set(name, Math.max(round, run.outbidBy))
      if (this.#rounds.size > MAX_ROUNDS) this.#forget(this.#rounds.keys().next().value as string)
    }
  }

  #forget(name: string): void {
    this.#rounds.delete(name)
    this.#stuck.delete(name)
  }

  /** A member turned out to be dead. */
  onMemberDied(): void {
    for (const run of this.#running.values()) run.checkDeadMembers()
  }

  close(): void {
    this.#closed = true
    for (const run of this.#running.values()) run.stop()
  }
}

class Run {
  readonly #deps: ViewChangeDeps
  readonly #view: View
  readonly #ballot: Ballot
  /** Each of its answers counts as progress. */
  readonly #sync: AntiEntropy
  #state: ViewChangeState
  #over: (decided: boolean) => void = () => {}
  readonly #end: Promise<boolean>
  #cancelPatience: () => void = () => {}
  #isOver = false
  /** The view to come that a plain node has taken. */
  #given: View | null = null
  /** Whether the neighbours were asked for newer views. */
  #around: 'unasked' | 'asked' | 'answered' = 'unasked'
  outbidBy = 0
  /** It was given up while members still had to answer. */
  isUnanswered = false

  constructor(deps: ViewChangeDeps, view: View, ballot: Ballot, wanted: readonly View[]) {
    this.#deps = deps
    this.#view = view
    this.#ballot = ballot
    this.#sync = deps.sync.watched(() => this.#keepPatience())
    this.#state = begin(view, deps.replica.incarnation, ballot, wanted, Math.floor(deps.clock.wall()))
    this.#end = new Promise((resolve) => {
      this.#over = resolve
    })
  }

  async go(): Promise<boolean> {
    const { replica } = this.#deps
    const acceptor = anyAcceptorOf(replica.state, this.#view)
    if (acceptor !== undefined && tiedTo(acceptor) !== undefined) {
      // The merge may have happened without this node's knowing.
      await this.#discoverViews()
      return false
    }
    this.#keepPatience()
    const own = replica.prepare({ view: this.#view, ballot: this.#ballot })
    if (!this.#take(own.answer)) return false
    this.#apply({ type: 'promised', from: replica.incarnation, accepted: own.accepted, ceilingMs: own.ceilingMs })
    this.checkDeadMembers()
    for (const one of this.#others) void this.#prepare(one)
    return this.#end
  }

  get #others(): ViewMember[] {
    return this.#view.members.filter((one) => one.id !== this.#deps.replica.incarnation.id)
  }

  stop(): void {
    this.#finish(false)
  }

  checkDeadMembers(): void {
    const dead = this.#others.filter((one) => this.#deps.liveness.isDead(one))
    // Those who are left decide without a majority then, and may have missed what the dead decided before.
    if (lacksMajority(this.#view, dead) && this.#around !== 'answered') return void this.#askAround()
    for (const one of dead) this.#apply({ type: 'dead', incarnation: one })
  }

  async #askAround(): Promise<void> {
    if (this.#around !== 'unasked') return
    this.#around = 'asked'
    this.#keepPatience()
    await this.#discoverViews()
    this.#around = 'answered'
    if (anyAcceptorOf(this.#deps.replica.state, this.#view) === undefined) this.#finish(false)
    else this.checkDeadMembers()
  }

  #discoverViews(): Promise<unknown> {
    const { clock, peers } = this.#deps
    return withTimeout(clock, discoverViews(this.#deps, this.#view), Math.max(AROUND_MS, 2 * peers.answerMs))
  }

  #keepPatience(): void {
    this.#cancelPatience()
    const { clock, peers } = this.#deps
    const ms = Math.max(PATIENCE_MS, PATIENCE_TRIPS * peers.answerMs)
    if (!this.#isOver) this.#cancelPatience = clock.deadline(ms, () => this.#giveUp())
  }

  #giveUp(): void {
    this.isUnanswered = true
    // Too few answered. A member may wrongly count as dead, so the dead are probed again.
    const { liveness: lives, silent } = this.#deps
    void lives.areDead(this.#others)
    // Or a member has started again at another address, too far from here for its neighbours to tell.
    for (const one of this.#others) if (!lives.isDead(one)) silent.findElsewhere(one.id).catch(() => {})
    this.#finish(false)
  }

  #finish(decided: boolean): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#cancelPatience()
    this.#state = step(this.#state, { type: 'failed' }).state
    this.#over(decided)
  }

  #apply(input: ChangeInput): void {
    if (this.#isOver) return
    const before = this.#state
    const { state, effects } = step(before, input)
    this.#state = state
    if (state.phase === 'failed') return this.#finish(false)
    if (state !== before) this.#keepPatience()
    for (const effect of effects) this.#perform(effect)
  }

  #perform(effect: ChangeEffect): void {
    switch (effect.do) {
      case 'collect':
        return void this.#collect(effect.from.id)
      case 'push':
        return void this.#push(effect.to)
      case 'accept':
        return this.#accept(effect.next)
      case 'install':
        return this.#install(effect.next)
    }
  }

  /** Whether an answer is a yes; what else it says ends this change. */
  #take(answer: ViewAnswer): boolean {
    if (answer.verdict === 'granted') return true
    if (answer.promised !== null) this.outbidBy = Math.max(this.outbidBy, answer.promised.round)
    if (answer.newer.length > 0) this.#deps.replica.install(answer.newer)
    if (answer.verdict !== 'stranger') this.#finish(false)
    return false
  }

  async #prepare(member: ViewMember): Promise<void> {
    const { replica } = this.#deps
    const request = { view: this.#view, from: replica.incarnation, ballot: this.#ballot }
    const reply = await this.#ask(member, 'prepare', request, () => this.#state.phase === 'preparing')
    if (reply === null || this.#isOver || !this.#take(reply.answer)) return
    const { accepted, ceilingMs } = reply
    this.#apply({ type: 'promised', from: member, accepted, ceilingMs })
  }

  /** Asks until there is an answer, the member is proven dead, or nobody waits for it any more. */
  async #ask<M extends 'prepare' | 'accept'>(
    member: ViewMember,
    method: M,
    request: RequestOf<M>,
    isWanted: () => boolean
  ): Promise<ResponseOf<M> | null> {
    const { peers, liveness: lives } = this.#deps
    while (isWanted() && !this.#isOver && !lives.isDead(member)) {
      try {
        const reply: ResponseOf<M> = await peers.call(member.id, method, request)
        lives.onReply(member, 'answer' in reply ? reply.answer.life : (reply as ViewAnswer).life)
        return reply
      } catch (cause) {
        const error = ChordError.from(cause)
        if (error.code === 'cancelled' || error.code === 'internal') return null
        await peers.suspect(member.id, error)
        lives.probe([member])
        await pause(this.#deps.clock, RETRY_MS)
      }
    }
    return null
  }

  async #collect(from: Id): Promise<void> {
    const { peers, liveness: lives } = this.#deps
    const member = this.#memberOf(from)
    // A pull that fails again and again makes no progress, whatever answers it gets.
    for (let sync = this.#sync; !this.#isOver && this.#state.phase === 'preparing'; sync = this.#deps.sync) {
      try {
        await sync.pull(from, this.#view)
        // If it restarted during the pull, the pull does not count.
        lives.onReply(member, (await peers.call(from, 'ping', {})).life)
        if (lives.isDead(member)) return this.checkDeadMembers()
        return this.#apply({ type: 'collected', from: member })
      } catch (cause) {
        await peers.suspect(from, ChordError.from(cause))
        if (lives.isDead(member)) return
        lives.probe([member])
        await pause(this.#deps.clock, RETRY_MS)
      }
    }
  }

  #memberOf(id: Id): ViewMember {
    return this.#view.members.find((one) => one.id === id) as ViewMember
  }

  /** Who finishes another's merge has collected the second arc only. So it must bury nothing that it lacks. */
  #asHeld(view: View): View {
    return this.#state.best === null || covered(view, [this.#view]) ? view : { ...view, forgottenMs: 0 }
  }

  async #push(to: ViewMember): Promise<void> {
    const { peers, liveness: lives } = this.#deps
    try {
      for (const view of this.#state.next) if (isMember(view, to)) await this.#sync.push(to.id, this.#asHeld(view))
      const { life } = await peers.call(to.id, 'ping', {})
      lives.onReply(to, life)
      // If it restarted during the push, the push does not count.
      const hasAll = life === to.life && (!peers.isForeign(to.id) || (await this.#handOver(to)))
      return this.#apply({ type: hasAll ? 'pushed' : 'unreached', to })
    } catch (cause) {
      await peers.suspect(to.id, ChordError.from(cause))
      this.#apply({ type: 'unreached', to })
    }
  }

  /** The answer of a plain node is the decision, so nobody else may have a say, and the change waits for it without end. */
  async #handOver(to: ViewMember): Promise<boolean> {
    const view = this.#state.next.find((one) => isMember(one, to))
    if (view === undefined || this.#others.length > 0) return false
    this.#cancelPatience()
    if (await this.#deps.handover.give(to, view, () => !this.#isOver)) this.#given = view
    return this.#given !== null
  }

  #accept(next: readonly View[]): void {
    const { replica } = this.#deps
    const request = { view: nameOf(this.#view), from: replica.incarnation, ballot: this.#ballot, next }
    if (!this.#take(replica.accept(request))) return
    this.#apply({ type: 'accepted', from: replica.incarnation })
    for (const one of this.#others) {
      const isWanted = (): boolean => this.#state.phase === 'accepting'
      void this.#ask(one, 'accept', request, isWanted).then((answer) => {
        if (answer !== null && !this.#isOver && this.#take(answer)) this.#apply({ type: 'accepted', from: one })
      })
    }
  }

  #install(next: readonly View[]): void {
    const { replica, peers, audience } = this.#deps
    replica.install(next)
    if (this.#given !== null) this.#deps.handover.drop(this.#given)
    // Who coordinates has to hear of it; the others do when they are asked for their support.
    const coordinators = new Set(next.map((view) => coordinatorOf(view).id))
    const members = [...this.#view.members, ...next.flatMap((view) => view.members)]
    const told = new Set([...members.map((one) => one.id), ...audience()])
    told.delete(replica.incarnation.id)
    for (const id of told) {
      if (!coordinators.has(id)) peers.send(id, 'install', { views: next })
      else void peers.callUntilDead(id, 'install', { views: next }).catch(() => null)
    }
    this.#finish(true)
  }
}
