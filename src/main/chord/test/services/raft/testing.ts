/** Raft members that run the pure steps and exchange one message at a time, under a test's control. */
import { answerVote, startPreVote, countVote, stand, voteRequest } from '../../../services/raft/election-steps'
import { type Content, EMPTY_LOG, type Log, type RaftMember, membersOf } from '../../../services/raft/log'
import {
  answerAppend,
  answerSnapshot,
  change,
  countAppend,
  isBehind,
  type LeaderMessage,
  messageTo,
  propose
} from '../../../services/raft/log-steps'
import { type Raft, restart } from '../../../services/raft/state'

export const memberOf = (id: string, isLearner = false): RaftMember => ({ id, address: id, cell: id, isLearner })

/** A log of empty entries with these terms. */
export function logOf(members: readonly RaftMember[], terms: readonly number[]): Log {
  const content: Content = { kind: 'begin' }
  return { base: { ...EMPTY_LOG.base, members }, entries: terms.map((term) => ({ term, content, operation: '' })) }
}

export class Members {
  readonly #rafts = new Map<string, Raft>()

  constructor(voters: string, learners = '') {
    const members = [...voters].map((id) => memberOf(id)).concat([...learners].map((id) => memberOf(id, true)))
    for (const { cell } of members)
      this.#rafts.set(cell, restart({ group: 'g', cell, term: 0, vote: '', log: logOf(members, []) }))
  }

  get(id: string): Raft {
    const raft = this.#rafts.get(id)
    if (raft === undefined) throw new Error(`no such member: ${id}`)
    return raft
  }

  set(id: string, raft: Raft): void {
    this.#rafts.set(id, raft)
  }

  /** The terms of a member's entries. */
  terms(id: string): string {
    return this.get(id)
      .log.entries.map(({ term }) => term)
      .join('')
  }

  /** `id` runs a pre-vote, and campaigns if it succeeds. Only `voters` receive the requests. */
  campaign(id: string, voters: string): Raft {
    this.set(id, startPreVote(this.get(id)))
    if (this.get(id).role === 'asking') this.#vote(id, voters, false)
    if (this.get(id).role === 'candidate') this.#vote(id, voters, false)
    return this.get(id)
  }

  /** `id` starts a forced election. */
  elect(id: string, voters: string): Raft {
    this.set(id, stand(this.get(id)))
    this.#vote(id, voters, true)
    return this.get(id)
  }

  propose(id: string, content: Content = { kind: 'begin' }): void {
    this.set(id, propose(this.get(id), content))
  }

  change(id: string, to: (members: readonly RaftMember[]) => readonly RaftMember[]): void {
    this.set(id, change(this.get(id), to(membersOf(this.get(id).log))))
  }

  /** Delivers one message from a leader to a member, and the reply unless it is lost. */
  bring(from: string, to: string, isAnswerLost = false): LeaderMessage {
    const leader = this.get(from)
    const progress = leader.others.find(({ member }) => member.cell === to)
    if (progress === undefined) throw new Error(`${from} has nothing for ${to}`)
    const message = messageTo(leader, progress)
    const { raft, answer } =
      message.method === 'raftAppend'
        ? answerAppend(this.get(to), message.request)
        : answerSnapshot(this.get(to), message.request)
    this.set(to, raft)
    if (answer !== null && !isAnswerLost) this.set(from, countAppend(leader, message, answer))
    return message
  }

  /** Replicates a leader's log until these members are up to date. Returns the number of messages. */
  stabilize(from: string, others: string): number {
    let messages = 0
    for (let isOpen = true; isOpen;) {
      isOpen = false
      for (const to of others) {
        if (!this.#needsMessage(from, to)) continue
        isOpen = true
        messages++
        const sent = this.bring(from, to)
        this.#lastSent.set(`${from}${to}`, sent)
      }
    }
    return messages
  }

  readonly #lastSent = new Map<string, LeaderMessage>()

  #needsMessage(from: string, to: string): boolean {
    const leader = this.get(from)
    const progress = leader.others.find(({ member }) => member.cell === to)
    const sent = this.#lastSent.get(`${from}${to}`)
    if (leader.role !== 'leader' || progress === undefined) return false
    return sent === undefined || sent.request.term !== leader.term || isBehind(leader, progress, sent)
  }

  #vote(id: string, voters: string, isForced: boolean): void {
    const candidate = this.get(id)
    for (const voter of voters) {
      const request = voteRequest(candidate, voter, isForced)
      const { raft, answer } = answerVote(this.get(voter), request)
      this.set(voter, raft)
      if (answer !== null) this.set(id, countVote(this.get(id), request, answer))
    }
  }
}
