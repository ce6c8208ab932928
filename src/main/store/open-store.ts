/** Opens the store in a real folder, on real time and with a random disk id. */
import { randomUUID } from 'node:crypto'
import type { Id } from '../../shared/ring/ids'
import type { Cancel } from '../chord/ports'
import { checkClock } from './clock-check'
import { type DiskOptions, openDisk } from './disk'
import { diskError } from './disk-error'
import { DAMAGED, DiskStore, DURABLE_STATE, KIND, loadStore, RECORDS, type StoreEnvironment } from './disk-store'
import { isBlank, unsealed } from './encrypted-disk'

export interface DiskStoreOptions extends DiskOptions {
  /** Called with a message when records are damaged or the disk refuses a write. */
  onError: (text: string) => void
  /** Encrypts the folder's contents. It is fixed when the folder is first used. */
  passphrase?: string | undefined
}

export interface OpenedStore {
  readonly store: DiskStore
  /** The node that the folder belongs to; null if that is not known yet. */
  readonly node: Id | null
  /** Whether no node has used the folder before. */
  readonly isNew: boolean
}

/** Opens the store in a node's folder. Throws DiskError. */
export async function openDiskStore(
  folder: string,
  node: Id | undefined,
  options: DiskStoreOptions
): Promise<OpenedStore> {
  const { disk, identity } = await openDisk(folder, KIND, node, options)
  try {
    const open = await unsealed(disk, options.passphrase, [RECORDS, DAMAGED, DURABLE_STATE], folder)
    const store = await loadStore(open, systemEnvironment(options.onError))
    checkClock(folder, store, Date.now())
    return { store, node: identity?.of ?? node ?? null, isNew: identity === null && store.size === 0 }
  } catch (cause) {
    await disk.close()
    throw diskError(folder, cause)
  }
}

/** The state that a service saved in a stopped node's folder; null if there is none. Throws DiskError. */
export async function savedStateIn(
  folder: string,
  name: string,
  passphrase: string | undefined
): Promise<string | null> {
  const { disk } = await openDisk(folder, KIND, undefined)
  try {
    const prefixes = [RECORDS, DAMAGED, DURABLE_STATE]
    // `unsealed` would encrypt a blank folder.
    if (await isBlank(disk, prefixes)) return null
    const store = new DiskStore(
      await unsealed(disk, passphrase, prefixes, folder),
      systemEnvironment(() => undefined)
    )
    await store.restoreDurableState()
    return store.durableState.read(name)
  } finally {
    await disk.close()
  }
}

/** The environment of a store outside the simulator. */
export function systemEnvironment(onError: StoreEnvironment['onError']): StoreEnvironment {
  return { onError, later: inRealTime, newDiskId: randomUUID }
}

/** A timer that does not keep the process alive. */
function inRealTime(delayMs: number, task: () => void): Cancel {
  if (delayMs === 0) {
    const immediate = setImmediate(task)
    return () => clearImmediate(immediate)
  }
  const timer = setTimeout(task, delayMs)
  timer.unref()
  return () => clearTimeout(timer)
}
