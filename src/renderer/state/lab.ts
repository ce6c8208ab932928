/** The window's one store, and the hooks through which components read it. */
import type { LookupView } from '../../shared/model'
import type { LabView } from './lab-view'
import type { Preferences } from './preferences'
import { readPreferences } from './preferences'
import { createStore, useStore, type IsEqual } from './store'
import { initialWindow, type Selection, type WindowState } from './window-state'

export { shallowEqual } from './store'

export const windowStore = createStore<WindowState>(initialWindow(readPreferences()))

/** The ring that the window shows: a moment of the record while one looks back, the file while one is open, else the living one. */
export const shownLab = (state: WindowState): LabView => pastLab(state) ?? state.live

/** The ring of the file or of the moment that is shown; null while the window shows the present. */
export const pastLab = (state: WindowState): LabView | null => state.rewound?.lab ?? state.snapshot?.lab ?? null

/** Whether the window shows something else than the present. */
export const isPast = (state: WindowState): boolean => pastLab(state) !== null

/** The record in which one goes back, as requests name it: that of the file that is open, else the living one. */
export const recordShown = (state: WindowState = windowStore.get()): { of?: string } =>
  state.snapshot === null || state.snapshot.record === null ? {} : { of: state.snapshot.record.of }

/** Whether what is open shows one moment and no more. */
export const isOneMoment = ({ snapshot }: WindowState): boolean => snapshot !== null && snapshot.record === null

/** The lab whose whole session the timeline shows: the file's, or the living one also while one looks back. */
export const sessionLab = (state: WindowState): LabView => state.snapshot?.lab ?? state.live

/** What `select` takes of the ring that is shown. */
export function useLab<T>(select: (lab: LabView) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, (state) => select(shownLab(state)), isEqual)
}

/** What `select` takes of the lab whose session the timeline shows. */
export function useSession<T>(select: (lab: LabView) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, (state) => select(sessionLab(state)), isEqual)
}

/** What `select` takes of the whole window. */
export function useWindow<T>(select: (state: WindowState) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, select, isEqual)
}

/** What is selected, or null. */
export const useSelection = (): Selection | null => useWindow((state) => state.selection)

/** The lookup whose path lies on the ring, or null. */
export const useShownLookup = (): LookupView | null => useWindow((state) => state.shownLookup)

export function usePreference<K extends keyof Preferences>(name: K): Preferences[K] {
  return useWindow((state) => state.preferences[name])
}

/** Why nothing can be changed now ("Read-only: a snapshot is open."), or null when everything can. */
export const readOnlyReason = (state: WindowState): string | null => {
  if (state.snapshot !== null) return 'Read-only: a snapshot is open.'
  if (state.rewound !== null) return 'Read-only in the past.'
  if (state.connection.state === 'closed' || state.connection.state === 'silent') return 'The lab does not answer.'
  if (!state.live.loaded) return 'Connecting to the lab.'
  return null
}

/** The reason of `readOnlyReason`, for components. */
export const useReadOnlyReason = (): string | null => useWindow(readOnlyReason)

/** Milliseconds of lab time at the moment that is shown; the live clock runs on between batches, a file stands still. */
export function labNowMs(state: WindowState = windowStore.get()): number {
  return state.rewound?.atMs ?? presentMs(state)
}

/** Milliseconds of lab time at the end of what can be shown: now, or where the file that is open ends. */
export function presentMs(state: WindowState = windowStore.get()): number {
  const { live, snapshot } = state
  // A document is written a moment after the last batch of its record.
  if (snapshot !== null) return Math.min(snapshot.lab.atMs, snapshot.record?.toMs ?? Infinity)
  if (!live.loaded || state.connection.state !== 'open') return live.atMs
  return live.atMs + Math.max(0, performance.now() - live.receivedAtMs)
}
