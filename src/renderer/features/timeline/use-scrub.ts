import { type DOMAttributes, type PointerEvent, useRef } from 'react'

/** A press is a click until the pointer has moved further than this, px. */
const MOUSE_CLICK_PX = 5
const TOUCH_CLICK_PX = 8

/** One step of a click or a drag. Positions are in px from the left edge of the element. */
export interface Scrub {
  /** A click has only a `press`. A drag goes on with `drag`, and ends with `drop`. */
  phase: 'press' | 'drag' | 'drop'
  x: number
  pressX: number
}

interface Gesture {
  onScrub: (scrub: Scrub) => void
  left: number
  pressX: number
  isDrag: boolean
}

/**
 * Pointer handlers for an element that maps positions to times. A press can move or rescale the element, so the whole
 * gesture uses the `onScrub` and the position that the element had when the button went down.
 */
export function useScrub(onScrub: (scrub: Scrub) => void): DOMAttributes<HTMLElement> {
  const current = useRef<Gesture | null>(null)
  const onPointerDown = (event: PointerEvent<HTMLElement>): void => {
    if (event.button !== 0) return
    event.currentTarget.setPointerCapture(event.pointerId)
    const { left } = event.currentTarget.getBoundingClientRect()
    const pressX = event.clientX - left
    current.current = { onScrub, left, pressX, isDrag: false }
    onScrub({ phase: 'press', x: pressX, pressX })
  }
  const follow = (phase: 'drag' | 'drop') => (event: PointerEvent<HTMLElement>) => {
    const gesture = current.current
    if (gesture === null || !event.currentTarget.hasPointerCapture(event.pointerId)) return
    const { left, pressX } = gesture
    const x = event.clientX - left
    gesture.isDrag ||= Math.abs(x - pressX) > (event.pointerType === 'mouse' ? MOUSE_CLICK_PX : TOUCH_CLICK_PX)
    if (gesture.isDrag) gesture.onScrub({ phase, x, pressX })
  }
  return { onPointerDown, onPointerMove: follow('drag'), onPointerUp: follow('drop') }
}
