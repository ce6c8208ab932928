/** Fetches the records of one range from all data folders, over as many attempts as that takes (folder-wait.ts). */
import { inArc } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { AwaitedNode } from '../../../shared/model/restart-waits'
import { type Arc, overlaps } from '../arcs'
import { ChordError } from '../errors'
import { sameIncarnation } from '../incarnation'
import type { Peers } from '../peers'
import type { Storage } from '../records/storage'
import type { RestartGate } from '../restart/ports'
import type { AntiEntropy } from './anti-entropy'
import type { Replica } from './replica'
import type { View } from './view'

/** The timeout of one call. The node may have just started, and no other can stand in for it. */
const CALL_MS = 3000

export interface FolderFetchDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly peers: Peers
  readonly storage: Storage
  readonly sync: AntiEntropy
}

export class FolderFetch {
  readonly arc: Arc
  /** The folders that held up the last attempt. */
  missing: readonly AwaitedNode[] = []
  readonly #deps: FolderFetchDeps
  readonly #gate: RestartGate
  /** The known views of the range when the fetch began. */
  readonly #views: readonly View[]
  readonly #goneBefore: number
  /** The incarnations whose records this node has fetched. */
  readonly #fetched = new Set<string>()
  /** Those that it has compared with its own records again, after the last fetch. */
  readonly #compared = new Set<string>()
  /** The addresses of the excused nodes that were silent. */
  readonly #skipped = new Set<string>()
  #hasFailed = false

  constructor(deps: FolderFetchDeps, gate: RestartGate, { start, end }: Arc) {
    this.#deps = deps
    this.#gate = gate
    this.arc = { start, end }
    this.#views = this.#knownViews
    this.#goneBefore = gate.goneFolders
  }

  get #knownViews(): View[] {
    return this.#deps.replica.state.known.filter((one) => overlaps(one, this.arc)).map(({ view }) => view)
  }

  /** Whether the range has had another view meanwhile, which may have taken writes or moved records. */
  get isOutdated(): boolean {
    return this.#knownViews.some((view) => !this.#views.includes(view))
  }

  /** Whether the node is a member of the last known view, or no view is known. */
  mayHaveHeld({ id }: NodeRef): boolean {
    return this.#views.length === 0 || this.#views.some(({ members }) => members.some((one) => one.id === id))
  }

  /** Whether all former holders had folders, and none was given up. Without a view, any node of the range is one. */
  get isLossless(): boolean {
    const { self, peers, replica } = this.#deps
    const { start, end } = this.arc
    const holders =
      this.#views.length === 0
        ? [self, ...peers.known().filter(({ id }) => inArc(start, id, end))]
        : this.#views.flatMap(({ members }) => members).filter((one) => !sameIncarnation(one, replica.incarnation))
    return this.#gate.goneFolders === this.#goneBefore && holders.every(({ id }) => this.#gate.hasFolder(id))
  }

  /** One attempt. Resolves to whether all folders have answered, and there was nothing left to fetch; never rejects. */
  async run(excuses: (node: NodeRef) => boolean): Promise<boolean> {
    const { self, peers, storage } = this.#deps
    const isSkipped = (node: NodeRef): boolean =>
      excuses(node) && (peers.isSilent(node.id) || this.#skipped.has(node.address))
    const { present, missing } = await this.#gate.callFolders(isSkipped)
    const excused = missing.filter(({ node, why }) => why === 'silent' && excuses(node))
    for (const { node } of excused) this.#skipped.add(node.address)
    if (missing.length > 0) {
      this.missing = missing.filter((one) => !excused.includes(one))
      return false
    }
    this.missing = this.missing.filter(({ why }) => why === 'unfetched' || why === 'unsaved')
    const failures: AwaitedNode[] = []
    const wasDone = await this.#fetchAll(present, failures)
    await storage.store.flushed()?.catch(() => failures.push({ node: self, why: 'unsaved' }))
    // A single failure usually means that the node has stopped, which the next attempt reports.
    this.missing = this.#hasFailed ? failures : []
    this.#hasFailed = failures.length > 0
    return wasDone && !this.#hasFailed && !this.isOutdated
  }

  /**
   * Resolves to whether earlier attempts have done all the work. A folder's tombstone horizon can expose another folder's
   * record as deleted only once that record is here, so a second pass follows the first.
   */
  async #fetchAll(nodes: readonly NodeRef[], failures: AwaitedNode[]): Promise<boolean> {
    const lives = new Map<NodeRef, string>()
    const forEach = async (some: readonly NodeRef[], work: (node: NodeRef) => Promise<unknown>): Promise<void> => {
      const fail = (node: NodeRef, cause: unknown): unknown =>
        failures.push({ node, why: 'unfetched', error: ChordError.from(cause).message })
      await Promise.all(some.map((node) => work(node).catch((cause: unknown) => fail(node, cause))))
    }
    await forEach(nodes, async (node) => lives.set(node, await this.#query(node)))
    let wasDone = true
    for (const done of [this.#fetched, this.#compared]) {
      if (failures.length > 0 || this.isOutdated) return false
      const due = nodes.filter((node) => !done.has(lives.get(node) as string))
      if (due.length > 0) wasDone = false
      if (due.length > 0 && done === this.#fetched) this.#compared.clear()
      await forEach(due, async (node) => {
        await this.#deps.sync.at(node, CALL_MS).pullOrphans(node.id, this.arc)
        done.add(lives.get(node) as string)
      })
    }
    return wasDone
  }

  /** Installs the node's views of the range, and resolves to its incarnation id. */
  async #query(node: NodeRef): Promise<string> {
    const { peers, replica } = this.#deps
    const { views, ceilingMs } = await peers.callAt(node, 'viewsOf', this.arc, CALL_MS)
    replica.install(views)
    replica.noteCeiling(ceilingMs)
    // Asked last: a node that has restarted since the fetch has forgotten the views in which it took writes.
    return (await peers.callAt(node, 'ping', {}, CALL_MS)).life
  }
}
