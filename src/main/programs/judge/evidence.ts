/** What the rules know about a run: every step, the clients' requests, and the true ring. */
import { idealNeighbours } from '../../../shared/model/ideal-ring'
import { fingerStart, type Id, ownerOf } from '../../../shared/ring/ids'
import { type Call, isUp, type ProgramNode, type ProgramRing, type Step } from '../ring'
import { callError, isSameList } from '../views'

/** For how many rounds a failed call justifies treating its node as crashed. */
const SUSPICION_ROUNDS = 10

/** A client's request that has ended. */
export interface ClientRequest {
  readonly call: Call
  readonly type: string
  readonly id: Id
  readonly key: string
  /** The true owner of `id` at that time. */
  readonly owner: Id
  /** Whether the ring was ideal at that time. */
  readonly wasIdeal: boolean
  /** The steps that may have served it. */
  readonly steps: readonly Step[]
  /** Whether those are the steps of its trace. Otherwise they include other work. */
  readonly isTraced: boolean
}

export interface WrongFinger {
  readonly id: Id
  readonly i: number
  readonly actual: Id | null
  readonly ideal: readonly Id[]
}

export function lastOf<T>(items: readonly T[], fits: (item: T) => boolean): T | undefined {
  for (let i = items.length - 1; i >= 0; i--) if (fits(items[i] as T)) return items[i]
  return undefined
}

export class Evidence {
  readonly steps: Step[] = []
  readonly requests: ClientRequest[] = []
  readonly ring: ProgramRing
  readonly atMs: () => number

  constructor(ring: ProgramRing, atMs: () => number) {
    this.ring = ring
    this.atMs = atMs
  }

  get roundMs(): number {
    return this.ring.settings.stabilizeIntervalMs
  }

  /** The nodes that take steps, in ring order. Some may not have joined. */
  live(): ProgramNode[] {
    return [...this.ring.nodes.values()].filter(({ id }) => this.isLive(id)).sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  liveIds(): Id[] {
    return this.live().map(({ id }) => id)
  }

  isLive(id: Id): boolean {
    const node = this.ring.nodes.get(id)
    return node !== undefined && isUp(node) && node.state !== 'hung'
  }

  node(id: Id): ProgramNode {
    return this.ring.nodes.get(id) as ProgramNode
  }

  ownerOf(id: Id, live = this.liveIds()): Id {
    return ownerOf(live, id) ?? id
  }

  ideal(id: Id, live = this.liveIds()): { predecessor: Id; successors: Id[] } {
    return idealNeighbours(live, id, this.ring.settings.successors)
  }

  idealFingers(id: Id): Id[] {
    const { space } = this.ring
    const live = this.liveIds()
    return Array.from({ length: space.bits }, (_, i) => this.ownerOf(fingerStart(space, id, i), live))
  }

  wrongFingers(): WrongFinger[] {
    return this.live().flatMap(({ id, reported }) => {
      const ideal = this.idealFingers(id)
      return ideal.flatMap((owner, i) =>
        reported.fingers[i] === owner ? [] : [{ id, i, actual: reported.fingers[i] ?? null, ideal }]
      )
    })
  }

  isIdeal(): boolean {
    const live = this.liveIds()
    return this.live().every(({ id, reported }) => {
      const { predecessor, successors } = this.ideal(id, live)
      return (reported.predecessor ?? id) === predecessor && isSameList(reported.successors, successors)
    })
  }

  /** Whether the ring is ideal and nothing disturbs it, so that every request must succeed. */
  isCalm(): boolean {
    return this.ring.faults.quiet && this.live().length === this.ring.nodes.size && this.isIdeal()
  }

  /** Whether a recent call from a node to a peer has failed, so that the node may take the peer for crashed. */
  suspects(id: Id, peer: Id): boolean {
    const sinceMs = this.atMs() - SUSPICION_ROUNDS * this.roundMs - this.ring.hold.heldMs()
    const { steps } = this
    for (let i = steps.length - 1; i >= 0 && (steps[i] as Step).atMs >= sinceMs; i--) {
      const { call } = steps[i] as Step
      if (call?.message.src === id && call.message.dest === peer && hasFailed(call)) return true
    }
    return false
  }

  /** The lab time at which a node last started, joined or stopped. */
  changedAtMs(): number {
    return Math.max(...[...this.ring.nodes.values()].map(({ sinceMs }) => sinceMs))
  }

  /** The steps of a node, from a lab time on. */
  stepsOf(id: Id, sinceMs = 0): Step[] {
    return this.steps.filter(({ node, atMs }) => node === id && atMs >= sinceMs)
  }

  /**
   * The steps so far that a client's call may have caused. Deferred work continues in the trace that releases it. For a
   * program that defers work, these are therefore all steps that any chain of messages connects to the call.
   */
  stepsAfter({ trace, message, startedMs }: Call): Step[] {
    if (!this.ring.hasDeferredWork) return [...trace.steps]
    const { steps } = this
    let first = steps.length
    while (first > 0 && (steps[first - 1] as Step).atMs >= startedMs) first--
    const reached = new Set<Id>()
    const bodies = new Set([message.body])
    return steps.slice(first).filter(({ node, received, sent }) => {
      if (!reached.has(node) && !bodies.has(received.body)) return false
      reached.add(node)
      for (const { body } of sent) bodies.add(body)
      return true
    })
  }

  /** The calls that a node has made, from a lab time on. */
  callsOf(id: Id, sinceMs = 0): Call[] {
    const traces = new Set(this.stepsOf(id, sinceMs).map(({ trace }) => trace))
    return [...traces].flatMap(({ calls }) => calls).filter((one) => one.message.src === id && one.startedMs >= sinceMs)
  }
}

export const hasFailed = (call: Call): boolean => call.endedMs !== undefined && callError(call) !== null

/** The step in which a call was sent. */
export const senderOf = (call: Call): Step | undefined =>
  call.trace.steps.find(({ sent }) => sent.includes(call.message))

/** The step in which a call arrived. */
export const receiverOf = (call: Call): Step | undefined =>
  call.trace.steps.find((one) => one.received === call.message)
