/** What somebody wants of a group: the leader does it, and every other member passes it on to the leader. */
import type { NodeRef } from '../../../../shared/model'
import { MAX_GROUP, MAX_SETTINGS } from '../../../../shared/limits'
import { ChordError, Unsent } from '../../errors'
import { WAIT_SHARE } from '../../adaptive-timeout'
import type { Random } from '../../ports'
import { insist } from '../../timers'
import type { Driver } from './driver'
import { baseAt, fulfilledAt, lastIndex, type RaftMember, membersOf, termAt } from './log'
import { change, mayChange, propose, question } from './log-steps'
import type { ForwardedRequest, RaftMethods, ClientRequest, ClientReply } from './messages'
import { found, type RegistryEntry } from './state-machine'
import { confirmedRound, fateOf, isSettled, type Raft } from './state'

/** Whoever's leader does not answer looks so often whether there is another one, ms. */
const LOOK_MS = 100

/** The name by which the log knows an order that comes again. */
type Named = Pick<ForwardedRequest, 'operation' | 'since'>

/** An order that no message carries, and that cannot come twice. */
const UNNAMED: Named = { operation: '', since: 0 }

/** A change of members takes several entries. Each has a name of its own, so that a retry goes on where the order stopped. */
function stepOf({ operation, since }: Named, step: string): Named {
  return { operation: operation === '' ? '' : `${operation} ${step}`, since }
}

export class ClientRequests {
  readonly #driver: Driver

  constructor(driver: Driver) {
    this.#driver = driver
  }

  /** Does it here or at the leader, as soon as there is one. */
  async fulfil(wish: ClientRequest, timeoutMs: number): Promise<ClientReply> {
    const { clock, random } = this.#driver.context
    const endMs = clock.now() + timeoutMs
    const operation = newName(random)
    let since: number | null = null
    let isHalfDone = false
    for (let leftMs = timeoutMs; leftMs > 0; leftMs = endMs - clock.now()) {
      const raft = this.#member()
      // Without a leader it may know of old entries alone: it was away.
      if (raft.leader !== '') since ??= this.#driver.committed
      const request = { group: raft.group, wish, operation, since: since ?? 0 }
      try {
        if (raft.role === 'leader') return await this.answer(request, leftMs)
        const leader = membersOf(raft.log).find((one) => one.cell === raft.leader)
        if (leader !== undefined) return await this.#driver.context.call(leader, 'raftAsk', request, leftMs)
      } catch (cause) {
        const isUndone = cause instanceof Unsent || ChordError.from(cause).code === 'refused' || wish.kind === 'get'
        if (!isUndone) throw doubtful(cause)
        // A change of members takes several entries, and only the last one was refused.
        isHalfDone ||= !(cause instanceof Unsent) && (wish.kind === 'add' || wish.kind === 'remove')
      }
      await this.#driver.until((now) => (now.role === 'leader' && raft.role !== 'leader' ? true : null), LOOK_MS)
    }
    const outcome = isHalfDone ? 'it may still take effect' : 'nothing was done'
    throw new ChordError('timeout', `the group has had no leader for ${timeoutMs} ms: ${outcome}`)
  }

  /** As the leader. Throws ChordError `refused` where nothing was done, for another one may lead. */
  async answer(request: ForwardedRequest, timeoutMs: number): Promise<ClientReply> {
    const { wish } = request
    const ms = timeoutMs * WAIT_SHARE
    switch (wish.kind) {
      case 'get':
        return this.#read(wish.name, ms)
      case 'set':
        return this.#write(wish, request, ms)
      case 'delete':
        return this.#write({ ...wish, setAt: 0 }, request, ms)
      case 'add':
        return this.#add(wish.nodes, request, ms)
      case 'remove':
        return this.#remove(wish.nodes, request, ms)
    }
  }

