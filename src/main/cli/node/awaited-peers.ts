/**
 * The peers whose keys a restarted ring may still lack. A node that starts alone awaits the peers in its folder. Nodes
 * that join it meanwhile await them too, because any node may be asked for any key.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { NodeRef } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import type { Recovery } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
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
  #untilMs = 0
  /** Whether a get may miss a record of this node's folder. */
  #hasUnmerged: boolean

  constructor(node: ChordNode, hasRecords: boolean) {
    this.#node = node
    this.#hasUnmerged = hasRecords
  }

  get peers(): readonly NodeRef[] {
    return this.#peers.length > 0 && performance.now() < this.#untilMs ? this.#peers : []
  }

  /** What other nodes read from the reply to a ping. */
  get report(): Recovery {
    const awaited = [...this.peers]
    const leftMs = awaited.length === 0 ? 0 : Math.max(0, Math.ceil(this.#untilMs - performance.now()))
    return { awaited, leftMs, holdsBack: this.#node.state !== 'running' || this.#hasUnmerged }
  }

  /** Call this before the node joins through `contacts`, or starts a ring if there are none. */
  async begin(contacts: readonly NodeRef[], formerPeers: readonly NodeRef[]): Promise<void> {
    void this.#awaitMerge()
    const reports = await Promise.all(contacts.map((contact) => this.#reportOf(contact).catch(() => undefined)))
    const leftMs = contacts.length === 0 ? GONE_AFTER_MS : Math.max(...reports.map((one) => one?.leftMs ?? 0))
    // A ring that awaits no peer has all its keys: a former peer that is missing from it has handed over or crashed.
    if (leftMs === 0) return
    this.#untilMs = performance.now() + Math.min(leftMs, GONE_AFTER_MS)
    this.#add([...reports.flatMap((one) => one?.awaited ?? []), ...formerPeers])
    void this.#poll()
  }

  /**
   * A record reaches its coordinator as an orphan, or by anti-entropy if this node joins its view first. Under steady
   * writes some ids always differ, so it is enough that each has agreed once.
   */
  async #awaitMerge(): Promise<void> {
    let pending: ReadonlySet<Id> | null = null
    while (this.#hasUnmerged && this.#node.state !== 'stopped') {
      await pause(POLL_MS, null, { ref: false })
      const ids = this.#node.state === 'running' ? await this.#node.unmergedIds().catch(() => null) : null
      if (ids === null) continue
      pending = new Set<Id>(ids.filter((id) => pending?.has(id) ?? true))
      this.#hasUnmerged = pending.size > 0
    }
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
      if (this.#node.isOnRing) await Promise.allSettled(this.peers.map((peer) => this.#check(peer)))
    }
  }

  /** Stops awaiting a peer that is on the ring, under its id or at its address, and has handed in its records. */
  async #check(peer: NodeRef): Promise<void> {
    const node = this.#node
    const { owner } = await node.lookup(peer.id)
    const found = [owner, ...neighboursOf(node)].find(({ id, address }) => id === peer.id || address === peer.address)
    if (found === undefined) return
    const report = found.id === node.self.id ? this.report : await this.#reportOf(found)
    // A folder names only neighbours, and this peer may have handed its keys to one of its own.
    this.#add(report?.awaited ?? [])
    if (report?.holdsBack !== true) this.#peers = this.#peers.filter((one) => one !== peer)
  }

  /** Undefined for a foreign node, and for a node of a lab. */
  async #reportOf(peer: NodeRef): Promise<Recovery | undefined> {
    return (await this.#node.ping(peer, PING_TIMEOUT_MS)).recovery
  }
}
