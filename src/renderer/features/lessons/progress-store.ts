/** The results of this window's learners, and the name of the current one. */
import { useMemo } from 'react'
import { PROGRESS_KEY } from '../../../shared/api/saved-items'
import { claimUnnamed, mergeProgress, type Progress, storedName } from '../../../shared/formats/progress'
import { onItemsMoved, onSavedByOtherTab, savedItems } from '../../ui/saved-items'
import { createStore, useStore } from '../../ui/store'
import { readProgress, saveProgress } from './progress'

interface Results {
  progress: Progress
  /**
   * Whether a name is being typed into the empty field. The results without a name are shown under it, but are saved
   * under it only once it is complete.
   */
  isNaming: boolean
}

const store = createStore<Results>({ progress: readProgress(savedItems), isNaming: false })

const shown = ({ progress, isNaming }: Results): Progress => (isNaming ? claimUnnamed(progress) : progress)

/** The results as the window shows them. */
export const currentProgress = (): Progress => shown(store.get())

/** Like `currentProgress`, and renders again when they change. */
export function useProgress(): Progress {
  const results = useStore(store, (state) => state)
  return useMemo(() => shown(results), [results])
}

/** Changes the results and saves them. */
export function updateProgress(change: (progress: Progress) => Progress): void {
  store.update((state) => ({ ...state, progress: saveProgress(change(state.progress), savedItems) }))
}

onItemsMoved(() => store.update((state) => ({ ...state, progress: readProgress(savedItems) })))
onSavedByOtherTab(PROGRESS_KEY, () =>
  store.update((state) => ({ ...state, progress: mergeProgress(state.progress, readProgress(savedItems)) }))
)

/** Switches to the learner of this name. */
export const setLearner = (learner: string): void => updateProgress((progress) => ({ ...progress, learner }))

/** Begins an edit of the name. Only a first name takes results over; replacing one switches to another learner. */
export const beginNaming = (): void =>
  store.update((state) => ({ ...state, isNaming: storedName(state.progress.learner) === '' }))

/** Ends an edit of the name. */
export function endNaming(): void {
  if (!store.get().isNaming) return
  updateProgress(claimUnnamed)
  store.update((state) => ({ ...state, isNaming: false }))
}
