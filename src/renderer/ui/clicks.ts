/** What counts as a click, and as a double click, in an unsteady hand. */

/** How far the pointer may move between down and up before a click becomes a drag, px. */
export const CLICK_DISTANCE_PX = 6

const RING = '.ring-svg'
const TARGET = `button, [role^=menuitem], .backdrop, ${RING}`

/**
 * Drops the second click of a double click if it lands on another control than the first, until the returned function
 * is called. The first click may replace Crash with Restart, or close a popover above the ring.
 */
export function dropRetargetedClicks(): () => void {
  const listening = new AbortController()
  const options = { capture: true, signal: listening.signal }
  let last: { control: Element | null; label: string | null } = { control: null, label: null }
  let isRetargeted = false
  const classify = ({ target, detail }: MouseEvent): void => {
    const control = target instanceof Element ? target.closest(TARGET) : null
    const label = control?.getAttribute('aria-label') ?? control?.textContent ?? null
    // A click on the ring may open a panel under the pointer, whose rows and links take clicks too.
    const mayAct = control !== null || last.control?.matches(RING) === true
    // A control that was rendered again with the same label, such as Next, still takes quick clicks.
    isRetargeted = detail > 1 && mayAct && control !== last.control && label !== last.label
    last = { control, label }
  }
  const drop = (event: MouseEvent): void => {
    if (!isRetargeted || event.detail < 2) return
    event.preventDefault()
    event.stopImmediatePropagation()
  }
  addEventListener('mousedown', classify, options)
  for (const type of ['mousedown', 'click', 'dblclick'] as const) addEventListener(type, drop, options)
  return () => listening.abort()
}
