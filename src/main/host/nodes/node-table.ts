/** A host's nodes, up and down, by id. Also picks the origin of a request and the contacts of a joining node. */
import { type Id, exactLabel } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeRef } from '../../../shared/model/types'
import type { ChordNode } from '../../chord/node'
import { LabFailure } from '../protocol/failure'
import type { NodeEntry } from './node-entry'
import type { RunningNode } from './running-node'

/** How many contacts a joining node gets. */
const CONTACTS = 3

export class NodeTable {
  readonly #byId = new Map<Id, NodeEntry>()
  /** The addresses of all nodes that were ever listed. */
  readonly #addresses = new Set<string>()
  /** The ring's nodes in other hosts: the contacts to use when this host has none. */
  others: readonly NodeRef[] = []
  /** Ports of dead nodes in other hosts. */
  otherPorts: readonly number[] = []
  #origins: NodeEntry[] | null = null
  #nextOrigin = 0
  readonly #maxNodes: number

  constructor(maxNodes: number) {
    this.#maxNodes = maxNodes
  }

  get entries(): IterableIterator<NodeEntry> {
    return this.#byId.values()
  }

  get size(): number {
    return this.#byId.size
  }

  has(id: Id): boolean {
    return this.#byId.has(id)
  }

  find(id: Id): NodeEntry | undefined {
    return this.#byId.get(id)
  }

  /** Whether a node with this address is or was listed. */
  knew(address: string): boolean {
    return this.#addresses.has(address)
  }

  /** Throws LabFailure for an unknown node. */
  entry(id: Id): NodeEntry {
    const entry = this.#byId.get(id)
    if (entry === undefined) throw new LabFailure('not-found', `unknown node: ${exactLabel(id)}`)
    return entry
  }

  /** Throws LabFailure unless the node is up. */
  up(id: Id): RunningNode {
    const entry = this.entry(id)
    if (entry.running === null) throw notIn(entry)
    return entry.running
  }

  /** Throws LabFailure when the id is taken or the list is full. */
  insert(entry: NodeEntry): void {
    if (this.#byId.has(entry.id)) throw new LabFailure('conflict', `duplicate id: ${exactLabel(entry.id)}`)
    if (this.#byId.size >= this.#maxNodes)
      throw new LabFailure('conflict', `too many nodes: ${this.#byId.size + 1} (limit ${this.#maxNodes})`)
    this.#byId.set(entry.id, entry)
    this.#addresses.add(entry.ref.address)
  }

  remove(entry: NodeEntry): void {
    this.#byId.delete(entry.id)
    this.#origins = null
  }

  /** Call this when a node's state changes. */
  stateChanged(): void {
    this.#origins = null
  }

  /** The sorted ids of the live nodes. */
  liveIds(): Id[] {
    const live = [...this.#byId.values()].filter((entry) => LIVE_STATES.includes(entry.state))
    return live.map((entry) => entry.id).sort()
  }

  /** Whether any node, up or down, has this port. A node keeps its port until it is forgotten. */
  hasPort(port: number): boolean {
    return this.otherPorts.includes(port) || [...this.#byId.values()].some((entry) => entry.port === port)
  }

  /** The node that a request starts from: the given one, or the running nodes in round-robin order. */
  origin(id: Id | null): ChordNode {
    if (id !== null) return this.up(id).node
    this.#origins ??= [...this.#byId.values()].filter((entry) => entry.state === 'running')
    const entry = this.#origins[this.#nextOrigin++ % Math.max(1, this.#origins.length)]
    if (entry?.running == null) throw new LabFailure('conflict', 'no node is running')
    return entry.running.node
  }

  /** A few ring members. For a joining node these are its predecessors, so that its lookup takes a single call. */
  contacts(joiner: Id | null): NodeRef[] {
    const members = [...this.#byId.values()].filter((entry) => entry.state === 'running' || entry.state === 'joining')
    // If all nodes are leaving, one of them stays with the keys, so a new node must not create a second ring.
    const leaving = [...this.#byId.values()]
      .filter(({ state, running }) => state === 'leaving' && (running?.records.store.size ?? 0) > 0)
      .map(({ ref }) => ref)
    if (members.length === 0) return (this.others.length > 0 ? this.others : leaving).slice(0, CONTACTS)
    const refs = members.map((entry) => entry.ref).sort((a, b) => (a.id < b.id ? 1 : -1))
    const below = joiner === null ? -1 : refs.findIndex((ref) => ref.id < joiner)
    return below <= 0 ? refs.slice(0, CONTACTS) : [...refs.slice(below), ...refs.slice(0, below)].slice(0, CONTACTS)
  }
}

/** The error for a command that the node's state does not allow: `node is crashed: 4f2a…`. */
export function notIn(entry: NodeEntry): LabFailure {
  return new LabFailure('conflict', `node is ${entry.state}: ${exactLabel(entry.id)}`)
}
