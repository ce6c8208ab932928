/** After a reload, the window shows what the lab is still doing: each panel is reloaded during each long activity. */
import type { Locator } from '@playwright/test'
import { steadyDelay } from '../../src/shared/model/fault'
import { openFile } from '../history/shown-ring'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'
import { atRest, KEY, NEXT, NODE, SEED } from './actions'
import { CATCH_UP } from './panels'

test.use({ seed: SEED })

const PANELS = ['Scenarios', 'Timeline', 'Statistics', 'Nodes', 'Keys', 'Events', 'Traces', 'Faults', 'Load']
const LONG_MS = 600_000

interface Activity {
  start: (win: LabWindow, lab: SocketClient) => Promise<unknown>
  /** The control that ends the activity. It must be there after each reload. */
  control: (win: LabWindow) => Locator
  /** The panel that has the control, if only one does. */
  panel?: string
}

const put = (lab: SocketClient) =>
  lab.call('key.put', { key: KEY, value: { encoding: 'utf8', data: 'new' }, from: NEXT })
const scenarioOf = (steps: object[]): string => JSON.stringify({ name: 'Mine', nodes: 3, keys: 5, steps })
const writeBars = (win: LabWindow): Locator => win.page.locator('.bar-written:not([d=""])')

const ACTIVITIES: Record<string, Activity> = {
  'Record my actions': {
    start: async (win) => {
      await win.showTab('Scenarios')
      await win.button('Record my actions').click()
    },
    control: (win) => win.button('Stop recording'),
    panel: 'Scenarios'
  },
  'a load': {
    start: (_, lab) => lab.call('load.start', { keys: 2, ratePerSecond: 5, forMs: LONG_MS }),
    control: (win) => win.panel('Load').getByRole('button', { name: /^Stop/ }),
    panel: 'Load'
  },
  'a task': {
    start: async (_, lab) => {
      await lab.call('fault.set', { faults: [steadyDelay(null, null, 100)] })
      await lab.call('key.generate', { count: 100_000 })
    },
    control: (win) => win.page.getByRole('list', { name: 'Running tasks' }).getByRole('button', { name: 'Cancel' })
  },
  'a partition': {
    start: async (_, lab) => {
      await lab.call('fault.preset', { preset: 'split-brain', nodes: [NODE] })
      await atRest(lab)
    },
    control: (win) => win.page.getByTitle(/^Undo all faults/)
  },
  'a guided scenario': {
    start: (_, lab) =>
      lab.call('scenario.run', { text: scenarioOf([{ caption: 'One.' }]), confirm: true, guided: true }),
    control: (win) => win.page.locator('.guide-foot').getByRole('button', { name: 'Start' })
  },
  'a lesson': {
    start: async (win) => {
      await win.command('Hashing on a circle')
      await win.button('Begin').click()
    },
    control: (win) => win.page.locator('.lesson', { hasText: 'Answer first' }).getByRole('button', { name: /^Close/ })
  },
  'slow motion': {
    start: (_, lab) => lab.call('clock.slow', { messageMs: 1000, paused: true, automatic: false }),
    control: (win) => win.slowMotion
  }
}

test.afterEach(async ({ lab }) => {
  // These outlive the ring, which is all that the next test replaces.
  await lab.reply('scenario.record', { on: false })
  await lab.reply('scenario.stop', {})
})

/** The controls, headings and filled lists of a panel. The ring goes on meanwhile, so numbers and ids are left out. */
const outlineOf = (panel: Locator): Promise<string[]> =>
  panel.evaluate((root) => {
    const all = (selector: string) => [...root.querySelectorAll(selector)]
    const name = (one: Element) =>
      (one.getAttribute('aria-label') ?? one.textContent).replace(/[\da-f]*\d[\w,.:]*/g, '#')
    const states = ['disabled', 'aria-pressed', 'aria-checked']
    const facts = [
      ...all('button, h2, h3, h4, input, [role=progressbar], [role=alert]')
        .filter((one) => one.closest('[role=row], .traces, svg') === null)
        .map((one) => `${name(one)} ${states.map((state) => one.getAttribute(state)).join()}`),
      ...all('ul:has(li), [role=grid]:has([role=rowgroup] [role=row])').map((list) => `${list.ariaLabel} has rows`),
      ...all('.bar-written:not([d=""])').map(() => 'keys were written')
    ]
    return [...new Set(facts)].sort()
  })

async function reload(win: LabWindow): Promise<void> {
  await win.page.reload()
  await expect(win.nodeList.getByRole('option').first()).toBeAttached()
}

/** Reloads with the panel open, and expects it to come back as it was. */
async function expectSameAfterReload(win: LabWindow, name: string, isReady: () => Promise<void>): Promise<void> {
  await win.showTab(name)
  await isReady()
  let before: string[] = []
  await expect(async () => {
    const earlier = before
    before = await outlineOf(win.panel(name))
    expect(before).toEqual(earlier)
  }, `${name} has stopped filling`).toPass({ ...CATCH_UP, intervals: [400] })
  await reload(win)
  await isReady()
  await expect.poll(() => outlineOf(win.panel(name)), { ...CATCH_UP, message: name }).toEqual(before)
}

for (const [activity, { start, control, panel }] of Object.entries(ACTIVITIES))
  test(`every panel returns after a reload during ${activity}`, async ({ win, lab }) => {
    win.page.on('dialog', (dialog) => void dialog.accept())
    await put(lab)
    await start(win, lab)
    // A guide replaces the list of experiments, through which the drawer is opened.
    if (panel === undefined) await expect(control(win)).toBeAttached()
    for (const name of PANELS)
      await expectSameAfterReload(win, name, async () => {
        if ((panel ?? name) === name) await expect(control(win)).toBeAttached()
      })
  })

test(
  'after a reload, the scenarios are listed and the recording can be stopped',
  { tag: '@ci' },
  async ({ win, lab }) => {
    win.page.on('dialog', (dialog) => void dialog.accept())
    await ACTIVITIES['Record my actions']?.start(win, lab)
    await expect(win.button('Stop recording')).toBeVisible()
    await put(lab)
    await reload(win)
    await expect.soft(win.page.getByRole('list', { name: 'Built-in scenarios' })).not.toBeEmpty()
    await expect(win.button('Stop recording')).toBeVisible()
    await win.button('Stop recording').click()
    await expect(win.page.getByRole('textbox', { name: 'Scenario text' })).toHaveValue(/"user:0001": "new"/)
    await expect(win.button('Record my actions')).toBeVisible()
  }
)

test('the Keys lane has its writes after a reload, and in a saved recording', { tag: '@ci' }, async ({ win, lab }) => {
  await win.showTab('Timeline')
  await put(lab)
  await expect(writeBars(win)).toBeAttached()
  await reload(win)
  await expect.soft(writeBars(win)).toBeAttached()
  await openFile(win, (await lab.call('record.export', { format: 'snapshot' })).text)
  await expect(writeBars(win)).toBeAttached()
})

test('the user’s ring returns after a scenario although the page was reloaded', async ({ win, lab }) => {
  win.page.on('dialog', (dialog) => void dialog.accept())
  await win.showTab('Scenarios')
  await win.button('Edit JSON').click()
  await win.page.getByRole('textbox', { name: 'Scenario text' }).fill(scenarioOf([{ after: LONG_MS }]))
  await win.button('Run').click()
  await win.page.getByRole('alertdialog').getByRole('button', { name: 'Run' }).click()
  await win.expectIdeal(3)
  await reload(win)
  await lab.call('scenario.stop', {})
  await expect(win.messages).toContainText('Your ring is back: 8 nodes')
})
