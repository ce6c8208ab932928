/** Keeps a browser's lesson results and preferences in the settings folder, which several labs may share. */
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  ITEM_KEYS,
  type ItemKey,
  PREFERENCES_KEY,
  PROGRESS_KEY,
  type SavedReply,
  withChange
} from '../../shared/api/saved-items'
import { messageOf } from '../../shared/util/errors'
import { type Fields, isFields } from '../../shared/util/fields'
import { makePrivateFolders } from '../util/make-folders'
import { quarantineJson } from '../util/quarantine-json'
import { readTextFileSync } from '../util/regular-file'
import { writeError, writeNamed } from '../util/write-whole'

/** Several times the size of the most results that are kept. */
export const MAX_ITEM_BYTES = 16 * 2 ** 20
const FILES: Record<ItemKey, string> = { [PROGRESS_KEY]: 'lessons.json', [PREFERENCES_KEY]: 'preferences.json' }
/** A lock is held for one write. An older one belongs to a lab that was killed. */
const STALE_LOCK_MS = 5000
const LOCK_RETRY_MS = 10

export class SavedItemFiles {
  readonly #folder: string | undefined

  /** Without a folder, every item has a problem. */
  constructor(folder: string | undefined) {
    this.#folder = folder
  }

  /** Saves a window's changes, and returns all items. Ignores anything else in `changes`. Never rejects. */
  async exchange(changes: Fields): Promise<SavedReply> {
    const reply: SavedReply = { items: {}, problems: {} }
    for (const key of ITEM_KEYS) {
      const change = changes[key]
      try {
        if (this.#folder === undefined) throw new Error('there is no home folder')
        const file = join(this.#folder, FILES[key])
        // The window gets what is there even if the write fails.
        reply.items[key] = read(file) ?? {}
        if (isFields(change)) reply.items[key] = await whileLocked(this.#folder, file, () => save(key, file, change))
      } catch (cause) {
        reply.problems[key] = messageOf(cause)
      }
    }
    return reply
  }
}

/** The file's object; empty if there is no file, and null if it holds something else. Throws if it cannot be read. */
function read(file: string): Fields | null {
  const text = existsSync(file) ? readTextFileSync(file, MAX_ITEM_BYTES) : '{}'
  try {
    const value: unknown = JSON.parse(text)
    return isFields(value) ? value : null
  } catch {
    return null
  }
}

function save(key: ItemKey, file: string, change: Fields): Fields {
  const before = read(file)
  if (before === null) quarantineJson(file)
  const after = withChange(key, before ?? {}, change)
  if (JSON.stringify(after) !== JSON.stringify(before))
    writeNamed(file, `${JSON.stringify(after)}\n`, { isPrivate: true })
  return after
}

/** Keeps other labs from changing the file between the read and the write of `work`. */
async function whileLocked<T>(folder: string, file: string, work: () => T): Promise<T> {
  const lock = `${file}.lock`
  for (;;) {
    try {
      makePrivateFolders(folder)
      writeFileSync(lock, '', { flag: 'wx' })
      break
    } catch (cause) {
      const { code, path = '' } = cause as NodeJS.ErrnoException
      if (code !== 'EEXIST' || !path.endsWith('.lock')) throw writeError(file, cause)
    }
    const lockedAtMs = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()
    if (Math.abs(Date.now() - lockedAtMs) > STALE_LOCK_MS) rmSync(lock, { force: true })
    else await sleep(LOCK_RETRY_MS)
  }
  try {
    return work()
  } finally {
    rmSync(lock, { force: true })
  }
}
