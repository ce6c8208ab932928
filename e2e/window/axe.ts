/** Accessibility checks of the window with axe. */
import AxeBuilder from '@axe-core/playwright'
import type { Page } from '@playwright/test'
import type { LabWindow } from './lab-window'
import { expect, test } from './test'

/** Axe's violations, with the offending elements. Waits for colour transitions to finish first. */
export async function violationsOf(page: Page): Promise<string[]> {
  await page.evaluate(async () => {
    const frame = () => new Promise((resolve) => requestAnimationFrame(resolve))
    // A change starts its transition on the next frame.
    await frame()
    await frame()
    const transitions = document.getAnimations().filter((one) => one instanceof CSSTransition)
    await Promise.allSettled(transitions.map((one) => one.finished))
  })
  // The window has no iframes, so legacy mode is safe and saves opening a second page for each check.
  const axe = new AxeBuilder({ page }).setLegacyMode().options({ resultTypes: ['violations'] })
  const { violations } = await axe.analyze()
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 160)).join(' | ')}`)
}

/** Expects axe to find no violations. */
export async function expectClean({ page }: LabWindow, state: string): Promise<void> {
  await test.step(state, async () => {
    expect.soft(await violationsOf(page), state).toEqual([])
  })
}
