/** Client requests to a Raft group. The leader executes them, and any other member forwards them to the leader. */
import { type Id, nodeLabel } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import { MAX_GROUP, MAX_SETTINGS } from '../../../../shared/ring/limits'
import { ChordError, Unsent } from '../../errors'
import { WAIT_SHARE } from '../../adaptive-timeout'
import type { Random } from '../../ports'
import { insist } from '../../timers'
import type { Driver } from './driver'
import { baseAt, fulfilledAt, lastIndex, type RaftMember, membersOf, termAt } from './log'
import { change, expire, mayChange, propose, question } from './log-steps'
import type { ForwardedRequest, RaftMethods, ClientRequest, ClientReply } from './messages'
import { found, type RegistryEntry } from './state-machine'
import { confirmedRound, fateOf, isSettled, mayStand, type Raft } from './state'
import { viewOf } from './status'

/** How often to check for a new leader while the current one does not answer. */
const LEADER_POLL_MS = 100

/** Identifies a request in the log, so that a duplicate is recognized. */
type RequestId = Pick<ForwardedRequest, 'operation' | 'since'>

/** For a request that is never sent in a message, and so cannot be duplicated. */
const NO_ID: RequestId = { operation: '', since: 0 }

/** Each entry of a membership change has its own id, so that a retry resumes where the request stopped. */
function stepOf({ operation, since }: RequestId, step: string): RequestId {
  return { operation: operation === '' ? '' : `${operation} ${step}`, since }
}

export class ClientRequests {
  readonly #driver: Driver

  constructor(driver: Driver) {
    this.#driver = driver
  }

  /** Executes a request locally or on the leader, as soon as there is one. */
  async fulfil(command: ClientRequest, timeoutMs: number): Promise<ClientReply> {
    const { clock, random } = this.#driver.context
    const endMs = clock.now() + timeoutMs
    const operation = newName(random)
    let since: number | null = null
    let isHalfDone = false
    for (let leftMs = timeoutMs; leftMs > 0; leftMs = endMs - clock.now()) {
      const raft = this.#member()
      // A member without a leader may have been away, so its commit index may be stale.
      if (raft.leader !== '') since ??= this.#driver.committed
      const request = { group: raft.group, clientRequest: command, operation, since: since ?? 0 }
      try {
        if (raft.role === 'leader') return await this.answer(request, leftMs)
        const leader = membersOf(raft.log).find((one) => one.cell === raft.leader)
        if (leader !== undefined) return await this.#driver.context.call(leader, 'raftAsk', request, leftMs)
      } catch (cause) {
        const isUndone = cause instanceof Unsent || ChordError.from(cause).code === 'refused' || command.kind === 'get'
        if (!isUndone) throw withUnknownOutcome(cause)
        // A membership change takes several entries, and only the last one was refused.
        isHalfDone ||= !(cause instanceof Unsent) && (command.kind === 'add' || command.kind === 'remove')
      }
      // No new leader will contact a removed node, so waiting is of no use.
      if (isRemoved(this.#member()))
        throw isHalfDone
          ? new ChordError('timeout', 'this node is no longer a member of the group: it may still take effect')
          : new ChordError('invalid', 'this node is not a member of the group: send the request to a member')
      await this.#driver.until((now) => (now.role === 'leader' && raft.role !== 'leader' ? true : null), LEADER_POLL_MS)
    }
    const outcome = isHalfDone ? 'it may still take effect' : 'nothing was done'
    // The others may well have a leader that this member cannot reach.
    throw new ChordError('timeout', `this member has reached no leader for ${timeoutMs} ms: ${outcome}`)
  }

  /** Executes a request as the leader. Throws ChordError `refused` if it did nothing because another may lead. */
  async answer(request: ForwardedRequest, timeoutMs: number): Promise<ClientReply> {
    const command = request.clientRequest
    const ms = timeoutMs * WAIT_SHARE
    switch (command.kind) {
      case 'get':
        return this.#read(command.name, ms)
      case 'set':
        return this.#write(command, request, ms)
      case 'delete':
        return this.#write({ ...command, setAt: 0 }, request, ms)
      case 'expire':
        this.#driver.take(expire(this.#leader(), command.name, command.setAt))
        return { index: this.#member().commit, found: [] }
      case 'add':
        return this.#add(command.nodes, request, ms)
      case 'remove':
        return this.#remove(command.nodes, request, ms)
    }
  }

  #member(): Raft {
    const { raft } = this.#driver
    if (raft === null) throw new ChordError('invalid', 'this node is in no group: form one first')
    return raft
  }

  #leader(): Raft {
    const raft = this.#member()
    if (raft.role !== 'leader') throw new ChordError('refused', 'this member is not the leader')
    return raft
  }

  /** Appends an entry, or awaits the existing one for this request. Only leaders append, so no log has two. */
  #write(entry: RegistryEntry, requestId: RequestId, ms: number): Promise<ClientReply> {
    const raft = this.#leader()
    const at = this.#writtenAt(requestId)
    if (at > 0) return this.#commits(raft, at, ms)
    if (entry.kind === 'set') this.#checkCapacity(entry.name)
    const next = propose(raft, entry, requestId.operation)
    return this.#commits(next, lastIndex(next.log), ms)
  }

