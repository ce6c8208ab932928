/**
 * The core rules of replication, each with the change that removes it. The simulator must find every one
 * (scripts/sim-mutants.mjs). `find` stands once in its file.
 */
const rule = (name, file, find, put) => ({ name, file: `src/main/chord/${file}`, find, put })

export const RULES = [
  rule('a late attempt is refused', 'records/recent-writes.ts', 'if (floor === undefined) return null', 'return null'),
  rule(
    'a majority confirms the view before a read',
    'replication/coordinator.ts',
    "const confirmed = await this.#withDeadline(this.confirm(), deadlineMs)\n      if (confirmed === 'ended' || this.#isClosedOrFenced)",
    "const confirmed = 'enough' as CommitOutcome\n      if (confirmed === 'ended' || this.#isClosedOrFenced)"
  ),
  rule(
    'a read returns only a committed record',
    'replication/coordinator.ts',
    'if (held === undefined || this.#commits.isCommitted(held)) return',
    'return'
  ),
  rule(
    'a majority stores a write before it is acknowledged',
    'replication/coordinator.ts',
    'this.view.members.length : this.#majority',
    'this.view.members.length : 1'
  ),
  rule(
    'a member that has promised is fenced',
    'replication/acceptor-steps.ts',
    "if (acceptor.promised !== null) return answer(state, 'fenced', { promised: acceptor.promised })",
    ''
  ),
  rule(
    'a proposer adopts an accepted proposal',
    'replication/view-change-steps.ts',
    'best: isBetter ? accepted : state.best',
    'best: null'
  ),
  rule(
    'a member refuses a ballot below its promise',
    'replication/acceptor-steps.ts',
    "if (promised !== null && compareBallots(promised, ballot) > 0) return answer(state, 'outbid', { promised })\n  // Only",
    '// Only'
  ),
  rule(
    'a majority accepts the next view',
    'replication/view-change-steps.ts',
    'if (!isQuorum(state.view, state.acceptedBy, state.dead)) return same(state)',
    ''
  ),
  rule(
    'a proposer collects the records of a majority',
    'replication/view-change.ts',
    'await sync.pull(member, this.view)',
    ''
  ),
  rule(
    'a proposer copies the records to the next view',
    'replication/view-change.ts',
    'if (isMember(view, to)) await this.#sync.push(to.id, this.#asHeld(view))',
    'void view'
  ),
  rule(
    'survivors wait for silent nodes before they decide without a majority',
    'replication/recovery-steps.ts',
    "if (isMajority(view, dead)) return 'all'",
    ''
  )
]
