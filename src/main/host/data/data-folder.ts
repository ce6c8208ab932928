/**
 * The folder where a lab saves its nodes between runs. It holds the manifest and one folder of records per node, and
 * only one lab can open it at a time. Folders with records are deleted in two cases only: the user asked for it
 * (`forget`, `reset`), or a replacement ring has been saved (`endReplacing`). Anything else that is in the way is quarantined.
 */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makePrivateFolders } from '../../util/make-folders'
import { renameOver } from '../../util/rename-over.mjs'
import { type Id, nodeLabel, exactLabel } from '../../../shared/ring/ids'
import type { LabSettings } from '../../../shared/model/types'
import type { RingVariant } from '../../../shared/ring/ring-variant'
import { deletedError, DiskError, reasonOf } from '../../store/disk-error'
import { hasDatabase } from '../../store/leveldb-repair'
import { savedStateIn } from '../../store/open-store'
import {
  quarantine,
  checkPassphrase,
  type FolderOptions,
  free,
  holdsRecords,
  keysIn,
  openOrRecover,
  type SavedKey
} from '../../store/recovery'
import type { ManagedStore } from '../../store/managed-store'
import { FolderFailure, LabFailure } from '../protocol/failure'
import { foldersOfUnusedRing, foreignFilesIn, nodeFoldersIn, unlistedNodes } from './unlisted-nodes'
import { asFailure, unusable } from './failures'
import { type Manifest, openManifest } from './manifest'
import type { ManifestData, ManifestNode } from '../protocol/manifest-data'
import { inParallel } from '../../util/parallel'

/** How many folders are inspected concurrently. */
const FOLDERS_AT_ONCE = 8

/**
 * An empty file with one of these names commits a reset, which `finishReset` then carries out, if need be in the next
 * run. Unlike a write to the manifest, it needs no free space, and a reset is how users free a full disk.
 */
const RESET_MARKS = { erase: 'reset-in-progress', keep: 'forget-in-progress' }

export class DataFolder {
  readonly #folder: string
  /** Null if another thread writes the manifest. */
  readonly #manifest: Manifest | null
  /** Stores that are releasing their folders. */
  readonly #ending = new Map<Id, Promise<void>>()
  /** Stores that are being opened. The lab may close in the meantime. */
  readonly #opening = new Set<Promise<ManagedStore>>()
  /** The passphrase check, which runs before the first store opens. */
  #fits: Promise<void> | null = null
  #resetting: Promise<unknown> = Promise.resolve()
  #isClosed = false
  /** Describes what was wrong with the manifest. */
  problem: string | null = null

  private constructor(folder: string, manifest: Manifest | null) {
    this.#folder = folder
    this.#manifest = manifest
  }

  /** Opens or creates the folder. Throws a LabFailure that describes the problem. */
  static async open(folder: string, settings: LabSettings): Promise<DataFolder> {
    const foreignFiles = foreignFilesIn(folder)
    if (foreignFiles.length > 0) throw new LabFailure('invalid', foreign(folder, foreignFiles))
    const manifest = await openManifest(folder, settings).catch((cause: unknown) => {
      throw asFailure(cause)
    })
    try {
      const data = new DataFolder(folder, manifest)
      // The program may have exited in the middle of replacing or resetting a ring.
      await data.undoReplacing()
      if (manifest.isNew) data.#unparkUnlisted()
      await data.#clearReplaced(manifest)
      await data.finishReset()
      if (manifest.isNew)
        for (const unused of await foldersOfUnusedRing(folder)) rmSync(unused, { recursive: true, force: true })
      await data.#compare(manifest)
      return data
    } catch (cause) {
      await manifest.close()
      throw cause instanceof LabFailure ? cause : unusable(folder, cause)
    }
  }

