/**
 * Where a lab keeps its nodes between runs: a folder that one lab has open at a time, with a folder for each node's records
 * and the list of the nodes. Folders with records are deleted in two cases alone: a person said so (`forget`), or another ring
 * took the place of theirs and is stored (`endReplacing`). Whatever else is in the way is moved aside.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type Id, shortId } from '../../../shared/ids'
import type { LabSettings } from '../../../shared/model'
import { DiskError, reasonOf } from '../../store/disk-error'
import {
  quarantine,
  checkPassphrase,
  type FolderOptions,
  free,
  holdsRecords,
  keysIn,
  openOrRecover
} from '../../store/recovery'
import type { ManagedStore } from '../../store/managed-store'
import { LabFailure } from '../failure'
import { foundNodes, foreignFilesIn } from './unlisted-nodes'
import { Manifest, type ManifestData, type ManifestNode } from './manifest'
import { inParallel } from '../../util/parallel'

/** Folders opened at once to see what lies in them. */
const LOOKS_AT_ONCE = 8

/** The folder of one node cannot be used; those of the others may be. */
export class FolderFailure extends LabFailure {
  readonly node: Id

  constructor(node: Id, { code, message, cause }: LabFailure) {
    super(code, message, { cause })
    this.node = node
  }
}

export class DataFolder {
  readonly #folder: string
  /** Null where another thread keeps it. */
  readonly #list: Manifest | null
  /** Stores that are letting go of their folders. */
  readonly #ending = new Map<Id, Promise<void>>()
  /** Stores that are being read: a lab may close meanwhile. */
  readonly #opening = new Set<Promise<ManagedStore>>()
  /** Whether the passphrase is that of the ring, asked before the first store opens. */
  #fits: Promise<void> | null = null
  #isClosed = false
  /** What was wrong with the list, in a sentence. */
  problem: string | null = null

  private constructor(folder: string, list: Manifest | null) {
    this.#folder = folder
    this.#list = list
  }

  /** Opens or makes the folder. Throws LabFailure that says what is wrong with it. */
  static async open(folder: string, settings: LabSettings): Promise<DataFolder> {
    const strangers = foreignFilesIn(folder)
    if (strangers.length > 0) throw new LabFailure('invalid', foreign(folder, strangers))
    const list = await openList(folder, settings).catch((cause: unknown) => {
      throw asFailure(cause)
    })
    try {
      const data = new DataFolder(folder, list)
      // The program may have ended while one ring took the place of another.
      await data.undoReplacing()
      await data.#clearReplaced(list)
      await data.#compare(list)
      return data
    } catch (cause) {
      await list.close()
      throw new LabFailure('unavailable', `data folder cannot be used: ${folder}: ${reasonOf(cause)}`, { cause })
    }
  }

  /** Holds the list against the folders: either may have lost what the other one knows. */
  async #compare(list: Manifest): Promise<void> {
    const { nodes } = list.session
    const gone = nodes.filter(({ id, state }) => state === 'up' && !this.has(id)).map(({ id }) => shortId(id))
    const problems =
      gone.length === 0 ? [] : [`folders of nodes are missing in ${this.#nodes}, with their keys: ${gone.join(', ')}`]
    const found = await foundNodes(this.#folder, list.isNew ? null : list.session)
    if (found !== null) {
      await list.add(found.nodes, found.bits)
      const count = found.nodes.length
      const kept = `${count === 1 ? 'folder of a node' : `folders of ${count} nodes`} in ${this.#nodes}`
      problems.push(
        list.isNew
          ? `list of nodes is missing, with the settings of their ring: made anew by the ${kept}`
          : `list of nodes lacked the ${kept}: listed as crashed, and a restart brings the keys back`
      )
    }
    this.problem = problems.join('; ') || null
  }

  /** The folders of nodes alone, while another thread of this lab has the list. */
  static shared(folder: string): DataFolder {
    return new DataFolder(folder, null)
  }

