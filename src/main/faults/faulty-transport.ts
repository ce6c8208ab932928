/** A Transport that suffers the faults of a table, per pair of nodes, on top of a network that works. */
import type { NodeEvent } from '../../shared/events'
import type { NodeRef } from '../../shared/model'
import { ChordError } from '../chord/errors'
import { type Method, PROMPT_METHODS, type RequestOf, type ResponseOf } from '../chord/messages'
import type { Clock, Transport } from '../chord/ports'
import type { CallTrace } from '../chord/tracing'
import type { FaultableMessage } from './message'
import type { FaultTable } from './table'
import type { HeldOutcome } from './held-messages'

export interface FaultyOptions {
  self: NodeRef
  faults: FaultTable
  /** Real time: latency does not stretch with the lab's slow motion. */
  clock: Clock
  emit(event: NodeEvent): void
}

/** A node may work so much longer for a caller who waits as long as messages are held, ms. */
const STILL_MS = 120_000

/**
 * Every message has a fate of its own, the request on its way there and the answer on its way back. Delays count against
 * the deadline; a request that takes longer still gets there, and the peer does what nobody waits for any more. A call that
 * is held back is told first (`rpc-started`). What is lost ends with `timeout`, as it would on a network; when only the way
 * back is cut, the peer has done what it was asked. Streams lose nothing but time: their connection sends again what was lost.
 */
export function faultyTransport(transport: Transport, options: FaultyOptions): Transport {
  const { faults, self } = options
  const lateListeners: ((peer: NodeRef, tookMs: number) => void)[] = []
  const late = (peer: NodeRef, tookMs: number): void => {
    for (const tell of lateListeners) tell(peer, tookMs)
  }
  const lostListeners: ((peer: NodeRef) => void)[] = []
  const broken = (to: NodeRef): ChordError => {
    for (const tell of lostListeners) tell(to)
    return new ChordError('unavailable', `link ended: ${to.address}`)
  }
  const isClear = (to: NodeRef): boolean => faults.quiet || faults.isClear(self.id, to.id)
  return {
    call: (to, method, request, timeoutMs, trace) =>
      isClear(to)
        ? transport.call(to, method, request, timeoutMs, trace)
        : new FaultyCall(transport, options, { late, broken, to, method, timeoutMs, trace }).run(request),
    probe: (to, timeoutMs) =>
      isClear(to) ? transport.probe(to, timeoutMs) : faultyProbe(transport, options, to, timeoutMs),
    onLinkLost: (listener) => {
      lostListeners.push(listener)
      transport.onLinkLost((peer) => {
        if (faults.quiet || !faults.isGone(peer.id)) listener(peer)
      })
    },
    onLateAnswer: (listener) => {
      lateListeners.push(listener)
      transport.onLateAnswer(listener)
    },
    heldMs: (trace) => faults.heldMessages.standstill.heldMs(trace),
    isForeign: (peer) => transport.isForeign?.(peer) ?? false,
    isLinked: (id) => transport.isLinked(id),
    close: () => transport.close()
  }
}

/** What a call is about, but for its request. */
interface CallOptions<M extends string> {
  /** Tells that the connection ended, and says so as an error. */
  broken: (to: NodeRef) => ChordError
  to: NodeRef
  method: M
  timeoutMs: number
  trace: CallTrace | undefined
}

/** One call, from its request's way there to its answer's way back. */
class FaultyCall<M extends Method> {
  readonly #transport: Transport
  readonly #options: FaultyOptions
  readonly #late: (peer: NodeRef, tookMs: number) => void
  readonly #broken: (to: NodeRef) => ChordError
  readonly #to: NodeRef
  readonly #method: M
  readonly #timeoutMs: number
  readonly #trace: CallTrace | undefined
  readonly #startedMs: number
  /** Put off by as long as messages of its trace are held, this one or what others ask for its sake. */
  #deadlineMs: number

