/**
 * The transitions of the Raft model: the pure steps of `src/main/chord/services/raft`, one request and reply at a time,
 * as driver.ts calls them. A message may be delayed, or lost if it never arrives. Any member may campaign at any time
 * and all members listen, so the model includes the behaviours that pre-votes and leases prevent.
 */
import { answerVote, countVote, stand, startPreVote, voteRequest } from '../../chord/services/raft/election-steps'
import { type RaftMember, membersOf } from '../../chord/services/raft/log'
import {
  answerAppend,
  answerSnapshot,
  change,
  compact,
  countAppend,
  type LeaderMessage,
  messageTo,
  propose
} from '../../chord/services/raft/log-steps'
import { EMPTY_LOG } from '../../chord/services/raft/log'
import { type PersistentState, type Raft, restart } from '../../chord/services/raft/state'
import { brokenBy, remember } from '../../chord/services/raft/invariants'
import type { Move as MoveOf } from '../explore'
import { Names } from '../names'
import { type Budget, type Late, type Node, seen, type World } from './world'

/** The steps under test. A mutant changes one of them. */
export interface GroupRules {
  readonly stand: typeof stand
  readonly answerVote: typeof answerVote
  readonly countVote: typeof countVote
  readonly answerAppend: typeof answerAppend
  readonly countAppend: typeof countAppend
  readonly change: typeof change
  /** The state that is on disk when a reply is sent. */
  keep(before: PersistentState, raft: Raft): PersistentState
}

export const RULES: GroupRules = {
  stand,
  answerVote,
  countVote,
  answerAppend,
  countAppend,
  change,
  keep: (_before, { group, cell, term, vote, log }) => ({ group, cell, term, vote, log })
}

type Move = MoveOf<World>

const spend = (world: World, what: keyof Budget): World => ({
  ...world,
  left: { ...world.left, [what]: world.left[what] - 1 }
})

export class Moves {
  readonly #rules: GroupRules
  readonly #names = new Names()

  constructor(rules: GroupRules) {
    this.#rules = rules
  }

  from(world: World): Move[] {
    if (world.broken !== '') return []
    return [...world.nodes.flatMap((node) => this.#of(world, node)), ...this.#comeLate(world)]
  }

  #of(world: World, node: Node): Move[] {
    const { id, raft, saved } = node
    const { left } = world
    const moves: Move[] = []
    const may = (what: keyof Budget, name: string, next: Raft): void => {
      if (left[what] > 0 && next !== raft)
        moves.push({ name: `${id} ${name}`, world: this.#put(spend(world, what), node, next) })
    }
    may('terms', 'stands', this.#rules.stand(raft))
    may('preVotes', 'starts a pre-vote', startPreVote(raft))
    may('crashes', 'crashes', restart(saved))
    may('wipes', 'loses its disk', restart({ ...saved, cell: `${id}2`, term: 0, vote: '', log: EMPTY_LOG }))
    may('compactions', 'compacts', compact(raft))
    if (raft.role === 'candidate' || raft.role === 'asking') moves.push(...this.#requestsVotes(world, node))
    if (raft.role !== 'leader') return moves
    may('entries', 'writes', propose(raft, { kind: 'set', name: 'config/x', value: String(left.entries), ttlMs: 0 }))
    for (const next of this.#changes(world, raft)) may('changes', `changes to ${namesOf(membersOf(next.log))}`, next)
    return [...moves, ...this.#replicates(world, node)]
  }

  #requestsVotes(world: World, { id, raft }: Node): Move[] {
    return membersOf(raft.log).flatMap(({ cell }) => {
      if (raft.granted.includes(cell)) return []
      const request = voteRequest(raft, cell, true)
      return this.#exchange(
        world,
        `${id} asks ${cell[0]} for its ${request.isTrial ? 'pre-vote' : 'vote'}`,
        request.to,
        {
          late: { type: 'vote request', request },
          deliver: (to) => this.#rules.answerVote(to, request),
          answered: (answer) => ({ type: 'vote answer', request, answer })
        }
      )
    })
  }

  #replicates(world: World, { id, raft }: Node): Move[] {
    return raft.others.flatMap((progress) => {
      const again = { ...progress, next: progress.match + 1 }
      return [
        ...this.#replicate(world, `${id} brings ${progress.member.id}`, messageTo(raft, progress)),
        ...(world.left.again > 0 && again.next < progress.next
          ? this.#replicate(spend(world, 'again'), `${id} brings ${progress.member.id} again`, messageTo(raft, again))
          : [])
      ]
    })
  }

  #replicate(world: World, name: string, message: LeaderMessage): Move[] {
    const { request } = message
    const what = 'entries' in request ? request.entries.map((one) => one.term).join(' ') || 'nothing' : 'a base'
    return this.#exchange(world, `${name} ${what}`, request.to, {
      late: { type: 'log request', message },
      deliver: (to) => this.#take(to, message),
      answered: (answer) => ({ type: 'log answer', message, answer })
    })
  }

  #take(to: Raft, message: LeaderMessage): ReturnType<typeof answerAppend> {
    return message.method === 'raftAppend'
      ? this.#rules.answerAppend(to, message.request)
      : answerSnapshot(to, message.request)
  }

