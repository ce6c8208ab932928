/**
 * Recognizes four limits of the protocol (docs/internals/correctness.md) by their causes. Each rule requires that the
 * nodes could not have known better, so the same symptom from any other cause still fails the run.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import { type Arc, overlaps } from '../../chord/arcs'
import type { RequestOf, StoredRecord, Version } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import { compareVersions } from '../../chord/records/records'
import type { ViewName } from '../../chord/replication/view'
import type { Slot } from './slot'

/** A node that sent a ceiling this shortly before it died had not given up: it repeats the notice every second. */
const STILL_SENDING_MS = 1100

/** The side of a partition on which a node is. Partitions are numbered as they begin. */
export interface Side {
  readonly partition: number
  readonly index: number
}

export class KnownLimits {
  /** How often the run met a limit. */
  met = 0
  readonly #slots: readonly Slot[]
  /** By incarnation: the highest ceiling that it received, when it last sent one, and the peers that it found silent. */
  readonly #receivedMs = new Map<string, number>()
  readonly #sentAtMs = new Map<string, number>()
  readonly #silent = new Map<string, Set<Id>>()
  /** The incarnations that died while they were still sending a ceiling, or were paused and could not. */
  readonly #diedSending = new Set<string>()
  /** The highest version of each key, and the incarnation that issued it. */
  readonly #highest = new Map<Id, { readonly version: Version; readonly life: string }>()
  /** The keys whose range was restarted while no live node could know their highest version. */
  readonly #exposed = new Set<Id>()
  /** The leaves during partitions, and by incarnation those that had ended on another side when it started. */
  readonly #leaves: { readonly id: Id; readonly ranges: readonly Arc[]; readonly side: Side }[] = []
  readonly #missedLeaves = new Map<string, readonly { readonly id: Id; readonly ranges: readonly Arc[] }[]>()

  constructor(slots: readonly Slot[]) {
    this.#slots = slots
  }

  sentCeiling(life: string, atMs: number): void {
    this.#sentAtMs.set(life, atMs)
  }

  /** A node's handler, which also notes the ceilings that reach the node. */
  watching(node: Handler & { readonly life: string }): Handler {
    return {
      handle: (method, request, timeoutMs, trace) => {
        if (method === 'confirm' || method === 'replicate')
          this.receivedCeiling(node.life, (request as RequestOf<'confirm'>).ceilingMs)
        return node.handle(method, request, timeoutMs, trace)
      }
    }
  }

  receivedCeiling(life: string, ceilingMs: number): void {
    this.#receivedMs.set(life, Math.max(ceilingMs, this.#receivedMs.get(life) ?? 0))
  }

  foundSilent(life: string, peer: Id): void {
    this.#silent.set(life, (this.#silent.get(life) ?? new Set()).add(peer))
  }

  died(life: string, atMs: number, wasPaused: boolean): void {
    const sentAtMs = this.#sentAtMs.get(life)
    if (sentAtMs !== undefined && (wasPaused || atMs - sentAtMs <= STILL_SENDING_MS)) this.#diedSending.add(life)
  }

  /** A node has handed over its ranges and exited. `side` is null outside a partition. */
  left(id: Id, ranges: readonly Arc[], side: Side | null): void {
    if (side !== null) this.#leaves.push({ id, ranges, side })
  }

  started(life: string, own: Side | null): void {
    const across = this.#leaves.filter(({ side }) => side.partition === own?.partition && side.index !== own.index)
    this.#missedLeaves.set(life, across)
  }

  /** A range was restarted without its members. */
  restarted({ start, end }: Arc): void {
    for (const [keyId, { version, life }] of this.#highest) {
      if (!inArc(start, keyId, end) || this.#isLive(life)) continue
      const receivers = [...this.#receivedMs].filter(([, ceilingMs]) => ceilingMs >= version.wallMs)
      if (receivers.some(([receiver]) => this.#isLive(receiver))) continue
      if (receivers.length > 0 || this.#diedSending.has(life)) this.#exposed.add(keyId)
    }
  }

  /**
   * A node issued a version. Returns whether that meets the first limit: an earlier write outranks it, because that
   * write's node died before any survivor learned how far ahead its clock was.
   */
  issued(life: string, keyId: Id, version: Version): boolean {
    const highest = this.#highest.get(keyId)
    const isExposed = this.#exposed.delete(keyId)
    if (highest === undefined || compareVersions(version, highest.version) > 0) {
      this.#highest.set(keyId, { version, life })
      return false
    }
    if (isExposed) this.met++
    return isExposed
  }

  /**
   * Returns whether node `by`, in restarting a view with these live members, meets the second limit: no other live node knows the
   * view, points to one of them or has found one silent.
   */
  hides(members: readonly Id[], { end, epoch }: { end: Id; epoch: number }, nextEpoch: number, by: Id): boolean {
    const isKnown =
      members.includes(by) ||
      this.#slots.some(({ id, node }) => {
        if (node === null || members.includes(id)) return false
        const { predecessor, successors } = node.beliefs()
        const named = [predecessor, ...successors, ...(this.#silent.get(node.life) ?? [])]
        const known = node.epochAt(end)
        return named.some((one) => members.includes(one)) || (known >= epoch && known < nextEpoch)
      })
    if (!isKnown) this.met++
    return !isKnown
  }

  /**
   * Returns whether a record that has outlived its key's tombstone meets the third limit: it was written after a fork,
   * in the other lineage. A deletion that knew of the fork would have kept its tombstone.
   */
  outlivesDeletion(record: StoredRecord | undefined): boolean {
    const isOfFork = record !== undefined && record.forkedAtMs !== 0
    if (isOfFork) this.met++
    return isOfFork
  }

  /**
   * Returns whether a restart of a range that `holders` serve in `view` meets the fourth limit, which needs one copy: the
   * range's node left during a partition, and the restarting node started later on another side. It has learned of
   * neither the holders nor their view, and never found the leaver silent.
   */
  missesLeave(restart: ViewName & { readonly node: Id }, view: ViewName, holders: readonly Id[]): boolean {
    const node = this.#slots.find(({ id }) => id === restart.node)?.node
    if (!node || restart.epoch > view.epoch) return false
    const { predecessor, successors } = node.beliefs()
    if ([restart.node, predecessor, ...successors].some((id) => holders.includes(id))) return false
    const isMissed = (this.#missedLeaves.get(node.life) ?? []).some(
      ({ id, ranges }) =>
        !this.#silent.get(node.life)?.has(id) && ranges.some((one) => overlaps(one, restart) && overlaps(one, view))
    )
    if (isMissed) this.met++
    return isMissed
  }

  #isLive(life: string): boolean {
    return this.#slots.some(({ node }) => node?.life === life)
  }
}
