/**
 * The peers whose keys a restarted ring may still lack. A node that starts alone awaits the peers in its folder. Nodes
 * that join it meanwhile await them too, because any node may be asked for any key.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { NodeRef } from '../../../shared/model/types'
import type { Recovery } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import { FolderMerge } from './folder-merge'
import { neighboursOf } from './missing-peers'

/** A former peer that is not back this long after the ring's start counts as gone. */
export const GONE_AFTER_MS = 600_000
const POLL_MS = 250
const PING_TIMEOUT_MS = 3000
/** Bounds the reply to a ping, and the work that another node's reply can cause. */
const MAX_AWAITED = 64

export class AwaitedPeers {
  readonly #node: ChordNode
  #peers: readonly NodeRef[] = []
  /** The ids that have been awaited, so that two nodes cannot keep reminding each other of a peer that is back. */
  readonly #known = new Set<string>()
  /** The peers that are no longer awaited, at their present addresses. */
  readonly #returned: NodeRef[] = []
  /** Null if the node's folder had no records. */
  readonly #merge: FolderMerge | null
  #untilMs = 0

  constructor(node: ChordNode, hasRecords: boolean) {
    this.#node = node
    this.#merge = hasRecords ? new FolderMerge(node) : null
  }

  get peers(): readonly NodeRef[] {
    return this.#peers.length > 0 && performance.now() < this.#untilMs ? this.#peers : []
  }

  /** What other nodes read from the reply to a ping. */
  get report(): Recovery {
    const awaited = [...this.peers]
    const leftMs = awaited.length === 0 ? 0 : Math.max(0, Math.ceil(this.#untilMs - performance.now()))
    // A node that is still alone has not yet noticed the ring of the node that asks.
    const isApart = this.#merge !== null && neighboursOf(this.#node).length === 0
    return { awaited, leftMs, holdsBack: this.#holdsBack || isApart }
  }

  get #holdsBack(): boolean {
    return this.#node.state !== 'running' || this.#merge?.isDone === false
  }

  /** Call this before the node joins through `contacts`, or starts a ring if there are none. */
  async begin(contacts: readonly NodeRef[], formerPeers: readonly NodeRef[]): Promise<void> {
    void this.#merge?.watch(POLL_MS, GONE_AFTER_MS)
    const reports = await Promise.all(contacts.map((contact) => this.#reportOf(contact).catch(() => undefined)))
    const leftMs = contacts.length === 0 ? GONE_AFTER_MS : Math.max(...reports.map((one) => one?.leftMs ?? 0))
    // A ring that awaits no peer has all its keys: a former peer that is missing from it has handed over or crashed.
    if (leftMs === 0) return
    this.#untilMs = performance.now() + Math.min(leftMs, GONE_AFTER_MS)
    this.#add([...reports.flatMap((one) => one?.awaited ?? []), ...formerPeers])
    void this.#poll()
  }

  /** Awaits a peer that serves a ring of its own, which may take over ranges before it has this node's records. */
  awaitMergeWith(peer: NodeRef): void {
    if (this.#merge === null) return
    if (this.peers.length > 0) return this.#add([peer])
    this.#peers = []
    this.#untilMs = performance.now() + GONE_AFTER_MS
    this.#add([peer])
    void this.#poll()
  }

  #add(peers: readonly NodeRef[]): void {
    for (const peer of peers) {
      if (this.#known.has(peer.id) || this.#peers.length === MAX_AWAITED) continue
      this.#known.add(peer.id)
      this.#peers = [...this.#peers, peer]
    }
  }

  async #poll(): Promise<void> {
    while (this.peers.length > 0 && this.#node.state !== 'stopped') {
      await pause(POLL_MS, null, { ref: false })
      if (this.#node.isOnRing) await this.#dropReturned()
    }
  }

  async #dropReturned(): Promise<void> {
    const { peers } = this
    const found = await Promise.all(peers.map((peer) => this.#findReturned(peer).catch(() => undefined)))
    const isBack = (peer: NodeRef): boolean => found[peers.indexOf(peer)] !== undefined
    if (this.#peers.every(isBack) && (await this.#isAnyHeldBack())) return
    this.#peers = this.#peers.filter((peer) => !isBack(peer))
    this.#returned.push(...found.filter((one) => one !== undefined))
  }

  /** The last peer may have started a ring of its own. The merge then replaces views that held the others' records. */
  async #isAnyHeldBack(): Promise<boolean> {
    const others = this.#returned.filter(({ id }) => id !== this.#node.self.id)
    const reports = await Promise.all(others.map((peer) => this.#reportOf(peer).catch(() => undefined)))
    return this.#holdsBack || reports.some((one) => one?.holdsBack === true)
  }

  /** The peer, if it is on the ring, under its id or at its address, and has handed in its records. */
  async #findReturned(peer: NodeRef): Promise<NodeRef | undefined> {
    const node = this.#node
    const { owner } = await node.lookup(peer.id)
    const found = [owner, ...neighboursOf(node)].find(({ id, address }) => id === peer.id || address === peer.address)
    if (found === undefined || found.id === node.self.id) return found
    const report = await this.#reportOf(found)
    // A folder names only neighbours, and this peer may have handed its keys to one of its own.
    this.#add(report?.awaited ?? [])
    return report?.holdsBack === true ? undefined : found
  }

  /** Undefined for a foreign node, and for a node of a lab. */
  async #reportOf(peer: NodeRef): Promise<Recovery | undefined> {
    return (await this.#node.ping(peer, PING_TIMEOUT_MS)).recovery
  }
}
