/** Shortcuts work after a click, and are named as on the user's keyboard. */
import type { Page } from '@playwright/test'
import { expect, test } from '../window/test'

const CONTROLS = 'button:enabled, input[type=range], input[type=checkbox], summary, [role=separator]'
const OVERLAYS = '[role=dialog]:visible, [role=alertdialog]:visible, [role=menu]:visible, [data-popover]:visible'

/** The keys of the list of shortcuts, by Playwright's names. */
async function listedKeys(page: Page): Promise<string[]> {
  const names: Record<string, string> = {
    Ctrl: 'Control',
    '↵': 'Enter',
    '−': '-',
    '↑': 'ArrowUp',
    '↓': 'ArrowDown',
    '←': 'ArrowLeft',
    '→': 'ArrowRight'
  }
  await page.keyboard.press('?')
  const keys = page.getByRole('dialog').locator('kbd')
  await expect(keys.first()).toBeVisible()
  return (await keys.allTextContents())
    .filter((label) => label !== 'Esc')
    .map((label) =>
      label
        .split(' ')
        .map((part) => names[part] ?? part)
        .join('+')
    )
}

test(
  'Space pauses and resumes after a click on Add node, Step or the slider',
  { tag: '@ci' },
  async ({ win, calls }) => {
    const { page } = win
    const sent = (command: string) => calls.filter((call) => call.command === command).length
    await win.button('Add node').click()
    await win.expectIdeal(9)
    await page.keyboard.press('Space')
    await expect(win.button('Resume the ring')).toBeVisible()
    expect(sent('node.add')).toBe(1)

    await page.getByRole('slider', { name: 'Speed of slow motion' }).click()
    await page.keyboard.press('Space')
    await expect(win.button('Pause the ring')).toBeVisible()

    await win.button(/^Step/).click()
    // A step pauses the ring when it ends.
    await expect.poll(() => sent('clock.next')).toBe(1)
    await expect(win.button('Resume the ring')).toBeVisible()
    await page.keyboard.press('Space')
    await expect(win.button('Pause the ring')).toBeVisible()
    expect(sent('clock.next')).toBe(1)
  }
)

test('Space and Enter activate a clicked button again after Tab has moved the focus to it', async ({ win }) => {
  await win.button('Add node').click()
  await win.expectIdeal(9)
  for (const key of ['Tab', 'Shift+Tab', 'Space']) await win.page.keyboard.press(key)
  await win.expectIdeal(10)
  await win.page.keyboard.press('Enter')
  await win.expectIdeal(11)
})

test('every shortcut reaches the window after a click on every control of the window at rest', async ({ win }) => {
  const { page } = win
  test.slow()
  const keys = await listedKeys(page)
  expect(keys.length).toBeGreaterThan(50)
  // The caption's buttons come and go with the ring's events.
  const controls = page.locator(`:is(${CONTROLS}):not([data-testid=caption] *):visible`)
  await win.escape()
  const count = await controls.count()
  expect(count).toBeGreaterThan(15)
  const atRest = await page.evaluate(() => localStorage.getItem('torus-lab.preferences') ?? '')
  for (let index = 0; index < count; index++) {
    await page.evaluate((saved) => localStorage.setItem('torus-lab.preferences', saved), atRest)
    await page.goto(new URL('/', page.url()).href)
    await expect(controls).toHaveCount(count)
    await expect(win.button('Add node')).toBeEnabled()
    const control = controls.nth(index)
    // The click may open a panel, after which the index names another control.
    const { name, hasPopup, isInForm } = await control.evaluate((element) => ({
      name: element.ariaLabel ?? element.textContent,
      hasPopup: element.hasAttribute('aria-haspopup'),
      isInForm: element.closest('form') !== null
    }))
    await control.click()
    // A menu or a form keeps the keys while it is open, and then returns the focus to its button.
    if (hasPopup) {
      await expect(page.locator(OVERLAYS)).not.toHaveCount(0)
      await win.escape()
    } else if (isInForm) continue
    // Record where each key goes instead of running its command, which would move the focus.
    await page.evaluate(() => {
      const arrived: string[] = []
      Object.assign(window, { arrived })
      document.documentElement.addEventListener('keydown', (event) => {
        if (/^(Shift|Control|Alt)$/.test(event.key)) return
        const isOnControl = (event.target as Element).matches('button, input, summary, [role=separator]')
        arrived.push(event.defaultPrevented || isOnControl ? 'control' : 'window')
        event.preventDefault()
      })
    })
    for (const key of keys) await page.keyboard.press(key)
    const arrived = await page.evaluate(() => (window as unknown as { arrived: string[] }).arrived)
    expect
      .soft(
        keys.filter((_, i) => arrived[i] !== 'window'),
        `keys taken by ${name}`
      )
      .toEqual([])
  }
})

test('a Mac shows its own keys, and Control with a letter edits text there', async ({ win, calls }) => {
  const { page } = win
  await page.addInitScript(() => Object.defineProperty(navigator, 'platform', { value: 'MacIntel' }))
  await page.reload()
  await expect(win.button('Search or run a command')).toHaveAttribute('aria-keyshortcuts', 'Meta+K')
  await page.getByLabel('Key', { exact: true }).press('Control+e')
  await page.keyboard.press('Meta+k')
  await expect(win.dialog('Search or run a command')).toBeVisible()
  expect(calls.map(({ command }) => command)).not.toContain('snapshot.export')
  await win.escape()
  await win.chooseFromMenu('More', 'Keyboard shortcuts')
  await expect(win.dialog('Keyboard shortcuts')).toContainText('⌘ E')
  expect(await page.content()).not.toMatch(/Ctrl|Control\+/)
})

test('Enter starts the empty lab after a click on the slider, a button or a tab', async ({ win, lab }) => {
  const { page } = win
  const controls = [page.getByRole('slider', { name: 'Speed of slow motion' }), win.button('Tables')]
  for (const control of [...controls, page.getByRole('tab').last()]) {
    await lab.call('lab.reset', { confirm: true })
    const start = win.button(/^Start \d+ nodes/)
    await expect(start).toBeEnabled()
    const nodes = Number(/\d+/.exec(await start.innerText()))
    await control.click()
    await page.keyboard.press('Enter')
    await win.expectIdeal(nodes)
    await expect.poll(async () => (await lab.call('lab.state', {})).tasks[0]?.state).toBe('done')
  }
})