  #member(): Raft {
    const { raft } = this.#driver
    if (raft === null) throw new ChordError('invalid', 'this node is in no group: form one first')
    return raft
  }

  #leader(): Raft {
    const raft = this.#member()
    if (raft.role !== 'leader') throw new ChordError('refused', 'this member does not lead')
    return raft
  }

  /** Writes an entry, unless the log has one for the same order: then that is the answer. No log has two, for each is a leader's. */
  #write(entry: RegistryEntry, order: Named, ms: number): Promise<ClientReply> {
    const raft = this.#leader()
    const at = this.#writtenAt(order)
    if (at > 0) return this.#commits(raft, at, ms)
    if (entry.kind === 'set') this.#checkRoom(entry.name)
    const next = propose(raft, entry, order.operation)
    return this.#commits(next, lastIndex(next.log), ms)
  }

  /** The entry that bears this name; 0 for none. */
  #writtenAt({ operation, since }: Named): number {
    const at = fulfilledAt(this.#leader().log, operation, since)
    if (at === null) throw new ChordError('timeout', 'the group may have done it, too long ago to remember')
    return at
  }

  #checkRoom(name: string): void {
    const { log, commit } = this.#leader()
    // Entries that are not committed yet will take room, too.
    const items = commit === lastIndex(log) ? this.#driver.registry() : baseAt(log, lastIndex(log)).registry
    if (items.length >= MAX_SETTINGS && !items.some((one) => one.name === name))
      throw new ChordError('full', `the group has ${MAX_SETTINGS} names already: delete one first`)
  }

  /** Takes a state with this entry, and waits until that is committed. */
  async #commits(raft: Raft, index: number, ms: number): Promise<ClientReply> {
    // An earlier leader may have written it.
    const written = { cell: raft.cell, term: termAt(raft.log, index) ?? raft.log.base.term }
    const isOver = this.#driver.until((now) => fateOf(now, written, index), ms)
    this.#driver.take(raft)
    const fate = await isOver
    if (fate === 'replaced') throw new ChordError('refused', 'another leader came first: nothing was done')
    // To do it again would do it twice, and undo what came in between.
    if (fate === 'unknown') throw new ChordError('timeout', 'the log in which it was is gone')
    if (fate === null) throw new ChordError('timeout', this.#whyNot(ms))
    await this.#driver.whenSaved()
    return { index, found: [] }
  }

  #whyNot(ms: number): string {
    const members = membersOf(this.#member().log).filter((one) => !one.isLearner).length
    return `no majority of the ${members} members had it within ${Math.round(ms)} ms`
  }

  /**
   * What the registry has at a moment after the question came: a majority has confirmed since that nobody else leads, and this
   * leader has committed an entry of its own, without which it may not know of all that are committed.
   */
  async #read(name: string, ms: number): Promise<ClientReply> {
    const asked = question(this.#leader())
    const isAnswered = this.#driver.until((now) => {
      if (now.role !== 'leader' || now.term !== asked.term) return false
      return isSettled(now) && confirmedRound(now) >= asked.round ? true : null
    }, ms)
    this.#driver.take(asked)
    const isLeader = await isAnswered
    if (isLeader !== true) throw new ChordError('refused', 'no majority says that this member still leads')
    const result = { index: this.#member().commit, found: found(this.#driver.registry(), name) }
    await this.#driver.whenSaved()
    return result
  }

  /** As learners first, who get the log; then one after the other gets a vote. */
  async #add(nodes: readonly NodeRef[], order: Named, ms: number): Promise<ClientReply> {
    const at = this.#writtenAt(order)
    if (at > 0) return this.#promote(nodes, at, order, ms)
    const endMs = this.#driver.context.clock.now() + ms
    const { group, log } = this.#leader()
    const members = membersOf(log)
    checkSize(eachOnce([...members, ...nodes]))
    const invited = await this.invite(nodes, group, ms)
    const leftMs = (): number => endMs - this.#driver.context.clock.now()
    // With an emptied disk a node is another member: what it was goes first.
    const gone = members.filter((one) => invited.some(({ id, cell }) => id === one.id && cell !== one.cell))
    if (gone.length > 0) await this.#remove(gone, order, leftMs())
    return this.admit(invited, leftMs(), order)
  }

  /** The nodes as learners, with the cells that they will keep. A node forgets its old log for that, so all are asked first. */
  async invite(nodes: readonly NodeRef[], group: string, ms: number): Promise<RaftMember[]> {
    const { clock } = this.#driver.context
    const endMs = clock.now() + ms
    const askAll = (isTrial: boolean): Promise<RaftMember[]> =>
      Promise.all(nodes.map((node) => this.#invite(node, { group, isTrial }, endMs - clock.now())))
    await askAll(true)
    return askAll(false)
  }

  async #invite(node: NodeRef, request: RaftMethods['raftInvite']['request'], ms: number): Promise<RaftMember> {
    const { context: seat } = this.#driver
    const refusal = (why: string): ChordError =>
      new ChordError('invalid', `${node.id.slice(0, 4)} cannot become a member: ${why}`)
    // One lost message must not end an order for which others have forgotten their logs.
    const answer = await insist(seat.clock, ms, (leftMs) =>
      seat.call(node, 'raftInvite', request, leftMs).catch((cause) => {
        const { code, message } = ChordError.from(cause)
        if (code === 'timeout') return null
        throw refusal(code === 'unavailable' ? 'it does not answer' : message)
      })
    )
    if (answer === null) throw refusal('it does not answer')
    return { ...node, cell: answer.cell, isLearner: true }
  }

  /** Takes invited nodes in; one that is a member already stays what it is, at the address that it has now. */
  async admit(learners: readonly RaftMember[], ms: number, order = UNNAMED): Promise<ClientReply> {
    const { clock } = this.#driver.context
    const endMs = clock.now() + ms
    const { index } = await this.#change(order, ms, (members) => {
      const moved = (one: RaftMember): RaftMember => ({
        ...one,
        address: learners.find(({ cell }) => cell === one.cell)?.address ?? one.address
      })
      return checkSize(eachOnce([...members.map(moved), ...learners]))
    })
    return this.#promote(learners, index, order, endMs - clock.now())
  }

  /** Gives a vote to each node that the entry at `index` took in, once it has the log. */
  async #promote(nodes: readonly NodeRef[], index: number, order: Named, ms: number): Promise<ClientReply> {
    const endMs = this.#driver.context.clock.now() + ms
    const leftMs = (): number => endMs - this.#driver.context.clock.now()
    let last: ClientReply = { index, found: [] }
    for (const { id } of nodes) {
      const isReady = ({ role, others }: Raft): true | null =>
        role !== 'leader' || others.every((one) => one.member.id !== id || one.match >= last.index) || null
      const step = stepOf(order, `vote ${id}`)
      // A voter without the log is one more that a majority waits for.
      if (this.#writtenAt(step) === 0 && (await this.#driver.until(isReady, leftMs())) === null)
        throw new ChordError(
          'invalid',
          `${id.slice(0, 4)} has no vote yet: it did not get the log in time. Add it again.`
        )
      const promoted = (one: RaftMember): RaftMember => (one.id === id ? { ...one, isLearner: false } : one)
      last = await this.#change(step, leftMs(), (members) => members.map(promoted))
    }
    return last
  }

  /** The leader goes last. */
  async #remove(nodes: readonly NodeRef[], order: Named, ms: number): Promise<ClientReply> {
    const { self, clock } = this.#driver.context
    const endMs = clock.now() + ms
    const ids = nodes.map((one) => one.id).sort((a, b) => Number(a === self.id) - Number(b === self.id))
    let last: ClientReply = { index: this.#leader().commit, found: [] }
    for (const id of ids) {
      last = await this.#change(stepOf(order, `remove ${id}`), endMs - clock.now(), (members) => {
        const rest = members.filter((one) => one.id !== id)
        const name = id.slice(0, 4)
        if (rest.length === members.length) throw new ChordError('invalid', `${name} is no member of this group`)
        // Learners alone could never elect a leader.
        if (rest.length > 0 && rest.every((one) => one.isLearner))
          throw new ChordError('invalid', `${name} has the only vote: add the others again, or remove them first`)
        return rest
      })
    }
    return last
  }

  /** Changes the members by one entry, unless the log has the entry of this name. */
  async #change(
    step: Named,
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

function checkSize<T>(members: T[]): T[] {
  if (members.length <= MAX_GROUP) return members
  throw new ChordError('invalid', `a group has ${MAX_GROUP} members at most, not ${members.length}`)
}

/** Of nodes with the same id the first. */
export function eachOnce<T extends NodeRef>(nodes: readonly T[]): T[] {
  return nodes.filter((one, i) => nodes.findIndex(({ id }) => id === one.id) === i)
}

/** Nobody else has this name. */
export function newName(random: Random): string {
  const digits = (): string =>
    Math.floor(random.next() * 0x1000000)
      .toString(16)
      .padStart(6, '0')
  return digits() + digits()
}

/** It was asked for, and nobody knows whether it happened; or why it did not. */
function doubtful(cause: unknown): ChordError {
  const error = ChordError.from(cause)
  const isOpen = error.code === 'unavailable' || error.code === 'cancelled' || error.code === 'timeout'
  return isOpen ? new ChordError('timeout', `${error.message}: it may still take effect`) : error
}
