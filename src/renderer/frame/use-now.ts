import { useSyncExternalStore } from 'react'
import { pacer } from '../state/user-activity'
import { presentMs } from '../state/lab'

const subscribe = (listener: () => void): (() => void) => pacer.subscribe(listener)

/** Lab time as of the window's last tick, in steps of `everyMs`; standing still while the lab does. */
export function useNow(everyMs = 1): number {
  return useSyncExternalStore(subscribe, () => Math.floor(pacer.atMs / everyMs) * everyMs)
}

/** Lab time of the present, whatever moment is shown, to the tenth of a second; 0 while nobody `wants` it. */
export function usePresent(wants = true): number {
  return useSyncExternalStore(subscribe, () => (wants ? Math.floor(presentMs() / 100) * 100 : 0))
}

/** How long somebody waits by their own clock, to the tenth of a second; 0 while nobody does. */
export function useWaitedMs(sinceMs: number | null): number {
  return useSyncExternalStore(subscribe, () =>
    sinceMs === null ? 0 : Math.floor((performance.now() - sinceMs) / 100) * 100
  )
}
