import { useSyncExternalStore } from 'react'
import { pacer } from './user-activity'
import { presentMs } from './lab'

const subscribe = (listener: () => void): (() => void) => pacer.subscribe(listener)

/** Lab time at the window's last tick, in steps of `everyMs`. It stops when the lab's time does. */
export function useNow(everyMs = 1): number {
  return useSyncExternalStore(subscribe, () => Math.floor(pacer.atMs / everyMs) * everyMs)
}

/** The current lab time, even while the past is displayed, in steps of 0.1 s. Returns 0 unless `wants` is set. */
export function usePresent(wants = true): number {
  return useSyncExternalStore(subscribe, () => (wants ? Math.floor(presentMs() / 100) * 100 : 0))
}

/** Real time elapsed since `sinceMs`, in steps of 0.1 s. Returns 0 if `sinceMs` is null. */
export function useWaitedMs(sinceMs: number | null): number {
  return useSyncExternalStore(subscribe, () =>
    sinceMs === null ? 0 : Math.floor((performance.now() - sinceMs) / 100) * 100
  )
}