  /** The index of the entry with this id; 0 for none. */
  #writtenAt({ operation, since }: RequestId): number {
    const at = fulfilledAt(this.#leader().log, operation, since)
    if (at === null) throw new ChordError('timeout', 'the request is too old to tell whether it was applied')
    return at
  }

  #checkCapacity(name: string): void {
    const { log, commit } = this.#leader()
    // Uncommitted entries count towards the limit too.
    const items = commit === lastIndex(log) ? this.#driver.registry() : baseAt(log, lastIndex(log)).registry
    if (items.length >= MAX_SETTINGS && !items.some((one) => one.name === name))
      throw new ChordError('full', `the group has ${MAX_SETTINGS} names already: delete one first`)
  }

  /** Adopts a state that contains the entry, and waits until the entry is committed. */
  async #commits(raft: Raft, index: number, ms: number): Promise<ClientReply> {
    // An earlier leader may have appended it.
    const written = { cell: raft.cell, term: termAt(raft.log, index) ?? raft.log.base.term }
    const isOver = this.#driver.until((now) => fateOf(now, written, index), ms)
    this.#driver.take(raft)
    const fate = await isOver
    if (fate === 'replaced') throw new ChordError('refused', 'another leader overwrote the entry: nothing was done')
    // A retry could apply the request twice, and undo later writes.
    if (fate === 'unknown') throw new ChordError('timeout', 'the log that held the entry was replaced')
    if (fate === null) throw new ChordError('timeout', this.#whyNot(ms))
    await this.#driver.whenSaved()
    return { index, found: [] }
  }

  #whyNot(ms: number): string {
    const members = membersOf(this.#member().log).filter((one) => !one.isLearner).length
    return `no majority of the ${members} members stored it within ${Math.round(ms)} ms`
  }

  /**
   * A linearizable read (read index). After the request arrives, a majority must confirm that this member is still the
   * leader. The leader must also have committed an entry in its term, or it might not know of all committed entries.
   */
  async #read(name: string, ms: number): Promise<ClientReply> {
    const checking = question(this.#leader())
    const isAnswered = this.#driver.until((now) => {
      if (now.role !== 'leader' || now.term !== checking.term) return false
      return isSettled(now) && confirmedRound(now) >= checking.round ? true : null
    }, ms)
    this.#driver.take(checking)
    const isLeader = await isAnswered
    if (isLeader !== true) throw new ChordError('refused', 'no majority confirmed that this member is still the leader')
    const result = { index: this.#member().commit, found: found(this.#driver.registry(), name) }
    await this.#driver.whenSaved()
    return result
  }

  /** Adds the nodes as learners, then promotes them one at a time once they have the log. */
  async #add(nodes: readonly NodeRef[], requestId: RequestId, ms: number): Promise<ClientReply> {
    const at = this.#writtenAt(requestId)
    if (at > 0) return this.#promote(nodes, at, requestId, ms)
    const endMs = this.#driver.context.clock.now() + ms
    const { group, log } = this.#leader()
    const members = membersOf(log)
    checkSize(eachOnce([...members, ...nodes]))
    const invited = await this.invite(nodes, group, ms)
    const leftMs = (): number => endMs - this.#driver.context.clock.now()
    // A node with a wiped disk is a new member, so remove its old identity first.
    const gone = members.filter((one) => invited.some(({ id, cell }) => id === one.id && cell !== one.cell))
    if (gone.length > 0) await this.#remove(gone, requestId, leftMs())
    return this.admit(invited, leftMs(), requestId)
  }

  /** Invites nodes as learners, and gets their cells. Accepting discards a node's old log, so a trial comes first. */
  async invite(nodes: readonly NodeRef[], group: string, ms: number): Promise<RaftMember[]> {
    const { clock } = this.#driver.context
    const endMs = clock.now() + ms
    const inviteAll = (isTrial: boolean): Promise<RaftMember[]> =>
      Promise.all(nodes.map((node) => this.#invite(node, { group, isTrial }, endMs - clock.now())))
    await inviteAll(true)
    return inviteAll(false)
  }

  async #invite(node: NodeRef, request: RaftMethods['raftInvite']['request'], ms: number): Promise<RaftMember> {
    const { context } = this.#driver
    const refusal = (why: string): ChordError =>
      new ChordError('invalid', `${nodeLabel(node.id)} cannot become a member: ${why}`)
    // One lost message must not abort a request for which other nodes have already discarded their logs.
    const answer = await insist(context.clock, ms, (leftMs) =>
      context.call(node, 'raftInvite', request, leftMs).catch((cause) => {
        const { code, message } = ChordError.from(cause)
        if (code === 'timeout') return null
        throw refusal(code === 'unavailable' ? 'it does not answer' : message)
      })
    )
    if (answer === null) throw refusal('it does not answer')
    return { ...node, cell: answer.cell, isLearner: true }
  }

  /** Adds invited nodes. An existing member keeps its role, and only its address is updated. */
  async admit(learners: readonly RaftMember[], ms: number, requestId = NO_ID): Promise<ClientReply> {
    const { clock } = this.#driver.context
    const endMs = clock.now() + ms
    const { index } = await this.#change(requestId, ms, (members) => {
      const moved = (one: RaftMember): RaftMember => ({
        ...one,
        address: learners.find(({ cell }) => cell === one.cell)?.address ?? one.address
      })
      return checkSize(eachOnce([...members.map(moved), ...learners]))
    })
    return this.#promote(learners, index, requestId, endMs - clock.now())
  }

  /** Promotes each node that the entry at `index` added, once it has caught up. */
  async #promote(nodes: readonly NodeRef[], index: number, requestId: RequestId, ms: number): Promise<ClientReply> {
    const endMs = this.#driver.context.clock.now() + ms
    const leftMs = (): number => endMs - this.#driver.context.clock.now()
    let last: ClientReply = { index, found: [] }
    for (const { id } of nodes) {
      const isReady = ({ role, others }: Raft): true | null =>
        role !== 'leader' || others.every((one) => one.member.id !== id || one.match >= last.index) || null
      const step = stepOf(requestId, `vote ${id}`)
      // A voter that lacks the log would stall the majority.
      if (this.#writtenAt(step) === 0 && (await this.#driver.until(isReady, leftMs())) === null)
        throw new ChordError(
          'timeout',
          `${nodeLabel(id)} has no vote yet: it is a learner that is still receiving the log. Add it again.`,
          { reasonCode: 'learner-behind' }
        )
      const promoted = (one: RaftMember): RaftMember => (one.id === id ? { ...one, isLearner: false } : one)
      last = await this.#change(step, leftMs(), (members) => members.map(promoted))
    }
    return last
  }

  /** Removes the nodes one at a time. The whole request is validated first, so that a refusal changes nothing. */
  async #remove(nodes: readonly NodeRef[], requestId: RequestId, ms: number): Promise<ClientReply> {
    const { clock } = this.#driver.context
    const endMs = clock.now() + ms
    const stepFor = (id: Id): RequestId => stepOf(requestId, `remove ${id}`)
    const ids = eachOnce(nodes).map((one) => one.id)
    await this.#driver.until((now) => now.role !== 'leader' || mayChange(now) || null, ms)
    const { log, commit, cell } = this.#leader()
    const current = membersOf(log)
    // A retry has been validated before.
    if (ids.every((id) => this.#writtenAt(stepFor(id)) === 0)) {
      const unknown = ids.find((id) => !current.some((one) => one.id === id))
      if (unknown !== undefined) throw new ChordError('invalid', `${nodeLabel(unknown)} is not a member of this group`)
      without(current, ids)
    }
    // Learners and unresponsive members go first and the leader last, which retains a majority for the longest.
    const rank = (id: Id): number => {
      const member = current.find((one) => one.id === id)
      if (member === undefined || member.isLearner) return 0
      return member.cell === cell ? 3 : this.#driver.isResponsive(member.cell) ? 2 : 1
    }
    let last: ClientReply = { index: commit, found: [] }
    for (const id of ids.sort((a, b) => rank(a) - rank(b)))
      last = await this.#change(stepFor(id), endMs - clock.now(), (members) => without(members, [id]))
    return last
  }

  /** Appends one membership change, unless the log already has an entry with this id. */
  async #change(
    step: RequestId,
    ms: number,
    to: (members: readonly RaftMember[]) => readonly RaftMember[]
  ): Promise<ClientReply> {
    await this.#driver.until((now) => now.role !== 'leader' || mayChange(now) || null, ms)
    const raft = this.#leader()
    const at = this.#writtenAt(step)
    if (at > 0) return this.#commits(raft, at, ms)
    if (!mayChange(raft)) throw new ChordError('timeout', this.#whyNot(ms))
    const changed = change(raft, to(membersOf(raft.log)), step.operation)
    return this.#commits(changed, lastIndex(changed.log), ms)
  }
}

