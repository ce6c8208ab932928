/** What lies in folders of nodes: of those that are not up, which stay as they are, and of damaged ones, which are mended in a copy. */
import { existsSync, realpathSync, renameSync } from 'node:fs'
import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import type { Id } from '../../shared/ids'
import { isVisible } from '../chord/records/records'
import { type Disk, openDisk } from './disk'
import { DiskError, reasonOf } from './disk-error'
import { DAMAGED, type DiskStore, type DiskStoreOptions, KIND, openDiskStore, RECORDS } from './disk-store'
import { decodeRecord } from './record-codec'
import { isBlank, unsealed } from './encrypted-disk'

export interface FolderOptions extends DiskStoreOptions {
  /** `folder`: where that lies which the node begins without. */
  onError: (text: string, folder?: string) => void
}

/**
 * The store of a node's folder, as `openDiskStore` opens it. One that is damaged is set aside, and what can be read of it goes on
 * in its place; where that is nothing, the node begins empty. Throws DiskError for all else.
 */
export async function openOrRecover(
  folder: string,
  node: Id | undefined,
  options: FolderOptions
): Promise<{ store: DiskStore; node: Id | null }> {
  // Beside the folder itself, also where it is named `ring/`, `.` or by a link.
  const real = existsSync(folder) ? realpathSync(folder) : resolve(folder)
  const copy = `${real}.mended`
  try {
    // The program ended in the middle of this, when the copy was whole and its place free.
    if (!existsSync(real) && existsSync(copy)) renameSync(copy, real)
    return await openDiskStore(folder, node, options)
  } catch (cause) {
    if (!(cause instanceof DiskError) || cause.why !== 'damaged') throw cause
    const isMended = await mend(real, copy, node).catch((why: unknown) => {
      throw new DiskError('trouble', `${cause.message}; not mended, and left as it is: ${reasonOf(why)}`, {
        cause: why
      })
    })
    const place = quarantine(real, 'damaged')
    if (isMended) renameSync(copy, real)
    const fate = isMended ? 'what can be read of it goes on' : 'nothing of it can be read'
    options.onError(`${cause.message}; set aside as ${place}; ${fate}`, isMended ? undefined : basename(place))
    return openDiskStore(real, node, options)
  }
}

/**
 * Makes a copy in which LevelDB has put together what it can read. Returns whether records of the node are there. Throws what the
 * disk says where there is no copy to be had.
 */
async function mend(folder: string, copy: string, node: Id | undefined): Promise<boolean> {
  const discard = (): Promise<void> => rm(copy, { recursive: true, force: true })
  await discard()
  await cp(folder, copy, { recursive: true, dereference: true }).catch(async (cause: unknown) => {
    await discard()
    throw cause
  })
  try {
    const { ClassicLevel } = await import('classic-level')
    await ClassicLevel.repair(copy)
    // What it did not need lies in the folder that is set aside as well.
    await rm(join(copy, 'lost'), { recursive: true, force: true })
    if (await holdsRecords(copy, node)) return true
  } catch {
    // What LevelDB made of it is no better.
  }
  await discard()
  return false
}

/** Moves a folder out of the way without losing it. */
export function quarantine(folder: string, why: string): string {
  const place = free(`${folder}.${why}-1`)
  renameSync(folder, place)
  return place
}

/** The place, or the next one of its kind where it is taken. */
export function free(place: string): string {
  if (!existsSync(place)) return place
  const [, name = place, number = '1'] = /^(.*)-(\d+)$/.exec(place) ?? []
  return free(`${name}-${Number(number) + 1}`)
}

/** Whether records lie there, damaged ones included. Throws DiskError when nobody can say. */
export async function holdsRecords(folder: string, node: Id | undefined): Promise<boolean> {
  return (await firstDiskKeyIn(folder, node)) !== null
}

/** The id and the name of a key that lies there, in one text; null when there is none. Throws DiskError when nobody can say. */
export async function firstDiskKeyIn(folder: string, node: Id | undefined): Promise<string | null> {
  const { disk } = await openDisk(folder, KIND, node)
  try {
    for (const prefix of [RECORDS, DAMAGED]) for await (const [place] of disk.entries(prefix)) return place
    return null
  } finally {
    await disk.close()
  }
}

/** Throws DiskError where folders refuse the passphrase, or the lack of one, and none takes it. Seals none of them. */
export async function checkPassphrase(folders: readonly string[], options: DiskStoreOptions): Promise<void> {
  const { passphrase, onError } = options
  let refusal: DiskError | undefined
  for (const folder of folders) {
    let disk: Disk | undefined
    try {
      disk = (await openDisk(folder, KIND, undefined, onError)).disk
      if (passphrase !== undefined && (await isBlank(disk, [RECORDS, DAMAGED]))) continue
      return void (await unsealed(disk, passphrase, [RECORDS, DAMAGED], folder))
    } catch (cause) {
      // What else is wrong with a folder is told when its node starts.
      if (cause instanceof DiskError && cause.why === 'sealed') refusal ??= cause
    } finally {
      await disk?.close()
    }
  }
  if (refusal !== undefined) throw refusal
}

/** The live keys that lie there; null when nobody can say. What does not open is mended in a copy, and read there. */
export async function keysIn(folder: string, passphrase: string | undefined): Promise<string[] | null> {
  const inPlace = await liveKeys(folder, passphrase).catch(() => null)
  if (inPlace !== null) return inPlace
  const place = await mkdtemp(join(tmpdir(), 'torus-lab-'))
  try {
    const copy = join(place, 'copy')
    return (await mend(folder, copy, undefined)) ? await liveKeys(copy, passphrase) : null
  } catch {
    return null
  } finally {
    await rm(place, { recursive: true, force: true })
  }
}

async function liveKeys(folder: string, passphrase: string | undefined): Promise<string[]> {
  const { disk } = await openDisk(folder, KIND, undefined)
  try {
    if (await isBlank(disk, [RECORDS, DAMAGED])) return []
    const open = await unsealed(disk, passphrase, [RECORDS, DAMAGED], folder)
    const now = Date.now()
    const live: string[] = []
    for await (const [place, bytes] of open.entries(RECORDS)) {
      const record = decodeRecord(place, bytes) ?? undefined
      if (isVisible(record, now)) live.push(record.key)
    }
    return live
  } finally {
    await disk.close()
  }
}
