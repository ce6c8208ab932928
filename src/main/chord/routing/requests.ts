/**
 * put, get and delete as a client at this node sees them: find the owner, ask it, follow it when the key has moved, and
 * try again while the ring heals, until the request's own deadline.
 */
import { type Consistency, reach } from '../../../shared/consistency'
import { between, type Id, shortId } from '../../../shared/ids'
import type { Hop, NodeRef } from '../../../shared/model'
import { ChordError, endOf, Unsent } from '../errors'
import type { Activity } from '../tracing'
import { pause } from '../timers'
import { find, type Found, type LookupDeps } from './lookup'
import type { DataReply, StoredRecord, Version } from '../messages'

/** A request gives up after this, ms. */
export const REQUEST_TIMEOUT_MS = 5000
/** First pause before the owner is looked up again, ms; doubles up to the last. */
const FIRST_RETRY_MS = 1
const LAST_RETRY_MS = 64
/** Redirections followed before looking up again. */
const MAX_REDIRECTS = 3

/** What became of a request, and how it got there. */
export interface RequestOutcome {
  target: Id
  owner: NodeRef
  /** Start of the owner's arc as the lookup saw it; null when the request was redirected. */
  predecessor: Id | null
  path: Hop[]
  /** Forward hops to the key's predecessor; the contact with the owner is not counted. */
  hops: number
  timeouts: number
  tookMs: number
  /** What was read; null where the key is missing. */
  record: StoredRecord | null
  /** What was written; null for a read. */
  version: Version | null
  /** Whether the key was there before it was written. */
  existed: boolean
  /** At least `copies` of `members` held the write when it was acknowledged. Both are 0 for a read, and for one member. */
  copies: number
  members: number
}

/** What a lookup reads and writes: nothing. */
const NOTHING = { record: null, version: null, existed: false, copies: 0, members: 0 } as const

/** What is asked for. */
export interface OwnerRequest {
  readonly target: Id
  readonly key: string
  readonly timeoutMs: number
  readonly consistency: Consistency
  /** This node may do the work though another one owns the key. */
  readonly mayAnswerHere?: boolean
}

/**
 * Asks one node to do the work; `self` is asked without a message. `ageMs` is how long ago the first one was asked that may
 * have done it without our knowing, 0 while there is none.
 */
export type CallOwner = (owner: Id, timeoutMs: number, ageMs: number) => Promise<DataReply> | DataReply

/** The owner of `target`; with `confirm` it is contacted too. */
export async function lookupOwner(deps: LookupDeps, target: Id, confirm: boolean): Promise<RequestOutcome> {
  const startedMs = deps.clock.now()
  const found = await find(deps, target, [], null, REQUEST_TIMEOUT_MS, { confirm })
  const { owner, predecessor, path, hops, timeouts } = found
  const tookMs = deps.clock.now() - startedMs
  return { target, owner, predecessor, path, hops, timeouts, tookMs, ...NOTHING }
}

/**
 * Runs `ask` at the owner of the key. Throws ChordError: `unavailable` when the only copy may be out of reach, or no owner
 * could say that it serves; `timeout` when no owner answered in time, or a write is in doubt.
 */
export async function atOwner(deps: LookupDeps, request: OwnerRequest, ask: CallOwner): Promise<RequestOutcome> {
  const { clock } = deps
  const { target, mayAnswerHere = false } = request
  const attempts = new Attempts(deps, request, ask)
  try {
    for (let retryMs = FIRST_RETRY_MS; ; retryMs = Math.min(retryMs * 2, LAST_RETRY_MS)) {
      const known = mayAnswerHere ? here(deps) : guess(deps, target, attempts.avoid())
      const outcome = await attempts.orLateAnswer(known === null ? attempts.findAndCall() : attempts.callOwner(known))
      if (outcome !== null) return outcome
      if (clock.now() + retryMs >= attempts.deadlineMs) throw attempts.gaveUp()
      await pause(clock, retryMs)
    }
  } catch (cause) {
    throw Object.assign(ChordError.from(cause), { path: attempts.path })
  }
}

/** This node, as if a lookup had found it. */
function here({ self, ring, peers }: LookupDeps): Found {
  return { owner: peers.ref(self.id), from: self.id, predecessor: ring.state.pred, path: [], hops: 0, timeouts: 0 }
}

/** The owner by this node's own successor list, which spares the lookup; the owner itself decides whether it is true. */
function guess(deps: LookupDeps, target: Id, avoid: readonly Id[]): Found | null {
  const { ring, self, peers } = deps
  if (ring.owns(target)) return here(deps)
  let before = self.id
  for (const id of ring.state.succ) {
    if (avoid.includes(id) || !peers.isKnown(id)) return null
    if (id === target || between(before, target, id)) {
      return { owner: peers.ref(id), from: self.id, predecessor: before, path: [], hops: 0, timeouts: 0 }
    }
    before = id
  }
  return null
}

type Done = Extract<DataReply, { kind: 'found' | 'written' }>