  constructor(
    transport: Transport,
    options: FaultyOptions,
    { late, broken, to, method, timeoutMs, trace }: CallOptions<M> & { late: (peer: NodeRef, tookMs: number) => void }
  ) {
    this.#transport = transport
    this.#options = options
    this.#late = late
    this.#broken = broken
    this.#to = to
    this.#method = method
    this.#timeoutMs = timeoutMs
    this.#trace = trace
    this.#startedMs = options.clock.now()
    this.#deadlineMs = this.#startedMs + timeoutMs - this.#heldMs()
  }

  async run(request: RequestOf<M>): Promise<ResponseOf<M>> {
    const { self, faults, clock, emit } = this.#options
    const to = this.#to
    const method = this.#method
    const message: FaultableMessage = {
      from: self.id,
      to: to.id,
      method,
      isAnswer: false,
      fields: request,
      call: this.#trace
    }
    let copies = 1
    const caught = faults.catch(message)
    if (caught !== null) {
      const outcome = await this.#held(message, true, ignore, caught.caughtBy)
      if (outcome === 'drop') return this.#lost()
      if (outcome === 'duplicate') copies++
    }
    const fate = faults.fate(message)
    const { delayMs } = fate
    if (delayMs > 0)
      emit({ type: 'rpc-started', from: self.id, to: to.id, method, latencyMs: delayMs, ...named(this.#trace) })
    if (fate.isLost) return this.#lost()
    if (fate.isBroken) throw this.#broken(to)
    if (fate.isDoubled) copies++
    if (fate.hold !== null) {
      const outcome = await this.#held(message, fate.hold.freeze, () => void this.#askInVain(request))
      if (outcome === 'drop') return this.#lost()
      if (outcome === 'duplicate') copies++
    }
    if (delayMs >= this.#leftMs()) {
      clock.deadline(delayMs, () => {
        for (; copies > 0; copies--) void this.#askInVain(request)
      })
      return this.#lost()
    }
    await wait(clock, delayMs)
    for (; copies > 1; copies--) void this.#ask(request, Math.max(1, this.#leftMs())).catch(ignore)
    let answer: ResponseOf<M>
    try {
      answer = await this.#answered(request)
    } catch (cause) {
      // What a peer says of its own accord has a way to go as an answer does.
      const error = ChordError.from(cause)
      if (HERE.has(error.code)) throw error
      await this.#comeBack({ error: error.code, message: error.message })
      throw error
    }
    await this.#comeBack(answer)
    return answer
  }

  /** The peer is given more time where what it asks in its turn may be held: this side knows for how long that was. */
  #answered(request: RequestOf<M>): Promise<ResponseOf<M>> {
    const leftMs = Math.max(1, this.#leftMs())
    const { faults, clock } = this.#options
    if (!faults.freezes) return this.#ask(request, leftMs)
    return new Promise((resolve, reject) => {
      const look = (): void => {
        if (this.#leftMs() > 0) cancel = clock.deadline(this.#leftMs(), look)
        else reject(timeout(this.#method, this.#to))
      }
      let cancel = clock.deadline(leftMs, look)
      void this.#ask(request, leftMs + STILL_MS)
        .then(resolve, reject)
        .finally(() => cancel())
    })
  }

  #ask(request: RequestOf<M>, timeoutMs: number): Promise<ResponseOf<M>> {
    return this.#transport.call(this.#to, this.#method, request, timeoutMs, this.#trace)
  }

  /** Delivers a request for which nobody waits any more. Its answer still says how long answers take, unless it is lost. */
  async #askInVain(request: RequestOf<M>): Promise<void> {
    try {
      // The peer cannot know: it has as much time as the request said when it left.
      const { delayMs, isLost } = this.#options.faults.fate(this.#answerOf(await this.#ask(request, this.#timeoutMs)))
      if (!isLost) this.#arrivesLate(delayMs)
    } catch {
      // Nobody is there to be told.
    }
  }

  async #comeBack(answer: unknown): Promise<void> {
    const { self, faults, clock } = this.#options
    const message = this.#answerOf(answer)
    const caught = faults.catch(message)
    if (caught !== null && (await this.#held(message, true, ignore, caught.caughtBy)) === 'drop') return this.#lost()
    const fate = faults.fate(message)
    if (fate.isLost) return this.#lost()
    if (fate.isBroken) throw this.#broken(this.#to)
    if (fate.hold !== null && (await this.#held(message, fate.hold.freeze, ignore)) === 'drop') return this.#lost()
    if (fate.delayMs >= this.#leftMs()) {
      this.#arrivesLate(fate.delayMs)
      return this.#lost()
    }
    await wait(clock, fate.delayMs)
    if (faults.isPaused(self.id)) await going(faults, self)
  }

  /** Waits for what somebody decides. With its deadline running, the call may end before: `late` then does what is left to do. */
  async #held(message: FaultableMessage, freeze: boolean, late: () => void, caughtBy?: string): Promise<HeldOutcome> {
    const { faults, clock } = this.#options
    const sinceMs = clock.now()
    const decided = faults.heldMessages.hold(message, freeze, caughtBy)
    if (freeze) {
      const outcome = await decided
      if (this.#trace === undefined) this.#deadlineMs += clock.now() - sinceMs
      return outcome
    }
    let isOver = false
    const over = new Promise<never>((_, reject) => {
      const cancel = clock.deadline(this.#leftMs(), () => {
        isOver = true
        reject(timeout(this.#method, this.#to))
      })
      void decided.then(cancel)
    })
    void decided.then((outcome) => {
      if (isOver && outcome !== 'drop') late()
    })
    return Promise.race([decided, over])
  }

  #answerOf(fields: unknown): FaultableMessage {
    return {
      from: this.#to.id,
      to: this.#options.self.id,
      method: this.#method,
      isAnswer: true,
      fields,
      call: this.#trace
    }
  }

  #leftMs(): number {
    return this.#deadlineMs + this.#heldMs() - this.#options.clock.now()
  }

  #heldMs(): number {
    return this.#trace === undefined ? 0 : this.#options.faults.heldMessages.standstill.heldMs(this.#trace.trace)
  }

  /** An answer that is not lost, only late, still says how long answers take. */
  #arrivesLate(inMs: number): void {
    if (!PROMPT_METHODS.has(this.#method)) return
    const { clock } = this.#options
    clock.deadline(inMs, () => this.#late(this.#to, clock.now() - this.#startedMs))
  }

  #lost(): Promise<never> {
    return lost(this.#options.clock, this.#to, this.#method, this.#leftMs())
  }
}

/** Failures that are found on this side: no message said so. */
const HERE: ReadonlySet<string> = new Set(['unavailable', 'timeout', 'cancelled'])

async function faultyProbe(
  transport: Transport,
  { self, faults, clock }: FaultyOptions,
  to: NodeRef,
  timeoutMs: number
): Promise<'alive' | 'refused' | 'silent'> {
  const there = faults.fate({ from: self.id, to: to.id, method: 'probe', isAnswer: false, fields: {} })
  if (there.isBroken) return 'refused'
  const back = faults.fate({ from: to.id, to: self.id, method: 'probe', isAnswer: true, fields: {} })
  const roundTripMs = there.delayMs + back.delayMs
  if (there.isLost || back.isLost || roundTripMs >= timeoutMs) {
    await wait(clock, timeoutMs)
    return 'silent'
  }
  await wait(clock, roundTripMs)
  return transport.probe(to, timeoutMs - roundTripMs)
}

/** Which call is on its way. */
function named(trace: CallTrace | undefined): { rpc?: number; trace?: number } {
  return trace === undefined ? {} : { rpc: trace.rpc, trace: trace.trace }
}

/** Swallows: the caller learns nothing until its time is over. */
async function lost(clock: Clock, to: NodeRef, method: string, timeoutMs: number): Promise<never> {
  await wait(clock, timeoutMs)
  throw timeout(method, to)
}

function timeout(method: string, to: NodeRef): ChordError {
  return new ChordError('timeout', `no answer in time: ${method} at ${to.address}`)
}

function going(faults: FaultTable, self: NodeRef): Promise<void> {
  return new Promise((resolve) => faults.whenGoing(self.id, resolve))
}

function wait(clock: Clock, ms: number): Promise<void> | undefined {
  if (ms <= 0) return undefined
  return new Promise((resolve) => clock.deadline(ms, resolve))
}

function ignore(): void {}
