/** Timeline bookmarks, saved in localStorage for the current run of the lab. */
import type { Bookmark } from './window-state'

const STORAGE_KEY = 'torus-lab.bookmarks'
export const MAX_BOOKMARKS = 50

/** The bookmarks of the run that started at `startedAt`; empty if nothing valid is saved. */
export function readBookmarks(startedAt: number): Bookmark[] {
  try {
    const saved: unknown = JSON.parse(localStorage.getItem(STORAGE_KEY) ?? 'null')
    if (typeof saved !== 'object' || saved === null) return []
    const { run, bookmarks } = saved as { run?: unknown; bookmarks?: unknown }
    return run === startedAt && Array.isArray(bookmarks) ? bookmarks.filter(isBookmark).slice(-MAX_BOOKMARKS) : []
  } catch {
    return []
  }
}

/** Saves a run's bookmarks, replacing those of any other run. */
export function keepBookmarks(startedAt: number, bookmarks: readonly Bookmark[]): void {
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify({ run: startedAt, bookmarks: bookmarks.slice(-MAX_BOOKMARKS) }))
  } catch {
    // Without storage, the bookmarks last until the window closes.
  }
}

function isBookmark(value: unknown): value is Bookmark {
  const { atMs, name } = (value ?? {}) as Partial<Bookmark>
  return typeof atMs === 'number' && Number.isFinite(atMs) && atMs >= 0 && typeof name === 'string' && name.length <= 80
}
