/** What the rules know about a run: every step, the clients' requests, and the true ring. */
import type { LevelFailure } from '../../../shared/api/levels'
import { idealNeighbours } from '../../../shared/ideal-ring'
import { fingerStart, type Id, ownerOf } from '../../../shared/ids'
import { plural } from '../../../shared/util/words'
import { type Call, isUp, type ProgramNode, type ProgramRing, type Step } from '../ring'
import { isSameList } from '../views'

export type Finding = Omit<LevelFailure, 'step' | 'earlier'> & { step: Step | undefined }

/** A client's request that has ended. */
export interface ClientRequest {
  readonly call: Call
  readonly type: string
  readonly id: Id
  readonly key: string
  /** The true owner of `id` at that time. */
  readonly owner: Id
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

  /** "3 rounds ago". */
  ago(atMs: number): string {
    const rounds = Math.round((this.atMs() - atMs) / this.roundMs)
    return rounds === 0 ? 'in this round' : `${plural(rounds, 'round')} ago`
  }

  /** "crashed 60 rounds ago", of a node that is not live. */
  fate(id: Id): string {
    const { state, sinceMs } = this.node(id)
    return `${state === 'hung' || state === 'left' ? state : 'crashed'} ${this.ago(sinceMs)}`
  }

  /** The steps of a node, from a lab time on. */
  stepsOf(id: Id, sinceMs = 0): Step[] {
    return this.steps.filter(({ node, atMs }) => node === id && atMs >= sinceMs)
  }

  /** The calls that a node has made, from a lab time on. */
  callsOf(id: Id, sinceMs = 0): Call[] {
    const traces = new Set(this.stepsOf(id, sinceMs).map(({ trace }) => trace))
    return [...traces].flatMap(({ calls }) => calls).filter((one) => one.message.src === id && one.startedMs >= sinceMs)
  }
}

/** The step in which a call was sent. */
export const senderOf = (call: Call): Step | undefined =>
  call.trace.steps.find(({ sent }) => sent.includes(call.message))

/** The step in which a call arrived. */
export const receiverOf = (call: Call): Step | undefined =>
  call.trace.steps.find((one) => one.received === call.message)
