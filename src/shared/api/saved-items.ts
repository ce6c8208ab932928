/**
 * What a window in a browser keeps in its lab's settings folder. The browser's own storage belongs to a port, and the
 * port changes with each start. The window sends its changes, and the lab merges them with those of other windows.
 */
import { mergeProgress, progressOf } from '../formats/progress'
import { changedFields, type Fields, withChanges } from '../util/fields'

export const PROGRESS_KEY = 'torus-lab.lessons'
export const PREFERENCES_KEY = 'torus-lab.preferences'
export const ITEM_KEYS = [PROGRESS_KEY, PREFERENCES_KEY] as const
export type ItemKey = (typeof ITEM_KEYS)[number]

/** Items, or changes to them. A whole item is a valid change. */
export type Items = Partial<Record<ItemKey, Fields>>

/** A POST to this path carries changes as `Items`, which may be none, and gets a `SavedReply`. */
export const SAVED_ITEMS_PATH = '/saved'

export interface SavedReply {
  /** What the folder holds now. */
  items: Items
  /** Why an item could not be read or saved. */
  problems: Partial<Record<ItemKey, string>>
}

/** The change that leads from `before` to `after`. Results are merged row by row, so they are sent whole. */
export const changeOf = (key: ItemKey, before: Fields, after: Fields): Fields =>
  key === PROGRESS_KEY ? after : changedFields(before, after)

/** An item, or an earlier change, with a change applied. Applying a change twice does no harm. */
export function withChange(key: ItemKey, item: Fields = {}, change?: Fields): Fields {
  if (change === undefined) return item
  return key === PROGRESS_KEY ? { ...mergeProgress(progressOf(change), progressOf(item)) } : withChanges(item, change)
}
