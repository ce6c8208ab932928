/**
 * E1, elections under partial connectivity: a voter that can exchange messages with a majority, none of which has a
 * more recent log, wins an election without a message from any other member.
 */
import { startPreVote, voteRequest } from '../../chord/services/raft/election-steps'
import { lastIndex, lastTerm } from '../../chord/services/raft/log'
import { isMajority, isUpToDate, isVoter, type Raft } from '../../chord/services/raft/state'
import type { GroupRules } from './moves'
import type { World } from './world'

/** The first pre-vote may only teach the member the current term. */
const ATTEMPTS = 2

/** Describes a violation of E1; empty if there is none. */
export function unelectable({ nodes }: World, rules: GroupRules): string {
  for (const { id, raft } of nodes) {
    if (raft.role === 'leader' || !isVoter(raft)) continue
    const eligible = nodes.filter(
      (one) => one.id !== id && isUpToDate(one.raft, lastIndex(raft.log), lastTerm(raft.log))
    )
    for (let mask = 0; mask < 2 ** eligible.length; mask++) {
      const reached = eligible.filter((_, i) => (mask >> i) % 2 === 1)
      const voters = reached.map((one) => one.raft)
      if (isMajority(raft, [raft.cell, ...voters.map(({ cell }) => cell)]) && !isElected(raft, voters, rules))
        return `E1 ${[id, ...reached.map((one) => one.id)].join(' ')}`
    }
  }
  return ''
}

function isElected(start: Raft, voters: Raft[], rules: GroupRules): boolean {
  let raft = start
  const poll = (): void => {
    const candidate = raft
    for (const [i, voter] of voters.entries()) {
      const request = voteRequest(candidate, voter.cell, false)
      const { raft: after, answer } = rules.answerVote(voter, request)
      voters[i] = after
      if (answer !== null) raft = rules.countVote(raft, request, answer)
    }
  }
  for (let attempt = 0; attempt < ATTEMPTS && raft.role !== 'leader'; attempt++) {
    raft = startPreVote(raft)
    if (raft.role === 'asking') poll()
    if (raft.role === 'candidate') poll()
  }
  return raft.role === 'leader'
}