/** Whether the node's removal is final, as far as it knows. */
function isRemoved(raft: Raft): boolean {
  return viewOf(raft) === null && (raft.isOut || !mayStand(raft))
}

/** The members that remain. Throws if they are all learners, which could never elect a leader. */
function without(members: readonly RaftMember[], ids: readonly Id[]): RaftMember[] {
  const rest = members.filter((one) => !ids.includes(one.id))
  if (rest.length === 0 || rest.some((one) => !one.isLearner)) return rest
  const learners = rest.map(({ id }) => nodeLabel(id)).join(', ')
  throw new ChordError('invalid', `only learners would remain: add them again, or remove them too: ${learners}`)
}

function checkSize<T>(members: T[]): T[] {
  if (members.length <= MAX_GROUP) return members
  throw new ChordError('invalid', `a group has at most ${MAX_GROUP} members, not ${members.length}`)
}

/** Removes duplicates by id, keeping the first. */
export function eachOnce<T extends NodeRef>(nodes: readonly T[]): T[] {
  return nodes.filter((one, i) => nodes.findIndex(({ id }) => id === one.id) === i)
}

/** A random id that is unique in practice. */
export function newName(random: Random): string {
  const digits = (): string =>
    Math.floor(random.next() * 0x1000000)
      .toString(16)
      .padStart(6, '0')
  return digits() + digits()
}

/** Marks an error whose outcome is unknown as "may still take effect". Other errors pass through. */
function withUnknownOutcome(cause: unknown): ChordError {
  const error = ChordError.from(cause)
  const isOpen = error.code === 'unavailable' || error.code === 'cancelled' || error.code === 'timeout'
  // The outcome of an `add` that left a learner behind is known, although it timed out.
  return isOpen && error.reasonCode !== 'learner-behind'
    ? new ChordError('timeout', `${error.message}: it may still take effect`)
    : error
}
