/** Keeps the notices off Skip, Replay and a dialog's last row of buttons, whose place depends on the caption's text and on the open panels. */

const BUTTONS = '.caption > .button, .button.replay, .walkthrough-stage .button.close, .dialog-foot .button'
const GAP_PX = 8
/** No observer reports that an element has moved, so the positions are polled while there is a notice. */
const POLL_MS = 100

/** Raises `notices` whenever they would cover one of the buttons, until the returned function is called. */
export function keepButtonsUncovered(notices: HTMLDivElement): () => void {
  let timer: ReturnType<typeof setInterval> | undefined
  const observer = new ResizeObserver(() => {
    clearInterval(timer)
    if (notices.offsetHeight === 0) return void notices.style.removeProperty('margin-bottom')
    uncover(notices)
    timer = setInterval(() => uncover(notices), POLL_MS)
  })
  observer.observe(notices)
  return () => {
    observer.disconnect()
    clearInterval(timer)
  }
}

/** The notices move only when they are in the way, because the user may be aiming at their own buttons. */
function uncover(notices: HTMLElement): void {
  const buttons = [...document.querySelectorAll(BUTTONS)]
  if (!buttons.some((button) => covers(notices, button))) return
  notices.style.removeProperty('margin-bottom')
  const { top, bottom } = notices.getBoundingClientRect()
  for (const button of buttons.sort((a, b) => topOf(b) - topOf(a)))
    if (covers(notices, button)) notices.style.marginBottom = `${Math.min(top, bottom - topOf(button) + GAP_PX)}px`
}

const topOf = (button: Element): number => (button.closest('.caption') ?? button).getBoundingClientRect().top

function covers(notices: Element, button: Element): boolean {
  const [a, b] = [notices.getBoundingClientRect(), button.getBoundingClientRect()]
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom
}
