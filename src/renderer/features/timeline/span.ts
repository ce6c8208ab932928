/** The time span that the lanes show. The session strip sets it and the lanes read it. */
import { createStore, useStore } from '../../ui/store'

export const USUAL_SPAN_MS = 60_000
const span = createStore({ ms: USUAL_SPAN_MS })

export const useSpan = (): number => useStore(span, ({ ms }) => ms)
export const setSpan = (ms: number): void => span.update(() => ({ ms }))