  /** The outcomes of a request: a timely reply, a lost reply, a late reply, or a late request. */
  #exchange<A>(
    world: World,
    name: string,
    cell: string,
    exchange: { late: Late; deliver(to: Raft): { raft: Raft; answer: A | null }; answered(answer: A): Late }
  ): Move[] {
    const to = world.nodes.find((one) => one.id === cell[0]) as Node
    const { raft, answer } = exchange.deliver(to.raft)
    if (answer === null) return []
    const delivered = this.#put(world, to, raft)
    const answered = exchange.answered(answer)
    const moves = [{ name, world: this.#deliver(delivered, answered) }]
    if (world.left.lost > 0) moves.push({ name: `${name}, the answer is lost`, world: spend(delivered, 'lost') })
    if (world.left.late === 0) return moves
    const afterwards = spend(delivered, 'late')
    const later = spend(world, 'late')
    return [
      ...moves,
      { name: `${name}, the answer is late`, world: { ...afterwards, late: [...afterwards.late, answered] } },
      { name: `${name}, the request is late`, world: { ...later, late: [...later.late, exchange.late] } }
    ]
  }

  #comeLate(world: World): Move[] {
    return world.late.map((one, at) => {
      const rest = { ...world, late: world.late.filter((_, i) => i !== at) }
      return { name: `late ${one.type} comes`, world: this.#deliver(rest, one) }
    })
  }

  /** Delivers a message. The reply to a late request is dropped, because its sender has stopped waiting. */
  #deliver(world: World, message: Late): World {
    const request = 'message' in message ? message.message.request : message.request
    const isAnswer = message.type === 'vote answer' || message.type === 'log answer'
    const cell = isAnswer ? request.from : request.to
    const node = world.nodes.find((one) => one.id === cell[0]) as Node
    if (isAnswer && node.raft.cell !== cell) return world
    return this.#put(world, node, this.#handle(node.raft, message))
  }

  #handle(raft: Raft, one: Late): Raft {
    switch (one.type) {
      case 'vote request':
        return this.#rules.answerVote(raft, one.request).raft
      case 'vote answer':
        return this.#rules.countVote(raft, one.request, one.answer)
      case 'log request':
        return this.#take(raft, one.message).raft
      case 'log answer':
        return this.#rules.countAppend(raft, one.message, one.answer)
    }
  }

  /** The configurations with one voter added or removed. */
  #changes({ nodes }: World, raft: Raft): Raft[] {
    const members = membersOf(raft.log)
    return nodes.map(({ id, raft: { cell } }) => {
      const others = members.filter((one) => one.id !== id)
      const isMember = others.length < members.length
      return this.#rules.change(raft, isMember ? others : [...others, { id, address: id, cell, isLearner: false }])
    })
  }

  /** Updates one node after a step, and checks the invariants. */
  #put(world: World, node: Node, next: Raft): World {
    if (next === node.raft) return world
    const raft = this.#names.first(normalized(next))
    const saved = this.#names.first(this.#rules.keep(node.saved, raft))
    if (raft === node.raft && saved === node.saved) return world
    const after = this.#names.first<Node>({ ...node, raft, saved })
    const nodes = world.nodes.map((one) => (one.id === node.id ? after : one))
    const views = viewsOf(nodes)
    const history = remember(world.history, views)
    const [broken] = brokenBy(history, views, viewsOf(world.nodes))
    return {
      ...world,
      nodes,
      history,
      broken: broken === undefined ? '' : `${broken.predicate} ${broken.nodes.join(' ')}`
    }
  }
}

/** Clears the fields that only prevent needless elections. */
function normalized(raft: Raft): Raft {
  const granted = raft.role === 'leader' ? [] : [...raft.granted].sort()
  const others = raft.others.map((one) => ({ ...one, round: 0, isActive: true }))
  return { ...raft, leader: '', isLed: false, isOut: false, round: 0, granted, others }
}

function viewsOf(nodes: readonly Node[]) {
  return new Map(
    nodes.flatMap(({ id, raft }) => {
      const view = seen(raft)
      return view === null ? [] : [[id, view] as const]
    })
  )
}

const namesOf = (members: readonly RaftMember[]): string => members.map((one) => one.id).join(' ')
