/** Zoom and pan with d3-zoom, which only attaches listeners to one element. */
import { select } from 'd3-selection'
import 'd3-transition'
import { zoom, type ZoomBehavior, zoomIdentity, zoomTransform } from 'd3-zoom'
import { type RefObject, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { NO_ZOOM, type ZoomState } from '../../picture/geometry/frame'
import type { Point } from '../../picture/geometry/polar'
import { isLassoArmed } from '../../actions/lasso'
import { MOVE_MS } from '../../picture/ease'
import { CLICK_DISTANCE_PX } from '../../ui/clicks'
import type { Size } from '../../state/window/use-media'

export const ZOOM_RANGE: [number, number] = [0.5, 24]

export interface ZoomControl {
  state: ZoomState
  zoomBy(factor: number): void
  fit(): void
  /** Centres the stage on a point. */
  centreOn(point: Point): void
}

function startsGesture(event: MouseEvent | TouchEvent, svg: SVGSVGElement): boolean {
  if (event.type === 'wheel') return true
  if (isLassoArmed()) return false
  // One finger pans only a zoomed ring. Otherwise a slightly unsteady tap would move the ring instead of selecting.
  if ('touches' in event) return event.touches.length > 1 || zoomTransform(svg).k !== 1
  return event.button === 0 && !event.ctrlKey && !event.shiftKey
}

/**
 * Hides the mouse's first pixels of movement from d3-zoom, which would start a pan and drop the click. Its own
 * `clickDistance` keeps the click, but still pans, so that every click would move the ring a little.
 */
function ignoreDrift(svg: SVGSVGElement, signal: AbortSignal): void {
  let pressed: MouseEvent | null = null
  const onMove = (event: MouseEvent): void => {
    if (pressed === null) return
    const distance = Math.hypot(event.clientX - pressed.clientX, event.clientY - pressed.clientY)
    if (distance <= CLICK_DISTANCE_PX) event.stopImmediatePropagation()
    else pressed = null
  }
  const options = { capture: true, signal }
  svg.addEventListener('mousedown', (event) => (pressed = event), options)
  // d3-zoom adds its listeners to the window at each press, so these run first.
  addEventListener('mousemove', onMove, options)
  addEventListener('mouseup', () => (pressed = null), options)
}

/** The zoom of the SVG in `target`. With `still` (reduced motion) there are no transitions. */
export function useZoom(target: RefObject<SVGSVGElement | null>, size: Size, still: boolean): ZoomControl {
  const [state, setState] = useState<ZoomState>(NO_ZOOM)
  const behavior = useRef<ZoomBehavior<SVGSVGElement, unknown> | null>(null)
  const { width, height } = size

  useEffect(() => {
    const svg = target.current
    if (svg === null) return
    const zooming = zoom<SVGSVGElement, unknown>()
      .scaleExtent(ZOOM_RANGE)
      .filter((event: MouseEvent | TouchEvent) => startsGesture(event, svg))
      .on('zoom', (event: { transform: ZoomState }) => {
        const { k, x, y } = event.transform
        setState({ k, x, y })
      })
    behavior.current = zooming
    const selection = select(svg).call(zooming).on('dblclick.zoom', null)
    const listening = new AbortController()
    ignoreDrift(svg, listening.signal)
    return () => {
      listening.abort()
      selection.on('.zoom', null)
      behavior.current = null
    }
  }, [target])

  useEffect(() => {
    behavior.current
      ?.extent([
        [0, 0],
        [width, height]
      ])
      .translateExtent([
        [-width / 2, -height / 2],
        [width * 1.5, height * 1.5]
      ])
  }, [width, height])

  const run = useCallback(
    (act: (zooming: ZoomBehavior<SVGSVGElement, unknown>, svg: SVGSVGElement) => void) => {
      if (behavior.current !== null && target.current !== null) act(behavior.current, target.current)
    },
    [target]
  )
  return useMemo(() => {
    const easing = still ? 0 : MOVE_MS
    return {
      state,
      zoomBy: (factor) =>
        run((zooming, svg) =>
          easing === 0
            ? select(svg).call(zooming.scaleBy, factor)
            : select(svg).transition().duration(easing).call(zooming.scaleBy, factor)
        ),
      fit: () =>
        run((zooming, svg) =>
          easing === 0
            ? select(svg).call(zooming.transform, zoomIdentity)
            : select(svg).transition().duration(easing).call(zooming.transform, zoomIdentity)
        ),
      centreOn: ({ x, y }) =>
        run((zooming, svg) => {
          const at: [number, number] = [(x - state.x) / state.k, (y - state.y) / state.k]
          select(svg).transition().duration(easing).call(zooming.translateTo, at[0], at[1])
        })
    }
  }, [state, still, run])
}
