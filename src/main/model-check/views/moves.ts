/**
 * The transitions of the view model: the pure steps of `chord/replication` in their drivers' order, one request and
 * reply at a time. A reply may be lost, and a node may learn of a decision at any time or never.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import type { Incarnation } from '../../chord/incarnation'
import { begin, type ViewChangeState, type ChangeInput, step } from '../../chord/replication/view-change-steps'
import { accept, type AcceptorReply, install, prepare, support } from '../../chord/replication/acceptor-steps'
import { enough, type PlanInput, planOf } from '../../chord/replication/plan-steps'
import { type ViewMember, sameView, type View } from '../../chord/replication/view'
import { type Move as MoveOf, Counterexample } from '../explore'
import {
  type Budget,
  coordinates,
  type Copy,
  fresh,
  groupOfKey,
  IDS,
  memberOf,
  newer,
  type Node,
  type Pending,
  type World
} from './world'

/** The steps under test. A mutant changes one of them. */
export interface ViewRules {
  readonly support: typeof support
  readonly prepare: typeof prepare
  readonly accept: typeof accept
  readonly install: typeof install
  readonly step: typeof step
  /** Whether a pending write is acknowledged when its own coordinator ends the view. */
  readonly endAcknowledges: boolean
  /** Whether a read may return a value that only the coordinator holds. */
  readonly answersHeld: boolean
}
export const RULES: ViewRules = {
  support,
  prepare,
  accept,
  install,
  step,
  endAcknowledges: false,
  answersHeld: false
}

type Move = MoveOf<World>

/** A decision that contradicts another one. */
class TwoDecisions extends Counterexample {}

const AT = IDS.map((_, at) => at)
const has = (incarnations: readonly Incarnation[], one: Incarnation): boolean =>
  incarnations.some((other) => other.life === one.life)

/** The world with one node changed. */
function put(world: World, at: number, change: Partial<Node>): World {
  return { ...world, nodes: world.nodes.map((node, i) => (i === at ? { ...node, ...change } : node)) }
}

const spend = (world: World, what: keyof Budget): World => ({
  ...world,
  left: { ...world.left, [what]: world.left[what] - 1 }
})

export class Moves {
  readonly #rules: ViewRules

  constructor(rules: ViewRules) {
    this.#rules = rules
  }

  from(world: World): Move[] {
    const up = AT.filter((at) => this.#node(world, at).isUp)
    return [
      ...up.flatMap((at) => [
        ...this.#learns(world, at),
        ...this.#proposes(world, at),
        ...this.#changes(world, at),
        ...this.#writes(world, at),
        ...this.#reads(world, at),
        ...this.#handsOff(world, at)
      ]),
      ...this.#crashes(world)
    ]
  }

  #node(world: World, at: number): Node {
    return world.nodes[at] as Node
  }

  /** The index of the live node with this incarnation, or undefined. */
  #at(world: World, { life }: Incarnation): number | undefined {
    return AT.find((at) => this.#node(world, at).isUp && this.#node(world, at).replica.self.life === life)
  }

  // Learning decided views.

