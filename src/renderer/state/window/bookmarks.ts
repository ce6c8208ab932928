/** Timeline bookmarks, saved in localStorage for the current run of the lab. */
import { fieldsIn, readStored, writeStored } from '../../ui/storage'
import type { Bookmark } from './window-state'

const STORAGE_KEY = 'torus-lab.bookmarks'
export const MAX_BOOKMARKS = 50

/** The bookmarks of the run that started at `startedAt`; empty if nothing valid is saved. */
export function readBookmarks(startedAt: number): Bookmark[] {
  const { run, bookmarks } = fieldsIn(readStored(STORAGE_KEY))
  return run === startedAt && Array.isArray(bookmarks) ? bookmarks.filter(isBookmark).slice(-MAX_BOOKMARKS) : []
}

/** Saves a run's bookmarks beside those that other tabs saved for it, replacing those of any other run. */
export function keepBookmarks(startedAt: number, bookmarks: readonly Bookmark[]): void {
  const others = readBookmarks(startedAt).filter(({ atMs }) => !bookmarks.some((own) => own.atMs === atMs))
  const all = [...others, ...bookmarks].sort((a, b) => a.atMs - b.atMs)
  writeStored(STORAGE_KEY, JSON.stringify({ run: startedAt, bookmarks: all.slice(-MAX_BOOKMARKS) }))
}

function isBookmark(value: unknown): value is Bookmark {
  const { atMs, name } = (value ?? {}) as Partial<Bookmark>
  return typeof atMs === 'number' && Number.isFinite(atMs) && atMs >= 0 && typeof name === 'string' && name.length <= 80
}
