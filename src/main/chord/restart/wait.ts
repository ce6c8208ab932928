/** What a node waits for, and how it explains that to its operator. */
import type { NodeRef } from '../../../shared/model/types'
import type { AwaitedNode } from '../../../shared/model/restart-waits'
import { absentText, blockedText, rangeText, restartText, unlistedText } from '../../../shared/wording/restart-wait'
import type { Arc } from '../arcs'
import type { SilentPeer } from '../messages'
import type { Ring } from '../ring/ring'
import type { RestartOptions } from './ports'
import type { Folder } from './roster'
import type { RosterKeeper } from './roster-keeper'
import type { Problem } from '../../../shared/model/reasons'

/** Why the missing nodes matter. */
export type WaitReason =
  /** The ring needs their folders. */
  | { readonly kind: 'restart' }
  /** They are silent, so `member`, the only node of the ring that answers, has no place for this one. */
  | { readonly kind: 'isolated'; readonly member: NodeRef }
  /** The ring of `member` runs, but none of their folders has saved that this one holds records. */
  | { readonly kind: 'unlisted'; readonly member: NodeRef }

const RESTART: WaitReason = { kind: 'restart' }

export interface WaitDeps {
  readonly self: NodeRef
  readonly ring: Ring
  readonly keeper: RosterKeeper
  readonly options: RestartOptions
  reachabilityChanged(): void
}

export class Wait {
  /** Whether the node's ring may lack records, so that the node must serve no request. */
  isClosed: boolean
  /** The nodes that the ring or this node's join waits for. */
  missing: readonly AwaitedNode[] = []
  reason = RESTART
  readonly #deps: WaitDeps

  constructor(deps: WaitDeps) {
    this.#deps = deps
    this.isClosed = deps.keeper.roster.awaited.length > 0
  }

  /** Why the node serves no request, and what to do about it; undefined if it does, or is about to. */
  get problem(): Problem | undefined {
    const { self, options } = this.#deps
    const { missing, reason } = this
    if (reason.kind === 'isolated' || reason.kind === 'unlisted') {
      const textOf = reason.kind === 'isolated' ? blockedText : unlistedText
      return { reason: textOf(missing, reason.member.address, options), reasonCode: 'join-blocked' }
    }
    if (!this.isClosed && missing.length === 0) return undefined
    return { reason: restartText(missing, self.address, options), reasonCode: 'restarting' }
  }

  /** Why the node does not serve ranges that wait for folders, and what to do about it. */
  explain(ranges: readonly Arc[], missing: readonly AwaitedNode[]): string {
    const { self, keeper, options } = this.#deps
    return rangeText(ranges, byAddress(missing, keeper.roster.holders), self.address, options)
  }

  /** The holders in this node's range. No node of the ring has their folders, so the next restart would wait for them. */
  get absent(): SilentPeer[] {
    const { ring, self, keeper, options } = this.#deps
    if (!ring.isOnRing || this.isClosed) return []
    const absent = keeper.others.filter(({ node }) => ring.owns(node.id))
    return absent.map(({ node }) => ({ node, notice: absentText(node, self.address, options) }))
  }

  /** Closes or opens the ring at this node. */
  onRosterChange(): void {
    const wasClosed = this.isClosed
    this.isClosed = this.#deps.keeper.roster.awaited.length > 0
    if (wasClosed !== this.isClosed) this.#deps.reachabilityChanged()
  }

  /** Reports the wait if it has changed. */
  setMissing(missing: readonly AwaitedNode[], reason = RESTART): void {
    const distinct = byAddress(missing, reason.kind === 'restart' ? this.#deps.keeper.roster.holders : [])
    if (JSON.stringify([distinct, reason]) === JSON.stringify([this.missing, this.reason])) return
    this.missing = distinct
    this.reason = reason
    this.#deps.reachabilityChanged()
    this.#deps.options.onWait()
  }
}

/** One entry for each address, in order. It notes if several of `holders` have that address. */
function byAddress(missing: readonly AwaitedNode[], holders: readonly Folder[]): AwaitedNode[] {
  const folders = Map.groupBy(holders, ({ node }) => node.address)
  return [...new Map(missing.map((one) => [one.node.address, one])).values()]
    .map((one) => ((folders.get(one.node.address)?.length ?? 0) > 1 ? { ...one, hasSeveralFolders: true } : one))
    .sort((a, b) => (a.node.address < b.node.address ? -1 : 1))
}