  /** Reconciles the manifest with the node folders: either may have lost entries. */
  async #compare(manifest: Manifest): Promise<void> {
    const { nodes } = manifest.session
    const gone = nodes.filter(({ id, state }) => state === 'up' && !this.has(id)).map(({ id }) => nodeLabel(id))
    const problems =
      gone.length === 0 ? [] : [`node folders are missing in ${this.#nodes}, with their keys: ${gone.join(', ')}`]
    const found = await unlistedNodes(this.#folder, manifest.isNew ? null : manifest.session)
    if (found !== null) {
      await manifest.add(found.nodes, found.bits)
      const count = found.nodes.length
      const folders = `${count === 1 ? 'folder of a node' : `folders of ${count} nodes`} in ${this.#nodes}`
      problems.push(
        manifest.isNew
          ? `list of nodes and ring settings are missing: rebuilt from the ${folders}`
          : `list of nodes lacked the ${folders}: listed as crashed, and a restart brings the keys back`
      )
    }
    this.problem = problems.join('; ') || null
  }

  /** Opens only the node folders, while another thread of this lab holds the manifest. */
  static shared(folder: string): DataFolder {
    return new DataFolder(folder, null)
  }

  get session(): ManifestData | null {
    return this.#manifest?.session ?? null
  }

  /** The identity of the listed ring; undefined if no node is listed, or an older release saved them. */
  get ringId(): string | undefined {
    return this.#manifest?.ringId
  }

