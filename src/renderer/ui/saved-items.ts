/** The storage of lesson results and preferences. It is localStorage, unless the page moves them elsewhere as it starts. */
import { onStoredByOtherTab, pageStorage, storageExpiry } from './storage'

export interface ItemStorage extends Pick<Storage, 'getItem' | 'setItem'> {
  /** Resolves when `getItem` has the changes of other tabs. */
  refresh?(): Promise<void>
}

let storage: ItemStorage = pageStorage
const moveListeners: (() => void)[] = []

export const savedItems: Pick<Storage, 'getItem' | 'setItem'> = {
  getItem: (key) => storage.getItem(key),
  setItem: (key, text) => storage.setItem(key, text)
}

/** Keeps the items in `next` from now on. Call it before the window is shown. */
export function moveItemsTo(next: ItemStorage): void {
  storage = next
  for (const listener of moveListeners) listener()
}

/** Calls `listener` when the items have moved, and must be read again. */
export const onItemsMoved = (listener: () => void): void => void moveListeners.push(listener)

/** Calls `listener` whenever another tab has changed the item. */
export function onSavedByOtherTab(key: string, listener: () => void): void {
  onStoredByOtherTab(key, () => void Promise.resolve(storage.refresh?.()).then(listener))
}

/** When the browser deletes the items by itself, as in `storageExpiry`. It cannot if they have moved. */
export const savedItemsExpiry = (): string | null => (storage === pageStorage ? storageExpiry() : null)
