/**
 * Which parties are dead. It is proven when nobody listens at the address of a member, or another node does, or when the node
 * answers in another life. Silence proves nothing.
 */
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Incarnation } from '../incarnation'
import { ChordError } from '../errors'
import { probeLiveness } from '../failure-evidence'
import type { Peers } from '../peers'
import type { Clock, Transport } from '../ports'
import type { ViewMember } from './view'

/** A member that was not dead a moment ago is not probed again before this, ms. */
const PAUSE_MS = 200
/** How many probed lives are remembered. */
const MAX_PROBED = 1024

export interface MemberLivenessDeps {
  readonly incarnation: Incarnation
  readonly peers: Peers
  readonly transport: Transport
  readonly clock: Clock
  /** A member was found dead. */
  onDead(): void
}

export class MemberLiveness {
  readonly #deps: MemberLivenessDeps
  readonly #dead = new Set<string>()
  /** Those of them that a person declared dead: their nodes may still take connections. */
  readonly #declared = new Set<string>()
  /** When each life was probed last, ms; infinite while that goes on. */
  readonly #probed = new Map<string, number>()

  constructor(deps: MemberLivenessDeps) {
    this.#deps = deps
  }

  /** Whether the party is dead. */
  isDead({ id, life }: Incarnation): boolean {
    const { incarnation: party } = this.#deps
    return (id === party.id && life !== party.life) || this.#dead.has(life)
  }

  /** The node of this member answered in `life`. Where that is another life than the member's, the member is dead. */
  onReply(member: Incarnation, life: string): void {
    if (life === member.life) this.spoke(life)
    else this.#dead.add(member.life)
    this.#deps.peers.onIncarnation(member.id, life)
  }

  /** Somebody knows that the member will never answer again. */
  declareDead({ life }: Incarnation): void {
    this.#dead.add(life)
    this.#declared.add(life)
  }

  /** Somebody spoke in this life, so it is not dead: its port may have been blocked, and not closed. */
  spoke(life: string): void {
    this.#dead.delete(life)
    this.#declared.delete(life)
  }

  /** Whether a probe is under way. */
  get isProbing(): boolean {
    return [...this.#probed.values()].includes(Number.POSITIVE_INFINITY)
  }

  /** Probes whether members are dead; with `soon` also those that were probed a moment ago. */
  probe(members: readonly ViewMember[], soon = false): void {
    const { clock, incarnation: party } = this.#deps
    for (const member of members) {
      const atMs = this.#probed.get(member.life) ?? Number.NEGATIVE_INFINITY
      const isWaited = atMs === Number.POSITIVE_INFINITY || (!soon && clock.now() < atMs + PAUSE_MS)
      if (isWaited || member.id === party.id || this.isDead(member)) continue
      this.#probed.set(member.life, Number.POSITIVE_INFINITY)
      keepNewest(this.#probed, MAX_PROBED)
      void this.#probe(member).finally(() => this.#probed.set(member.life, clock.now()))
    }
  }

  /** Whether these are dead, by a new probe: a refusal may have been an error, and what follows cannot be undone. */
  async areDead(members: readonly ViewMember[]): Promise<boolean> {
    const found = await Promise.all(members.map((one) => this.#isStillDead(one)))
    return found.every((isDead) => isDead)
  }

  async #isStillDead(member: ViewMember): Promise<boolean> {
    const { incarnation: party, transport, peers } = this.#deps
    if (member.id === party.id || !this.isDead(member)) return this.isDead(member)
    if (this.#declared.has(member.life)) return true
    if ((await probeLiveness(transport, member, peers.timeoutMs)) !== 'alive') return true
    this.#dead.delete(member.life)
    await this.#probe(member)
    return this.isDead(member)
  }

  async #probe(member: ViewMember): Promise<void> {
    const { transport, peers, onDead } = this.#deps
    const found = await probeLiveness(transport, member, peers.timeoutMs)
    if (found === 'refused') this.#dead.add(member.life)
    else if (found === 'alive') await this.#ask(member)
    else await this.#askElsewhere(member)
    if (this.#dead.has(member.life)) onDead()
  }

  async #ask(member: ViewMember): Promise<void> {
    const { peers } = this.#deps
    try {
      const { node, life } = await peers.callAt(member, 'ping', {}, peers.timeoutMs)
      if (node.id === member.id) this.onReply(member, life)
      else this.#dead.add(member.life)
    } catch (cause) {
      const error = ChordError.from(cause)
      // Another node listens there.
      if (error.code === 'off-ring') this.#dead.add(member.life)
      else await peers.suspect(member.id, error)
    }
  }

  /** A node whose host is gone for good may have come back on another one, and says there that its life before is over. */
  async #askElsewhere(member: ViewMember): Promise<void> {
    const { peers } = this.#deps
    const there = peers.ref(member.id)
    if (there.address === '' || there.address === member.address) return
    const answer = await peers.callAt(there, 'ping', {}, peers.timeoutMs).catch(() => null)
    if (answer?.node.id === member.id) this.onReply(member, answer.life)
  }
}