/** Whether a write that got this answer may count all the same. */
export function mayBeStored(reply: DataReply): boolean {
  return reply.kind === 'unreachable' || (reply.kind === 'moved' && reply.wasStored === true)
}

const MAX_EXCERPT = 60

/** A key in a message. */
function excerpt(key: string): string {
  return JSON.stringify(key.length <= MAX_EXCERPT ? key : `${key.slice(0, MAX_EXCERPT)}…`)
}

/** One request over all its lookups and the owners that it asks, with what they said. */
class Attempts {
  readonly #deps: LookupDeps
  readonly #request: OwnerRequest
  readonly #ask: CallOwner
  readonly #startedMs: number
  /** What the calls of this request belong to. */
  readonly #by: Activity | null
  /** When the first attempt was sent that may be stored without an acknowledgement; null while there is none. */
  #unknownSinceMs: number | null = null
  /** The last answer that too few copies of a view can be reached; null before. */
  #lastUnreachable: Extract<DataReply, { kind: 'unreachable' }> | null = null
  readonly path: Hop[] = []
  /** Owners that did not answer: they are being judged, or were found down. Null while there are none. */
  #silent: Map<Id, 'judging' | 'down'> | null = null
  /** Answers to earlier questions, which may still come; null while there are none. */
  #late: Promise<RequestOutcome> | null = null
  #hops = 0
  #timeouts = 0

  constructor(deps: LookupDeps, request: OwnerRequest, ask: CallOwner) {
    this.#deps = deps
    this.#request = request
    this.#ask = ask
    this.#startedMs = deps.clock.now()
    this.#by = deps.peers.tracing.current
  }

  /**
   * A person can hold a message in the lab, and that time does not count. But a write that may have been applied is retried
   * for one timeout only, because nodes soon forget its operation.
   */
  get deadlineMs(): number {
    const { timeoutMs } = this.#request
    const laterMs = this.#startedMs + timeoutMs + this.#deps.peers.heldMs(this.#by)
    return this.#unknownSinceMs === null ? laterMs : Math.min(laterMs, this.#unknownSinceMs + timeoutMs)
  }

