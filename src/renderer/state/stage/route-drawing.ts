/** Which step of a request's route the ring shows. `actions/route-drawing.ts` advances it. */
import { useMemo } from 'react'
import type { Id } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import type { RequestProgress } from '../../../shared/model/schemas/request-path'
import { createStore, useStore } from '../../ui/store'
import { useLab, useShownLookup } from '../window/lab'
import { liveStep, type RouteStep } from './route-steps'

/** The nodes that have stored a put or a delete. */
export interface Stored {
  readonly lookup: LookupView
  /** The node that served the write, and those that it copied the write to. */
  readonly server: Id
  readonly peers: readonly Id[]
}

interface RouteDrawing {
  /** The step of an answered request; null once its route is whole. */
  readonly step: RouteStep | null
  /** The request whose messages are in flight in slow motion. It is kept between two messages. */
  readonly progress: RequestProgress | null
  readonly stored: Stored | null
}

export const routeDrawing = createStore<RouteDrawing>({ step: null, progress: null, stored: null })

/** Whether the ring is drawing the route of an answered request. */
export const useIsDrawingRoute = (): boolean => useStore(routeDrawing, ({ step }) => step !== null)

/** The step that the ring shows instead of a whole route, or null. */
export function useRouteStep(): RouteStep | null {
  const step = useStore(routeDrawing, (drawing) => drawing.step)
  const progress = useStore(routeDrawing, (drawing) => drawing.progress)
  const byId = useLab((lab) => (progress === null ? null : lab.byId))
  const settings = useLab((lab) => lab.settings)
  const live = useMemo(
    () => (progress === null || byId === null ? null : liveStep(progress, { byId, settings })),
    [progress, byId, settings]
  )
  return live ?? step
}

/** Where the displayed write is stored, once the drawing has got that far. */
export function useStored(): Stored | null {
  const shown = useShownLookup()
  return useStore(routeDrawing, ({ stored, step, progress }) =>
    stored?.lookup === shown && progress === null && (step === null || step.id === 'replicas') ? stored : null
  )
}
