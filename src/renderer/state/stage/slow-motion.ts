/** Slow motion as the window sees it: whether it can run, its narration, and the message that the user has opened. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { Narration } from '../../../shared/model/schemas/narration'
import { slowMotionObstacle } from '../../../shared/model/slow-motion'
import { createStore } from '../../ui/store'
import { shownLab, useLab, useWindow } from '../window/lab'
import type { WindowState } from '../window/window-state'
import type { LabView } from '../model/lab-view'

const NO_FLIGHTS: readonly FlightView[] = []

export const flightsOf = ({ flights }: LabView): readonly FlightView[] => flights ?? NO_FLIGHTS

/** Whether the displayed ring runs in slow motion. */
export const useIsSlow = (): boolean => useLab((lab) => lab.clock.slow !== undefined)

/** The narration of the displayed ring. A service's view has its own picture in the middle of the ring. */
export const shownNarration = (state: WindowState): Narration | null =>
  state.pinned?.kind === 'service' ? null : (shownLab(state).clock.slow?.narration ?? null)

export const useNarration = (): Narration | null => useWindow(shownNarration)

export const useHasNarration = (): boolean => useWindow((state) => shownNarration(state) !== null)

/** The number of columns in the close-up; 0 without one. */
export const useCloseUpColumns = (): number => useWindow((state) => shownNarration(state)?.nodes.length ?? 0)

/** Why the window must leave this ring in real time, as an error message; null if it may slow the ring. */
export function slowMotionBlocker({ nodes, scenario, workload, tasks }: LabView): string | null {
  if (scenario?.state === 'running') return 'a scenario is running'
  if (workload?.state === 'running') return 'a load is running'
  if (tasks.some(({ state }) => state === 'running')) return 'a task is running'
  return slowMotionObstacle(nodes)
}

export interface OpenFlight {
  /** A copy, so that the message stays readable after it has arrived. */
  readonly message: FlightView
  /** Whether opening it paused the ring, so that closing it resumes the ring. */
  readonly hasPaused: boolean
}

export const openFlightStore = createStore<OpenFlight | null>(null)
