/** The browser's storage. A page in a frame may have none, and other tabs write to it too. */
import { changedFields, type Fields, isFields, withChanges } from '../../shared/util/fields'
import { createStore } from './store'

type Area = 'localStorage' | 'sessionStorage'

/** Whether a write to localStorage has failed, because it is forbidden or full. */
export const hasFailedToSave = createStore(false)

/**
 * When this browser deletes the page's storage by itself, as the end of a sentence; null if it does not. WebKit, which
 * Safari and every browser on iOS use, does so to prevent tracking (https://webkit.org/tracking-prevention/).
 */
export function storageExpiry(): string | null {
  if (navigator.vendor !== 'Apple Computer, Inc.') return null
  const isEmbedded = [...(location.ancestorOrigins ?? [])].some((origin) => origin !== location.origin)
  return isEmbedded ? 'when it quits' : 'after seven days without a visit'
}

/** The stored text: null if there is none, undefined if the browser forbids storage. */
export function readStored(key: string, area: Area = 'localStorage'): string | null | undefined {
  try {
    return globalThis[area].getItem(key)
  } catch {
    return undefined
  }
}

/** Stores text, or removes the key if it is null. Never throws. */
export function writeStored(key: string, text: string | null, area: Area = 'localStorage'): void {
  try {
    if (text === null) globalThis[area].removeItem(key)
    else globalThis[area].setItem(key, text)
  } catch {
    if (area === 'localStorage') hasFailedToSave.update(() => true)
  }
}

/** localStorage, through the two functions above. */
export const pageStorage: Pick<Storage, 'getItem' | 'setItem'> = {
  getItem: (key) => readStored(key) ?? null,
  setItem: (key, text) => writeStored(key, text)
}

/** Calls `listener` whenever another tab changes the key. */
export function onStoredByOtherTab(key: string, listener: () => void): void {
  globalThis.addEventListener?.('storage', (event) => event.key === key && listener())
}

/** The JSON object in `text`; empty if it holds none. */
export function fieldsIn(text: string | null | undefined): Fields {
  try {
    const value: unknown = JSON.parse(text ?? '{}')
    return isFields(value) ? value : {}
  } catch {
    return {}
  }
}

/** Applies the differences between `before` and `after` to `stored`, so that other tabs' changes remain. */
export const mergeChanges = (stored: object, before: object, after: object): Fields =>
  withChanges(withChanges(after, stored), changedFields(before, after))