  get session(): ManifestData | null {
    return this.#list?.session ?? null
  }

  /** Whether there is a folder of the node. */
  has(node: Id): boolean {
    return existsSync(this.#folderOf(node))
  }

  /** The store of a node, when the one that it had before has let go. Throws FolderFailure. */
  async storeOf(node: Id, options: FolderOptions): Promise<ManagedStore> {
    const opening = this.#open(node, options)
    this.#opening.add(opening)
    const store = await opening.finally(() => this.#opening.delete(opening))
    if (!this.#isClosed) return store
    await store.end()
    throw new LabFailure('cancelled', `lab is closed: ${this.#folder}`)
  }

  async #open(node: Id, options: FolderOptions): Promise<ManagedStore> {
    await (this.#fits ??= this.#checkPassphrase(node, options))
    await this.#ending.get(node)
    try {
      return (await openOrRecover(this.#folderOf(node), node, options)).store
    } catch (cause) {
      throw new FolderFailure(node, asFailure(cause))
    }
  }

  /** An empty or new folder takes any passphrase: after a wrong one, no start would open all nodes of the ring. */
  async #checkPassphrase(node: Id, options: FolderOptions): Promise<void> {
    const listed = (this.session?.nodes ?? []).map(({ id }) => id)
    // Its own folder first: other threads may have theirs open.
    const ids = listed.includes(node) ? [...new Set([node, ...listed])] : listed
    const folders = ids.map((id) => this.#folderOf(id)).filter(existsSync)
    await checkPassphrase(folders, options).catch((cause: unknown) => {
      this.#fits = null
      throw asFailure(cause)
    })
  }

  /** The node's store lets go of its folder; whoever opens it next waits for that. */
  release(node: Id, ended: Promise<unknown>): void {
    const done = ended.then(
      () => undefined,
      () => undefined
    )
    this.#ending.set(node, done)
  }

  /** Every store that was released has let go. */
  async released(): Promise<void> {
    await Promise.all(this.#ending.values())
  }

  /** The ring to come has these settings. */
  setSettings(settings: LabSettings): void {
    if (this.#list !== null) this.#list.next = settings
  }

  /** A node is on the list, or goes up or down. Resolves when the next run would know. */
  async note(node: ManifestNode): Promise<void> {
    if (!this.#isClosed) await this.#list?.note(node)
  }

  /** The live keys in folders of nodes that are down; null where nobody can say. */
  async keysIn(folders: readonly string[], passphrase: string | undefined): Promise<(string[] | null)[]> {
    await this.released()
    const keys = new Map<string, string[] | null>()
    await inParallel(folders, LOOKS_AT_ONCE, async (folder) => {
      keys.set(folder, this.has(folder) ? await keysIn(this.#folderOf(folder), passphrase) : [])
    })
    return folders.map((folder) => keys.get(folder) ?? null)
  }

  /** A start was given up that had made the folder of this node. */
  discard(node: Id): void {
    const folder = this.#folderOf(node)
    const gone = (this.#ending.get(node) ?? Promise.resolve()).then(async () => {
      const isFull = existsSync(folder) && (await holdsRecords(folder, node).catch(() => false))
      if (!isFull) rmSync(folder, { recursive: true, force: true })
    })
    this.release(node, gone)
  }

  /**
   * These nodes are off the list. What they keep goes with them where a person said so (`erase`); else it is moved aside. Returns
   * a sentence for each folder with records that stays.
   */
  async forget(nodes: readonly Id[], erase: boolean): Promise<string[]> {
    const left = await this.#remove(nodes, erase)
    await this.#list?.unlist(nodes)
    return left
  }

  /** Another ring begins in folders of its own. */
  async beginReplacing(): Promise<void> {
    await this.released()
    // Of an older ring: whoever comes back must be the one that went.
    if (existsSync(this.#before)) throw new LabFailure('conflict', `folder is in the way: ${this.#before}`)
    await this.#list?.beginReplacing()
    // Also where there are none: by this folder it is known what began afterwards.
    mkdirSync(this.#nodes, { recursive: true })
    renameSync(this.#nodes, this.#before)
  }

  /** The ring of before is there again, and what began in its place is gone. Does nothing when none began. */
  async undoReplacing(): Promise<void> {
    if (this.#list === null || this.#list.before === null) return
    await this.released()
    if (existsSync(this.#before)) {
      rmSync(this.#nodes, { recursive: true, force: true })
      renameSync(this.#before, this.#nodes)
    }
    await this.#list.undoReplacing()
  }

  /** The ring that began is stored: that of before may go. */
  async endReplacing(): Promise<void> {
    await this.#list?.endReplacing()
    if (this.#list !== null) await this.#clearReplaced(this.#list)
  }

  /** Waits for every store and for the list, and lets another lab in. */
  async close(): Promise<void> {
    this.#isClosed = true
    const opened = await Promise.allSettled(this.#opening)
    for (const one of opened) if (one.status === 'fulfilled') await one.value.end()
    await this.released()
    await this.#list?.close()
  }

  get #nodes(): string {
    return join(this.#folder, 'nodes')
  }

  get #before(): string {
    return join(this.#folder, 'nodes.before')
  }

  #folderOf(node: Id): string {
    return join(this.#nodes, node)
  }

  /** Deletes the nodes of a ring that was replaced; what else lay beside them comes back. What fails is done at the next start. */
  async #clearReplaced(list: Manifest): Promise<void> {
    if (list.replaced === null) return
    try {
      mkdirSync(this.#nodes, { recursive: true })
      for (const node of list.replaced) rmSync(join(this.#before, node), { recursive: true, force: true })
      const others = existsSync(this.#before) ? readdirSync(this.#before) : []
      for (const name of others) renameSync(join(this.#before, name), free(join(this.#nodes, name)))
      rmSync(this.#before, { recursive: true, force: true })
      await list.cleared()
    } catch {
      // The list still names them.
    }
  }

  /** Deletes folders without records, and with `erase` all that nobody has open. */
  async #remove(nodes: readonly Id[], erase: boolean): Promise<string[]> {
    await this.released()
    const left: string[] = []
    await inParallel(
      nodes.filter((node) => this.has(node)),
      LOOKS_AT_ONCE,
      async (node) => {
        const folder = this.#folderOf(node)
        try {
          const isFull = await holdsRecords(folder, node).catch((cause: unknown) => {
            if (cause instanceof DiskError && cause.why !== 'in-use') return true
            throw cause
          })
          if (erase || !isFull) rmSync(folder, { recursive: true, force: true })
          else left.push(`records of ${node} stay on disk: ${quarantine(folder, 'forgotten')}`)
        } catch (cause) {
          left.push(`records of ${node} stay on disk: ${reasonOf(cause)}`)
        }
      }
    )
    return left
  }
}

/** The list of nodes; one that is damaged is set aside, for their folders say most of what it said. */
async function openList(folder: string, settings: LabSettings): Promise<Manifest> {
  try {
    return await Manifest.open(folder, settings)
  } catch (cause) {
    if (!(cause instanceof DiskError) || cause.why !== 'damaged') throw cause
    quarantine(join(folder, 'lab'), 'damaged')
    return Manifest.open(folder, settings)
  }
}

/** Why a lab keeps nothing in this folder. */
export function foreign(folder: string, [first = '', ...others]: readonly string[]): string {
  const more = others.length === 0 ? '' : ` and ${others.length} more`
  return `folder holds something else: ${folder}: ${first}${more} (name an empty one, or one that is still to be made)`
}

function asFailure(cause: unknown): LabFailure {
  if (!(cause instanceof DiskError)) throw cause
  const code = cause.why === 'in-use' ? 'conflict' : cause.why === 'trouble' ? 'unavailable' : 'invalid'
  return new LabFailure(code, cause.message, { cause })
}
