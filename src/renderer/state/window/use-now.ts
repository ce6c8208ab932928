import { useMemo, useSyncExternalStore } from 'react'
import type { NodeClock } from '../../../shared/model/node-clock'
import { pacer } from './user-activity'
import { isPast, presentMs, useLab, useWindow } from './lab'
import { clockTime } from '../text/format'

const subscribe = (listener: () => void): (() => void) => pacer.subscribe(listener)

/** Lab time at the window's last tick, in steps of `everyMs`. It stops when the lab's time does. */
export function useNow(everyMs = 1): number {
  return useSyncExternalStore(subscribe, () => Math.floor(pacer.atMs / everyMs) * everyMs)
}

/** The nodes' clock on the displayed ring, for durations about it. */
export function useNodeClock(): NodeClock {
  const [clock, clockLag] = [useLab((lab) => lab.clock), useLab((lab) => lab.clockLag)]
  return useMemo(() => ({ clock, clockLag }), [clock, clockLag])
}

/**
 * The lab time since `sinceMs`, as a clock. A live ring at full speed shows whole seconds, because its tenths
 * are too quick to read and each one costs a frame.
 */
export function useClockText(sinceMs = 0): string {
  const hasTenths = useWindow((state) => isPast(state) || state.live.clock.paused || state.live.clock.rate < 1)
  const text = clockTime(useNow(hasTenths ? 100 : 1000) - sinceMs)
  return hasTenths ? text : text.slice(0, -2)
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