  /** Owners that are not asked now: those being judged, and those that still count as down. */
  avoid(): Id[] {
    if (this.#silent === null) return []
    return [...this.#silent]
      .filter(([id, verdict]) => verdict === 'judging' || this.#deps.peers.isDown(id))
      .map(([id]) => id)
  }

  /** Looks the owner up, and asks it. Null when the ring gave no answer. */
  async findAndCall(): Promise<RequestOutcome | null> {
    const { clock, peers } = this.#deps
    const leftMs = this.deadlineMs - clock.now()
    let found: Found
    try {
      const { target } = this.#request
      found = await peers.tracing.within(this.#by, () => find(this.#deps, target, this.avoid(), null, leftMs))
    } catch (cause) {
      const error = ChordError.from(cause)
      this.path.push(...error.path)
      throwIfFinal(error)
      return null
    }
    this.path.push(...found.path)
    this.#hops += found.hops
    this.#timeouts += found.timeouts
    return this.callOwner(found)
  }

  /** Why it ends: what the last owner that answered said, or that none did. */
  gaveUp(): ChordError {
    const { target, key, timeoutMs } = this.#request
    if (this.#lastUnreachable !== null)
      return new ChordError('unavailable', `${this.#whyUnreachable(this.#lastUnreachable)}: ${excerpt(key)}`)
    return new ChordError('timeout', `owner not reached in ${timeoutMs} ms: ${shortId(target)}`)
  }

  /** Why a view did not do it: too few members answered, or it took them too long. */
  #whyUnreachable({ start, end, reached, copies }: Extract<DataReply, { kind: 'unreachable' }>): string {
    const { consistency, timeoutMs } = this.#request
    const arc = `(${shortId(start)}, ${shortId(end)}]`
    return reached < reach(consistency, copies)
      ? `${copies - reached} of ${copies} copies of ${arc} are unreachable`
      : `copies of ${arc} did not agree in ${timeoutMs} ms`
  }

  /** Asks the owner, and whoever it sends us to. Null when none of them did it. */
  async callOwner(found: Found): Promise<RequestOutcome | null> {
    const { self, clock, peers } = this.#deps
    let from = found.from
    let owner = found.owner.id
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      const startedMs = clock.now()
      const hop: Hop = { from, to: owner, via: redirects === 0 ? 'owner' : 'predecessor', tookMs: 0, ok: true }
      let reply: DataReply
      try {
        reply = await this.#askOnce(owner, startedMs)
      } catch (cause) {
        this.#failed(hop, startedMs, ChordError.from(cause))
        return null
      }
      hop.tookMs = clock.now() - startedMs
      if (owner !== self.id || from !== self.id) this.path.push(hop)
      if (reply.kind === 'found' || reply.kind === 'written')
        return this.#outcome(owner, reply, redirects > 0 || this.#request.mayAnswerHere ? null : found.predecessor)
      if (mayBeStored(reply)) this.#unknownSinceMs ??= startedMs
      const hint = this.#next(reply)
      if (hint === null || hint.id === owner || this.avoid().includes(hint.id)) return null
      peers.learn(hint)
      from = owner
      owner = hint.id
    }
    return null
  }

  #askOnce(owner: Id, nowMs: number): Promise<DataReply> | DataReply {
    const { peers, ring } = this.#deps
    const ageMs = this.#unknownSinceMs === null ? 0 : Math.max(1, Math.ceil(nowMs - this.#unknownSinceMs))
    const leftMs = this.deadlineMs - nowMs
    const callMs = Math.min(peers.timeoutMs, leftMs)
    // With several copies the owner waits for its members, so it gets all the time that is left.
    const givenMs = ring.copies > 1 ? leftMs : callMs
    const asked = peers.tracing.within(this.#by, () => this.#ask(owner, givenMs, ageMs))
    return callMs < givenMs ? this.#withinOneCall(owner, asked, callMs) : asked
  }

  #outcome(owner: Id, reply: Done, predecessor: Id | null): RequestOutcome {
    const { version, existed, copies, members } = reply.kind === 'written' ? reply : NOTHING
    return {
      target: this.#request.target,
      owner: this.#deps.peers.ref(owner),
      predecessor,
      path: [...this.path],
      hops: this.#hops,
      timeouts: this.#timeouts,
      tookMs: this.#deps.clock.now() - this.#startedMs,
      record: reply.kind === 'found' ? reply.record : null,
      version,
      existed,
      copies,
      members
    }
  }

  /** Stops waiting after the time of one call, so that a silent owner is noticed. A later answer still counts (`orLateAnswer`). */
  #withinOneCall(owner: Id, asked: Promise<DataReply> | DataReply, ms: number): Promise<DataReply> | DataReply {
    if (!(asked instanceof Promise)) return asked
    const { clock, peers } = this.#deps
    const untilMs = clock.now() + ms - peers.heldMs(this.#by)
    return new Promise((resolve, reject) => {
      const look = (): void => {
        const leftMs = untilMs + peers.heldMs(this.#by) - clock.now()
        if (leftMs > 0) return void (cancel = clock.deadline(leftMs, look))
        this.#awaitLate(owner, asked)
        reject(new ChordError('timeout', `no answer in ${ms} ms: ${shortId(owner)}`))
      }
      let cancel = clock.deadline(ms, look)
      const stop = (): void => cancel()
      asked.then(resolve, reject)
      asked.then(stop, stop)
    })
  }

  #awaitLate(owner: Id, asked: Promise<DataReply>): void {
    const before = this.#late
    this.#late = new Promise((resolve) => {
      void before?.then(resolve)
      const take = (reply: DataReply): void => {
        if (reply.kind === 'found' || reply.kind === 'written') resolve(this.#outcome(owner, reply, null))
        else if (reply.kind === 'unreachable') this.#lastUnreachable = reply
      }
      asked.then(take, () => {})
    })
  }

  /** What is awaited, or an answer to an earlier question that comes first. */
  orLateAnswer(awaited: Promise<RequestOutcome | null>): Promise<RequestOutcome | null> {
    return this.#late === null ? awaited : Promise.race([this.#late, awaited])
  }

  /** Whom to ask instead; null to look the owner up again. Throws where nobody can do it now. */
  #next(reply: Exclude<DataReply, Done>): NodeRef | null {
    const key = excerpt(this.#request.key)
    switch (reply.kind) {
      case 'moved':
        return reply.hint
      case 'absent':
        throw new ChordError(
          'unavailable',
          `the only copy of ${key} is at ${shortId(reply.holder)}, which does not answer`
        )
      case 'unreachable':
        this.#lastUnreachable = reply
        return null
      case 'doubtful':
        throw new ChordError('timeout', `write in doubt: ${key} may have been written at a node that is out of reach`)
    }
  }

  /** A call to an owner failed. That owner is avoided until it is known to live. */
  #failed(hop: Hop, startedMs: number, error: ChordError): void {
    throwIfFinal(error)
    // What never left, or was refused, was not applied; a broken link and silence say nothing.
    const wasNotApplied = error instanceof Unsent || error.code === 'refused' || error.code === 'off-ring'
    if (!wasNotApplied) this.#unknownSinceMs ??= startedMs
    this.path.push({ ...hop, tookMs: this.#deps.clock.now() - startedMs, ok: false, ...endOf(error) })
    this.#timeouts++
    const owner = hop.to
    const silent = (this.#silent ??= new Map())
    silent.set(owner, 'judging')
    void this.#deps.peers.suspect(owner, error, this.#by).then((isDown) => {
      if (isDown) silent.set(owner, 'down')
      else silent.delete(owner)
    })
  }
}

/** Ends a request at once where no other node could do better. */
function throwIfFinal(error: ChordError): void {
  if (error.code === 'full') throw new ChordError('unavailable', error.message)
  if (error.code === 'cancelled' || error.code === 'invalid' || error.code === 'internal') throw error
}
