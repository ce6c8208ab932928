/** Presentation mode, which magnifies the stage for an audience. It is not saved: a talk ends with its window. */
import { createStore, useStore } from '../../ui/store'

const presenting = createStore(false)

export const togglePresenting = (): void => presenting.update((isOn) => !isOn)

export const usePresenting = (): boolean => useStore(presenting, (isOn) => isOn)