  setRingId(id: string): void {
    if (!this.#isClosed) this.#manifest?.setRingId(id)
  }

  /** Whether the manifest has disappeared since the folder was opened. */
  get isDeleted(): boolean {
    return !hasDatabase(join(this.#folder, 'lab'))
  }

  /** The listed nodes whose databases are still there. */
  get intact(): Id[] {
    return (this.session?.nodes ?? []).map(({ id }) => id).filter((id) => hasDatabase(this.folderOf(id)))
  }

  /** Whether the node has a folder. */
  has(node: Id): boolean {
    return existsSync(this.folderOf(node))
  }

  /** Opens a node's store once its previous store has closed. Throws FolderFailure. */
  async storeOf(node: Id, options: FolderOptions): Promise<ManagedStore> {
    const opening = this.#open(node, options)
    this.#opening.add(opening)
    const store = await opening.finally(() => this.#opening.delete(opening))
    if (!this.#isClosed) return store
    await store.end()
    throw new LabFailure('cancelled', `lab is closed: ${this.#folder}`)
  }

  async #open(node: Id, options: FolderOptions): Promise<ManagedStore> {
    // Opening a store would create the folder again, with only a part of the ring.
    if (this.isDeleted) throw new FolderFailure(node, asFailure(deletedError(this.#folder)))
    await (this.#fits ??= this.#checkPassphrase(node, options))
    await this.#ending.get(node)
    try {
      return (await openOrRecover(this.folderOf(node), node, options)).store
    } catch (cause) {
      // A wrong clock is no fault of this folder. Without its node the ring would start with keys missing.
      if (cause instanceof DiskError && cause.why === 'clock') throw asFailure(cause)
      throw new FolderFailure(node, asFailure(cause))
    }
  }

  /** An empty or new folder accepts any passphrase. After a wrong one, no start could open all nodes. */
  async #checkPassphrase(node: Id, options: FolderOptions): Promise<void> {
    const listed = (this.session?.nodes ?? []).map(({ id }) => id)
    // Try the node's own folder first: other threads may have theirs open.
    const ids = listed.includes(node) ? [...new Set([node, ...listed])] : listed
    const folders = ids.map((id) => this.folderOf(id)).filter(existsSync)
    await checkPassphrase(folders, options).catch((cause: unknown) => {
      this.#fits = null
      throw asFailure(cause)
    })
  }

  /** Registers a store that is closing. The next open of its folder waits for `ended`. */
  release(node: Id, ended: Promise<unknown>): void {
    const done = ended.then(
      () => undefined,
      () => undefined
    )
    this.#ending.set(node, done)
  }

  /** Resolves when all released stores have closed. */
  async released(): Promise<void> {
    await Promise.all(this.#ending.values())
  }

  /** Sets the settings of the next ring. */
  setSettings(settings: LabSettings): void {
    if (this.#manifest !== null) this.#manifest.next = settings
  }

  /** Saves the routing setting of the current ring. */
  setVariant(variant: RingVariant): void {
    if (!this.#isClosed) this.#manifest?.setVariant(variant)
  }

  /** Records a new node or a change of its state. Resolves when the manifest is saved. */
  async note(node: ManifestNode): Promise<void> {
    if (!this.#isClosed) await this.#manifest?.note(node)
  }

  /** The live keys in the folders of down nodes; null for a folder that cannot be read. */
  async keysIn(folders: readonly string[], passphrase: string | undefined): Promise<(SavedKey[] | null)[]> {
    await this.released()
    const keys = new Map<string, SavedKey[] | null>()
    await inParallel(folders, FOLDERS_AT_ONCE, async (folder) => {
      keys.set(folder, this.has(folder) ? await keysIn(this.folderOf(folder), passphrase) : [])
    })
    return folders.map((folder) => keys.get(folder) ?? null)
  }

  /** The state that a service saved in the folder of a down node; null if there is none. Throws DiskError. */
  savedState(node: Id, service: string, passphrase: string | undefined): Promise<string | null> {
    const reading = Promise.resolve(this.#ending.get(node)).then(() =>
      this.has(node) ? savedStateIn(this.folderOf(node), service, passphrase) : null
    )
    this.release(node, reading)
    return reading
  }

  /** Deletes the folder that an aborted start created, unless it holds records. */
  discard(node: Id): void {
    const folder = this.folderOf(node)
    const gone = (this.#ending.get(node) ?? Promise.resolve()).then(async () => {
      const isFull = existsSync(folder) && (await holdsRecords(folder, node).catch(() => false))
      if (!isFull) rmSync(folder, { recursive: true, force: true })
    })
    this.release(node, gone)
  }

  /**
   * Removes nodes from the manifest. Their records are deleted if the user asked for it (`erase`), and quarantined
   * otherwise. Returns a message for each folder whose records stay.
   */
  async forget(nodes: readonly Id[], erase: boolean): Promise<string[]> {
    const left = await this.#remove(this.#nodes, nodes, () => erase)
    await this.#manifest?.unlist(nodes)
    return left
  }

  /** Forgets all nodes, or none if the program exits too early. Throws LabFailure. */
  async reset(erase: boolean): Promise<string[]> {
    try {
      this.#mark(erase ? RESET_MARKS.erase : RESET_MARKS.keep)
    } catch (cause) {
      throw unusable(this.#folder, cause)
    }
    return this.finishReset()
  }

  /** A disk that is too full for an empty file can still rename one, and nothing reads LevelDB's own log. */
  #mark(name: string): void {
    try {
      writeFileSync(join(this.#folder, name), '')
    } catch (cause) {
      const log = join(this.#folder, 'lab', 'LOG')
      if (!['ENOSPC', 'EDQUOT'].includes((cause as NodeJS.ErrnoException).code ?? '') || !existsSync(log)) throw cause
      renameOver(log, join(this.#folder, name))
    }
  }

  /** Completes a reset that has begun, if there is one. No node may start before that. Throws LabFailure. */
  finishReset(): Promise<string[]> {
    const finished = this.#resetting.then(() => this.#finishReset())
    this.#resetting = finished.catch(() => undefined)
    return finished.catch((cause: unknown) => {
      throw unusable(this.#folder, cause)
    })
  }

  async #finishReset(): Promise<string[]> {
    const marks = Object.values(RESET_MARKS).filter((name) => existsSync(join(this.#folder, name)))
    if (this.#manifest === null || marks.length === 0) return []
    const erased = new Set(marks.includes(RESET_MARKS.erase) ? this.#manifest.session.nodes.map(({ id }) => id) : [])
    const left = await this.#remove(this.#nodes, nodeFoldersIn(this.#nodes), (node) => erased.has(node))
    await this.#manifest.clear()
    for (const name of marks) rmSync(join(this.#folder, name))
    this.problem = null
    return left
  }

  /** Parks the current node folders, so that a new ring starts with fresh ones. */
  async beginReplacing(): Promise<void> {
    await this.released()
    await this.finishReset()
    // It belongs to an older ring, and an undo must restore the current one.
    const leftover = [this.#before, this.#replaced].find((path) => existsSync(path))
    if (leftover !== undefined) throw new LabFailure('conflict', `folder is in the way: ${leftover}`)
    await this.#manifest?.beginReplacing()
    // Create it even for an empty ring: an undo uses the parked folder to tell which nodes are new.
    makePrivateFolders(this.#nodes)
    renameOver(this.#nodes, this.#before)
  }

  /** Restores the old ring and deletes its replacement. Does nothing unless a replacement is in progress. */
  async undoReplacing(): Promise<void> {
    if (this.#manifest === null || this.#manifest.before === null) return
    await this.released()
    if (existsSync(this.#before)) {
      rmSync(this.#nodes, { recursive: true, force: true })
      renameOver(this.#before, this.#nodes)
    }
    await this.#manifest.undoReplacing()
  }

  /** Without a manifest, only the parked folder tells that a replacement was under way. Its ring is the whole one. */
  #unparkUnlisted(): void {
    if (!existsSync(this.#before)) return
    if (existsSync(this.#nodes)) quarantine(this.#nodes, 'interrupted')
    renameOver(this.#before, this.#nodes)
  }

  /** The new ring is saved, so the old one is forgotten, as by `forget`. */
  async endReplacing(erase: boolean): Promise<string[]> {
    await this.#manifest?.endReplacing(erase)
    this.problem = null
    return this.#manifest === null ? [] : this.#clearReplaced(this.#manifest)
  }

  /** Closes all stores and the manifest, which lets another lab open the folder. */
  async close(): Promise<void> {
    this.#isClosed = true
    const opened = await Promise.allSettled(this.#opening)
    for (const one of opened) if (one.status === 'fulfilled') await one.value.end()
    await this.released()
    await this.#resetting
    await this.#manifest?.close()
  }

  get #nodes(): string {
    return join(this.#folder, 'nodes')
  }

  get #before(): string {
    return join(this.#folder, 'nodes.before')
  }

  get #replaced(): string {
    return join(this.#folder, 'nodes.replaced')
  }

  /** The path of a node's folder, which need not exist. */
  folderOf(node: Id): string {
    return join(this.#nodes, node)
  }

  /** Forgets the nodes of a replaced ring and moves any other files back. A failure is retried at the next start. */
  async #clearReplaced(manifest: Manifest): Promise<string[]> {
    const { replaced } = manifest
    if (replaced === null && !existsSync(this.#replaced)) return []
    try {
      makePrivateFolders(this.#nodes)
      // A ring that is being deleted must not be mistaken for a parked one.
      if (replaced !== null && existsSync(this.#before)) renameOver(this.#before, this.#replaced)
      for (const node of replaced ?? []) rmSync(join(this.#replaced, node), { recursive: true, force: true })
      const left = await this.#remove(this.#replaced, nodeFoldersIn(this.#replaced), () => false)
      const others = existsSync(this.#replaced) ? readdirSync(this.#replaced) : []
      for (const name of others) renameOver(join(this.#replaced, name), free(join(this.#nodes, name)))
      rmSync(this.#replaced, { recursive: true, force: true })
      await manifest.cleared()
      return left
    } catch {
      // The manifest still lists them as replaced.
      return []
    }
  }

  /** Deletes the folders in `parent` that have no records or are to be erased, and quarantines the others. Skips any in use. */
  async #remove(parent: string, nodes: readonly Id[], isErased: (node: Id) => boolean): Promise<string[]> {
    await this.released()
    const left: string[] = []
    await inParallel(nodes, FOLDERS_AT_ONCE, async (node) => {
      const folder = join(parent, node)
      if (!existsSync(folder)) return
      try {
        const isFull = await holdsRecords(folder, node).catch((cause: unknown) => {
          if (cause instanceof DiskError && cause.why !== 'in-use') return true
          throw cause
        })
        if (isErased(node) || !isFull) return rmSync(folder, { recursive: true, force: true })
        const path = free(`${this.folderOf(node)}.forgotten-1`)
        renameOver(folder, path)
        left.push(`records of ${exactLabel(node)} stay on disk: ${path}`)
      } catch (cause) {
        left.push(`records of ${exactLabel(node)} stay on disk: ${reasonOf(cause)}`)
      }
    })
    return left
  }
}

/** The message for a folder that holds other files and so cannot be a data folder. */
export function foreign(folder: string, [first = '', ...others]: readonly string[]): string {
  const more = others.length === 0 ? '' : ` and ${others.length} more`
  return `folder holds something else: ${folder}: ${first}${more} (choose an empty or new folder)`
}
