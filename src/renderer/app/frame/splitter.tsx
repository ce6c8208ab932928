import { useRef, type KeyboardEvent } from 'react'
import { prefer } from '../../actions/window'

const LEAST = 172
const MOST = 520
const STEP = 8

const height = (): number => Math.round(document.querySelector('.drawer')?.getBoundingClientRect().height ?? 0)
const resize = (to: number): void => prefer({ drawerHeight: Math.round(Math.min(MOST, Math.max(LEAST, to))) })

/** The drawer's top edge. Dragging or the arrow keys resize the drawer; a double click restores the default height. */
export function Splitter() {
  const start = useRef<{ at: number; height: number } | null>(null)
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowUp: STEP, ArrowDown: -STEP }[event.key]
    if (step === undefined) return
    event.preventDefault()
    resize(height() + step)
  }
  return (
    <div
      className="splitter"
      role="separator"
      tabIndex={0}
      aria-label="Height of the drawer"
      aria-orientation="horizontal"
      aria-valuenow={height()}
      aria-valuemin={LEAST}
      aria-valuemax={MOST}
      onKeyDown={onKeyDown}
      onDoubleClick={() => prefer({ drawerHeight: null })}
      onPointerDown={(event) => {
        start.current = { at: event.clientY, height: height() }
        event.currentTarget.setPointerCapture(event.pointerId)
      }}
      onPointerMove={(event) => {
        if (start.current !== null) resize(start.current.height + start.current.at - event.clientY)
      }}
      onPointerUp={() => (start.current = null)}
      onPointerCancel={() => (start.current = null)}
    />
  )
}