  #learns(world: World, at: number): Move[] {
    return world.decisions.flatMap(({ next }) => {
      const after = this.#install(world, at, next, false)
      return after === world ? [] : [{ name: `${IDS[at]} hears of epoch ${next[0]?.epoch}`, world: after }]
    })
  }

  /** `isOwn`: the node made the decision. A pending write is retried in the next view, not acknowledged. */
  #install(world: World, at: number, next: readonly View[], isOwn: boolean): World {
    const node = this.#node(world, at)
    const replica = this.#rules.install(node.replica, next)
    if (replica === node.replica) return world
    const { pending } = node
    const isOver = pending !== null && !replica.acceptors.some(({ view }) => sameView(view, pending.view))
    const isAcknowledged = this.#rules.endAcknowledges && isOver && isOwn && pending.phase === 'writes'
    const after = { ...node, replica, pending: isOver ? null : pending }
    const acceptor = groupOfKey(after)
    const begins = acceptor !== undefined && coordinates(after, acceptor)
    const clock = begins ? Math.max(node.clock, acceptor.view.floorMs) : node.clock
    const acknowledged = isAcknowledged ? Math.max(world.acknowledged, pending.copy.write) : world.acknowledged
    return { ...put(world, at, { ...after, clock }), acknowledged }
  }

  // View changes.

  #proposes(world: World, at: number): Move[] {
    const node = this.#node(world, at)
    const acceptor = groupOfKey(node)
    if (acceptor === undefined || node.change !== null || world.left.changes === 0) return []
    const { view, promised } = acceptor
    const proposals = new Map<string, readonly View[]>()
    for (const down of subsets(view.members.filter((one) => one.life !== node.replica.self.life))) {
      if (view.members.some((one) => this.#at(world, one) === undefined && !has(down, one))) continue
      const facts = this.#facts(world, at, down)
      const plan = planOf(view, facts)
      const living = view.members.filter((one) => !has(down, one))
      const members = enough(view, living, facts)
      if (plan.do === 'change') proposals.set(JSON.stringify(plan.next), plan.next)
      else if (promised !== null && coordinates(node, acceptor))
        proposals.set(`again without ${down.length}`, [{ ...view, epoch: view.epoch + 1, members }])
    }
    return [...proposals.values()].flatMap((wanted) => {
      const ballot = { round: (promised?.round ?? 0) + 1, proposer: node.replica.self.id }
      const own = this.#rules.prepare(node.replica, view, ballot)
      if (own.answer.verdict !== 'granted') return []
      const change = begin(view, node.replica.self, ballot, wanted)
      const begun = put(spend(world, 'changes'), at, { replica: own.state, change })
      const after = this.#apply(begun, at, { type: 'promised', from: node.replica.self, ...own.answer })
      const names = wanted.map((one) => one.members.map(({ id }) => id).join(''))
      return [{ name: `${IDS[at]} proposes ${names.join(' and ')}`, world: after }]
    })
  }

  #facts(world: World, at: number, down: readonly ViewMember[]): PlanInput {
    const others = AT.map((_, i) => (at + 1 + i) % IDS.length).filter(
      (one) => one !== at && this.#node(world, one).isUp && !down.some(({ id }) => id === IDS[one])
    )
    return {
      self: memberOf(world.nodes, at),
      predecessor: IDS[others[others.length - 1] ?? at] as Id,
      successors: others.map((one) => IDS[one] as Id),
      replicas: world.replicas,
      isForeign: () => false,
      leaves: false,
      machineOf: () => null,
      isDown: (member) => has(down, member),
      isDead: (member) => this.#at(world, member) === undefined,
      learned: (id) => memberOf(world.nodes, IDS.indexOf(id))
    }
  }

  #changes(world: World, at: number): Move[] {
    const { change } = this.#node(world, at)
    if (change === null) return []
    const gives = { name: `${IDS[at]} gives up`, world: put(world, at, { change: null }) }
    const { view, dead } = change
    const moves = [gives]
    for (const member of view.members) {
      const isDead = this.#at(world, member) === undefined
      if (isDead && !has(dead, member))
        moves.push({
          name: `${IDS[at]} proves ${member.id} dead`,
          world: this.#apply(world, at, { type: 'dead', incarnation: member })
        })
      // The request reaches the node at that address, whatever its incarnation.
      const to = AT.find((one) => this.#node(world, one).isUp && IDS[one] === member.id)
      if (to !== undefined && to !== at) moves.push(...this.#requests(world, at, change, member, to))
    }
    if (change.phase === 'pushing') moves.push(...this.#pushes(world, at, change))
    return moves
  }

  /** The next request to a member of the old view. */
  #requests(world: World, at: number, change: ViewChangeState, member: ViewMember, to: number): Move[] {
    const { view, ballot, phase, promised, collected, acceptedBy } = change
    const { replica, held } = this.#node(world, to)
    const own = this.#node(world, at).held
    if (phase === 'preparing' && has(promised, member) && !has(collected, member)) {
      // Another incarnation has different data, and its reply says so.
      if (replica.self.life !== member.life) return []
      const taken = put(world, at, { held: newer(this.#node(world, at).held, held) })
      const name = `${IDS[at]} takes what ${member.id} holds`
      return [{ name, world: this.#apply(taken, at, { type: 'collected', from: member }) }]
    }
    if (phase === 'preparing' && !has(promised, member)) {
      const { state, answer } = this.#rules.prepare(replica, view, ballot)
      const delivered = put(world, to, { replica: state })
      return this.#answered(delivered, at, `${member.id} is asked to promise`, answer, {
        type: 'promised',
        from: member,
        ...answer
      })
    }
    // The data arrived after a quorum had replied, so this view change forwards it to no other node.
    const isLate =
      phase !== 'preparing' && has(promised, member) && !has(collected, member) && held.version > own.version
    const late = { name: `${IDS[at]} takes late what ${member.id} holds`, world: put(world, at, { held }) }
    const came = isLate && replica.self.life === member.life ? [late] : []
    if (phase !== 'accepting' || has(acceptedBy, member)) return came
    const { state, answer } = this.#rules.accept(replica, view, ballot, change.next)
    const delivered = put(world, to, { replica: state })
    const label = `${member.id} is asked to accept`
    return [...came, ...this.#answered(delivered, at, label, answer, { type: 'accepted', from: member })]
  }

  /** The request has taken effect, and the reply either arrives or is lost. */
  #answered(delivered: World, at: number, name: string, answer: AcceptorReply, input: ChangeInput): Move[] {
    const lost = delivered.left.losses === 0 ? [] : [{ name: `${name}, unheard`, world: spend(delivered, 'losses') }]
    if (answer.verdict === 'granted') return [{ name, world: this.#apply(delivered, at, input) }, ...lost]
    if (answer.verdict === 'stranger') return []
    const ended = put(delivered, at, { change: null })
    return [{ name: `${name}: ${answer.verdict}`, world: this.#install(ended, at, answer.newer, false) }, ...lost]
  }

  #pushes(world: World, at: number, { next, pushed, unreached }: ViewChangeState): Move[] {
    const members = next.flatMap((view) => view.members)
    const to = members.filter((one, i) => members.findIndex((other) => other.life === one.life) === i)
    return to.flatMap((member) => {
      if (has(pushed, member) || has(unreached, member)) return []
      const there = this.#at(world, member)
      const gone = this.#apply(world, at, { type: 'unreached', to: member })
      if (there === undefined) return [{ name: `${member.id} is missed`, world: gone }]
      const held = newer(this.#node(world, there).held, this.#node(world, at).held)
      const brought = this.#apply(put(world, there, { held }), at, { type: 'pushed', to: member })
      const lost = world.left.losses === 0 ? [] : [{ name: `${member.id} is missed`, world: spend(gone, 'losses') }]
      return [{ name: `${IDS[at]} brings ${member.id} all`, world: brought }, ...lost]
    })
  }

  #apply(world: World, at: number, input: ChangeInput): World {
    const { change } = this.#node(world, at)
    if (change === null) return world
    const { state, effects } = this.#rules.step(change, input)
    let after = put(world, at, { change: state })
    for (const effect of effects) {
      if (effect.do === 'accept') after = this.#acceptsItself(after, at, state)
      else if (effect.do === 'install') after = this.#decides(after, at, state)
    }
    return after
  }

  #acceptsItself(world: World, at: number, { view, ballot, next, self }: ViewChangeState): World {
    const own = this.#rules.accept(this.#node(world, at).replica, view, ballot, next)
    if (own.answer.verdict !== 'granted') return put(world, at, { change: null })
    return this.#apply(put(world, at, { replica: own.state }), at, { type: 'accepted', from: self })
  }

  #decides(world: World, at: number, { view, next }: ViewChangeState): World {
    const { start, end, epoch } = view
    const before = world.decisions.find(({ of }) => sameView(of, view))
    if (before !== undefined && JSON.stringify(before.next) !== JSON.stringify(next))
      throw new TwoDecisions(`two decisions follow on epoch ${epoch}`)
    const decisions = before === undefined ? [...world.decisions, { of: { start, end, epoch }, next }] : world.decisions
    return this.#install(put({ ...world, decisions }, at, { change: null }), at, next, true)
  }

  // Writes.

  #writes(world: World, at: number): Move[] {
    const node = this.#node(world, at)
    const { pending } = node
    if (pending !== null) return this.#replicates(world, at, pending)
    const acceptor = groupOfKey(node)
    if (acceptor === undefined || !coordinates(node, acceptor) || acceptor.promised !== null || world.left.writes === 0)
      return []
    const copy: Copy = { write: world.written + 1, version: Math.max(node.clock, node.held.version) + 1 }
    const { start, end, epoch } = acceptor.view
    const begun: Pending = { view: { start, end, epoch }, copy, phase: 'asks', granted: [IDS[at] as Id] }
    const after = put({ ...spend(world, 'writes'), written: copy.write }, at, { pending: begun })
    return [{ name: `${IDS[at]} begins write ${copy.write}`, world: this.#advance(after, at, begun) }]
  }

  /**
   * A value from an earlier view or an unfinished write can be read only once a majority of this view has it. From then
   * on it counts as acknowledged, because later reads must not miss it.
   */
  #reads(world: World, at: number): Move[] {
    const node = this.#node(world, at)
    const { held, pending } = node
    if (pending !== null || held.write <= world.acknowledged || !canAnswer(world, at, this.#rules)) return []
    const name = `${IDS[at]} is asked for write ${held.write}`
    if (this.#rules.answersHeld) return [{ name, world: { ...world, acknowledged: held.write } }]
    const { start, end, epoch } = (groupOfKey(node) as { view: View }).view
    const read: Pending = { view: { start, end, epoch }, copy: held, phase: 'writes', granted: [IDS[at] as Id] }
    return [{ name, world: this.#advance(put(world, at, { pending: read }), at, read) }]
  }

  #replicates(world: World, at: number, pending: Pending): Move[] {
    const node = this.#node(world, at)
    const acceptor = node.replica.acceptors.find(({ view }) => sameView(view, pending.view))
    return (acceptor?.view.members ?? []).flatMap((member) => {
      const to = this.#at(world, member)
      if (to === undefined || pending.granted.includes(member.id)) return []
      const there = this.#node(world, to)
      const { state, answer } = this.#rules.support(
        there.replica,
        node.replica.self,
        pending.view,
        pending.copy.version
      )
      if (answer.verdict !== 'granted') return []
      const held = pending.phase === 'writes' ? newer(there.held, pending.copy) : there.held
      const delivered = put(world, to, { replica: state, held })
      const granted = { ...pending, granted: [...pending.granted, member.id] }
      const name = `${member.id} ${pending.phase === 'writes' ? 'keeps' : 'hears of'} write ${pending.copy.write}`
      const lost = world.left.losses === 0 ? [] : [{ name: `${name}, unheard`, world: spend(delivered, 'losses') }]
      return [{ name, world: this.#advance(put(delivered, at, { pending: granted }), at, granted) }, ...lost]
    })
  }

  /** Advances a write that has a majority: first it is stored, then acknowledged. */
  #advance(world: World, at: number, pending: Pending): World {
    const node = this.#node(world, at)
    const members =
      node.replica.acceptors.find(({ view }) => sameView(view, pending.view))?.view.members.length ?? world.replicas
    if (pending.granted.length < majorityOf(members)) return world
    const { copy } = pending
    // A node that has promised accepts no writes: the write starts again in the next view.
    if (pending.phase === 'asks' && groupOfKey(node)?.promised !== null) return put(world, at, { pending: null })
    if (pending.phase === 'writes')
      return { ...put(world, at, { pending: null }), acknowledged: Math.max(world.acknowledged, copy.write) }
    const writes: Pending = { ...pending, phase: 'writes', granted: [IDS[at] as Id] }
    const stored = put(world, at, { pending: writes, held: newer(node.held, copy), clock: copy.version })
    return this.#advance(stored, at, writes)
  }

  /** Hands off an orphan to a coordinator whose majority still supports it. */
  #handsOff(world: World, at: number): Move[] {
    const node = this.#node(world, at)
    if (node.held.write === 0 || groupOfKey(node) !== undefined) return []
    return AT.flatMap((to) => {
      if (to === at || !canAnswer(world, to, this.#rules)) return []
      const held = newer(this.#node(world, to).held, node.held)
      const { view } = groupOfKey(this.#node(world, to)) as { view: View }
      let after = put(put(world, at, { held: { write: 0, version: 0 } }), to, { held })
      for (const member of view.members) {
        const there = this.#at(world, member)
        if (there !== undefined) after = put(after, there, { held: newer(this.#node(after, there).held, held) })
      }
      return [{ name: `${IDS[at]} sends its copy home to ${IDS[to]}`, world: after }]
    })
  }

  // Crashes.

  #crashes(world: World): Move[] {
    return AT.flatMap((at) => {
      const { isUp, replica } = this.#node(world, at)
      const run = Number(replica.self.life.slice(1))
      if (isUp && world.left.crashes > 0) {
        const after = put({ ...spend(world, 'crashes'), crashed: world.crashed + 1 }, at, fresh(at, run + 1, false))
        return [{ name: `${IDS[at]} crashes`, world: after }]
      }
      if (isUp || world.left.restarts === 0) return []
      return [{ name: `${IDS[at]} starts again`, world: put(spend(world, 'restarts'), at, { isUp: true }) }]
    })
  }
}

/** Whether a node would answer a read now, which needs the support of a majority of its view. */
export function canAnswer(world: World, at: number, rules: ViewRules): boolean {
  const node = world.nodes[at] as Node
  const acceptor = groupOfKey(node)
  if (!node.isUp || acceptor === undefined || !coordinates(node, acceptor) || acceptor.promised !== null) return false
  const granted = acceptor.view.members.filter((member) =>
    world.nodes.some(
      ({ isUp, replica }) =>
        isUp &&
        replica.self.life === member.life &&
        rules.support(replica, node.replica.self, acceptor.view, 0).answer.verdict === 'granted'
    )
  )
  return granted.length >= majorityOf(acceptor.view.members.length)
}

function subsets(members: readonly ViewMember[]): ViewMember[][] {
  return members.reduce<ViewMember[][]>((all, one) => [...all, ...all.map((some) => [...some, one])], [[]])
}
