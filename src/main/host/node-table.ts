/** The list of nodes, up and down, by id: who is on it, and which of them serves a request or a joiner. */
import type { Id } from '../../shared/ids'
import { MAX_NODES } from '../../shared/limits'
import { LIVE_STATES, type NodeRef } from '../../shared/model'
import type { ChordNode } from '../chord/node'
import { LabFailure } from './failure'
import type { NodeEntry } from './node-entry'
import type { RunningNode } from './running-node'

/** Contacts that a joiner is given. */
const CONTACTS = 3

export class NodeTable {
  readonly #byId = new Map<Id, NodeEntry>()
  /** Of all nodes that were ever on the list. */
  readonly #addresses = new Set<string>()
  /** Nodes of the ring in other hosts: whom a node joins by that finds nobody here. */
  others: readonly NodeRef[] = []
  /** Ports of dead nodes in other hosts. */
  otherPorts: readonly number[] = []
  #origins: NodeEntry[] | null = null
  #nextOrigin = 0

  get rows(): IterableIterator<NodeEntry> {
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

  /** Whether a node at this address is on the list, or was. */
  knew(address: string): boolean {
    return this.#addresses.has(address)
  }

  /** Throws LabFailure for an unknown node. */
  row(id: Id): NodeEntry {
    const row = this.#byId.get(id)
    if (row === undefined) throw new LabFailure('not-found', `unknown node: ${id}`)
    return row
  }

  /** Throws LabFailure unless the node is up. */
  up(id: Id): RunningNode {
    const row = this.row(id)
    if (row.running === null) throw notIn(row)
    return row.running
  }

  /** Throws LabFailure when the id is taken or the list is full. */
  insert(row: NodeEntry): void {
    if (this.#byId.has(row.id)) throw new LabFailure('conflict', `duplicate id: ${row.id}`)
    if (this.#byId.size >= MAX_NODES)
      throw new LabFailure('conflict', `too many nodes: ${this.#byId.size + 1} (limit ${MAX_NODES})`)
    this.#byId.set(row.id, row)
    this.#addresses.add(row.ref.address)
  }

  remove(row: NodeEntry): void {
    this.#byId.delete(row.id)
    this.#origins = null
  }

  /** A node's state is another one. */
  stateChanged(): void {
    this.#origins = null
  }

  /** Ids of the live nodes, in order. */
  liveIds(): Id[] {
    const live = [...this.#byId.values()].filter((row) => LIVE_STATES.includes(row.state))
    return live.map((row) => row.id).sort()
  }

  /** Whether a node has this port, up or down: it keeps it until it is forgotten. */
  hasPort(port: number): boolean {
    return this.otherPorts.includes(port) || [...this.#byId.values()].some((row) => row.port === port)
  }

  /** The node that a request starts from: the one asked for, or each running node in turn. */
  origin(id: Id | null): ChordNode {
    if (id !== null) return this.up(id).node
    this.#origins ??= [...this.#byId.values()].filter((row) => row.state === 'running')
    const row = this.#origins[this.#nextOrigin++ % Math.max(1, this.#origins.length)]
    if (row?.running == null) throw new LabFailure('conflict', 'no node is running')
    return row.running.node
  }

  /** A few nodes that are on the ring: for a joiner the ones before its place, so that its first question is its last. */
  contacts(joiner: Id | null): NodeRef[] {
    const members = [...this.#byId.values()].filter((row) => row.state === 'running' || row.state === 'joining')
    if (members.length === 0) return this.others.slice(0, CONTACTS)
    const refs = members.map((row) => row.ref).sort((a, b) => (a.id < b.id ? 1 : -1))
    const below = joiner === null ? -1 : refs.findIndex((ref) => ref.id < joiner)
    return below <= 0 ? refs.slice(0, CONTACTS) : [...refs.slice(below), ...refs.slice(0, below)].slice(0, CONTACTS)
  }
}

/** `node is crashed: 4f2a…`, for what does not fit the node's state. */
export function notIn(row: NodeEntry): LabFailure {
  return new LabFailure('conflict', `node is ${row.state}: ${row.id}`)
}
