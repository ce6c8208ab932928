/** The window's store, and the hooks that components use to read it. */
import type { LookupView } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import type { LabView } from '../model/lab-view'
import type { Recorded } from '../../../shared/model/events'
import { eventOnNodeClock } from '../../../shared/model/node-clock'
import { type EventWords, eventWords } from '../../../shared/wording/events'
import { isPaddingIn } from '../model/padding'
import type { Preferences } from './preferences'
import { onSpeedOfOtherTab, readPreferences } from './preferences'
import { onItemsMoved } from '../../ui/saved-items'
import { createStore, useStore, type IsEqual } from '../../ui/store'
import { IS_VIEWER, VIEWER_REASON } from './viewer'
import { initialWindow, type Selection, type WindowState } from './window-state'

export { shallowEqual } from '../../ui/store'

export const windowStore = createStore<WindowState>(initialWindow(readPreferences()))
onItemsMoved(() => windowStore.update((state) => ({ ...state, preferences: readPreferences() })))
onSpeedOfOtherTab((speed) =>
  windowStore.update((state) => ({ ...state, preferences: { ...state.preferences, ...speed } }))
)

/** The displayed ring: a past moment during a rewind, else the open file, else the live ring. */
export const shownLab = (state: WindowState): LabView => pastLab(state) ?? state.live

/** Whether an entry of a successor list is padding on the displayed ring. */
export const isPadding = (id: Id): boolean => isPaddingIn(shownLab(windowStore.get()), id)

/** An event of the displayed ring in words. */
export const shownWords = (event: Recorded): EventWords =>
  eventWords(eventOnNodeClock(shownLab(windowStore.get()), event), isPadding)

/** The ring of the displayed file or past moment; null while the window shows the present. */
export const pastLab = (state: WindowState): LabView | null => state.rewound?.lab ?? state.snapshot?.lab ?? null

/** Whether the window shows anything other than the present. */
export const isPast = (state: WindowState): boolean => pastLab(state) !== null

/** Changes whenever the display jumps to another run or moment, but not while time passes or a recording plays. */
export const shownScene = (state: WindowState): string =>
  `${state.snapshot?.fileName ?? ''} ${shownLab(state).startedAt} ${state.rewound?.jump ?? ''}`

/** Names what the window shows in place of the live ring; null while it shows that ring. */
export const shownInstead = ({ snapshot, rewound }: WindowState): string | null =>
  snapshot !== null ? 'the open file' : rewound !== null ? 'the moment shown' : null

/** The request fields that name the recording to rewind in: the open file's, else the live one. */
export const recordShown = (state: WindowState = windowStore.get()): { of?: string } =>
  state.snapshot === null || state.snapshot.record === null ? {} : { of: state.snapshot.record.of }

/** Whether the open file holds only a single moment. */
export const isOneMoment = ({ snapshot }: WindowState): boolean => snapshot !== null && snapshot.record === null

/** Whether the displayed nodes have call rates. A snapshot does not record them, but a recording does. */
export const hasCallRates = (state: WindowState): boolean => shownLab(state).load.isUnknown !== true

/** The lab whose session the timeline shows: the open file's, else the live one, even during a rewind. */
export const sessionLab = (state: WindowState): LabView => state.snapshot?.lab ?? state.live

/** Selects from the displayed ring. */
export function useLab<T>(select: (lab: LabView) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, (state) => select(shownLab(state)), isEqual)
}

/** Selects from the lab whose session the timeline shows. */
export function useSession<T>(select: (lab: LabView) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, (state) => select(sessionLab(state)), isEqual)
}

/** Selects from the whole window state. */
export function useWindow<T>(select: (state: WindowState) => T, isEqual?: IsEqual<T>): T {
  return useStore(windowStore, select, isEqual)
}

/** What is selected, or null. */
export const useSelection = (): Selection | null => useWindow((state) => state.selection)

/** The lookup whose path is drawn on the ring, or null. */
export const useShownLookup = (): LookupView | null => useWindow((state) => state.shownLookup)

export function usePreference<K extends keyof Preferences>(name: K): Preferences[K] {
  return useWindow((state) => state.preferences[name])
}

/** Why the window is read-only ("Read-only: a snapshot is open."), or null if it is not. */
export const readOnlyReason = (state: WindowState): string | null => {
  if (IS_VIEWER) return VIEWER_REASON
  if (state.snapshot !== null) return 'Read-only: a snapshot is open.'
  if (state.rewound !== null) return 'Read-only in the past.'
  if (state.connection.state === 'closed' || state.connection.state === 'silent') return 'The lab is not responding.'
  if (!state.live.loaded) return 'Connecting to the lab.'
  return null
}

/** `readOnlyReason` as a hook. */
export const useReadOnlyReason = (): string | null => useWindow(readOnlyReason)

/** The displayed lab time, ms. The live clock is extrapolated between batches; a file's clock is fixed. */
export function labNowMs(state: WindowState = windowStore.get()): number {
  return state.rewound?.atMs ?? presentMs(state)
}

/** The latest lab time that can be shown, ms: now, or the end of the open file. */
export function presentMs(state: WindowState = windowStore.get()): number {
  const { live, snapshot } = state
  // A snapshot is written shortly after the last batch of its recording.
  if (snapshot !== null) return Math.min(snapshot.lab.atMs, snapshot.record?.toMs ?? Infinity)
  if (!live.loaded || state.connection.state !== 'open') return live.atMs
  return live.atMs + Math.max(0, performance.now() - live.receivedAtMs)
}
