/** Finds clipped controls: those that extend under a neighbouring panel or out of the window. */
import type { Page } from '@playwright/test'

/** Names each control whose left or right end is hidden. Ignores controls that are scrolled out of view. */
export function cutControls(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    /** Whether `y` is inside every ancestor that scrolls or clips the element. */
    const isInSight = (element: Element, y: number): boolean => {
      for (let at = element.parentElement; at !== null; at = at.parentElement) {
        const { top, bottom } = at.getBoundingClientRect()
        if (getComputedStyle(at).overflowY !== 'visible' && (y < top || y > bottom)) return false
      }
      return true
    }
    const cut: string[] = []
    for (const control of document.querySelectorAll('button, input, select, [role="tab"], [role="radio"]')) {
      const { left, right, top, bottom } = control.getBoundingClientRect()
      const y = (top + bottom) / 2
      // Controls meant only for screen readers are one pixel wide.
      if (right - left < 8 || !isInSight(control, y)) continue
      for (const x of [left + 3, right - 3]) {
        const seen = document.elementFromPoint(x, y)
        if (seen !== null && (control.contains(seen) || seen.contains(control))) continue
        cut.push(`${control.getAttribute('aria-label') ?? control.textContent} is hidden at ${Math.round(x)}`)
      }
    }
    return cut
  })
}

/** The placeholders that are wider than their visible field. */
export function cutPlaceholders(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const ruler = document.createElement('canvas').getContext('2d')!
    const isCut = (input: HTMLInputElement): boolean => {
      const { paddingLeft, paddingRight } = getComputedStyle(input)
      const { fontSize, fontFamily, fontWeight } = getComputedStyle(input, '::placeholder')
      ruler.font = `${fontWeight} ${fontSize} ${fontFamily}`
      const space = input.clientWidth - Number.parseFloat(paddingLeft) - Number.parseFloat(paddingRight)
      return input.checkVisibility() && ruler.measureText(input.placeholder).width > space + 1
    }
    return [...document.querySelectorAll<HTMLInputElement>('input[placeholder]')]
      .filter(isCut)
      .map((one) => one.placeholder)
  })
}
