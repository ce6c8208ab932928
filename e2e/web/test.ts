/** Fixtures for tests of the HTML file as a visitor opens it. */
import { test as base, expect } from '@playwright/test'
import { tapLab, watchPage } from '../harness/web'
import type { SocketClient } from '../window/client'
import { LabWindow } from '../window/lab-window'

export const USUAL_HEALTH = '16 nodes · ring ideal · 200 keys, 3 copies each'

/** The test opens the page itself. It fails on any uncaught error, policy violation or network request. */
export const test = base.extend<{ lab: SocketClient; win: LabWindow }>({
  lab: async ({ page }, use) => use(await tapLab(page)),
  win: async ({ page, lab: _lab }, use) => {
    const problems = await watchPage(page)
    await use(new LabWindow(page))
    expect(problems).toEqual([])
  }
})

export { expect }
