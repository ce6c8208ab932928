/**
 * Screenshots of every scene of the window, compared with those in e2e/pictures. `npm run shots -- --pictures` retakes
 * those that differ.
 *
 * Static scenes read the ring from a snapshot. The others use a real ring, and time-dependent values are pinned on
 * their way to the window (window/still.ts). Another Chromium may render text slightly differently, so a few pixels may
 * differ, but fewer than a small button covers.
 */
import type { Page } from '@playwright/test'
import { steadyDelay } from '../../src/shared/model/fault'
import type { LabState } from '../../src/shared/model/types'
import { BROKEN, MEASURED, splitOf } from '../window/broken'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { NO_RING, RING_16, RING_8, type RingSeed, idOf, ownerOf, ringOf, sampleKeys, snapshotOf } from '../window/ring'
import { type StillOptions, fixFigures, STEADY_TEXT } from '../window/still'
import { expect, test } from '../window/test'

// These options need a worker of their own, so the tests share one instead of starting several.
test.describe.configure({ mode: 'default', timeout: 300_000 })
test.use({
  seed: NO_RING,
  contextOptions: { reducedMotion: 'reduce' },
  launchOptions: async ({ launchOptions }, use) => {
    await use({ ...launchOptions, args: [...(launchOptions.args ?? []), ...STEADY_TEXT] })
  }
})

const LARGE = { width: 1440, height: 900, colorScheme: 'dark' } as const
const LIGHT = { width: 1024, height: 700, colorScheme: 'light' } as const
const SMALL = { width: 880, height: 600, colorScheme: 'dark' } as const

/**
 * Every state is pictured in the smallest window, where a layout breaks first. Those listed here add a view in which
 * they show something that no other picture does: their own colours in the light theme, or a layout that needs room.
 */
const MORE_VIEWS = [
  { view: LIGHT, names: ['rest', 'split', 'messages', 'faults', 'rewound', 'fork', 'get', 'crash', 'join', 'answer'] },
  { view: LARGE, names: ['rest', '256-nodes', 'node', 'experiments', 'tables'] }
]

/** Each picture is cropped to the part that it tests, so that a change elsewhere does not retake it. The others show the window. */
const CROPS = [
  { part: '#stage', names: ['one-node', '64-nodes', '256-nodes', 'first', 'point', 'split', 'empty', 'join'] },
  { part: '.side.left', names: ['experiments', 'lessons', 'question'] },
  { part: '.drawer', names: ['faults', 'scenario', 'tables'] },
  { part: '.request-details', names: ['ask'] },
  { part: '.body:visible', names: ['node', 'get', 'crash', 'messages', 'answer', 'fork'] }
]

/** Clocks, durations and anything else that changes while the screenshot is taken. */
const moving = (page: Page) => [
  page.locator('.lab-clock'),
  page.locator('.session'),
  page.locator('.facts > div').filter({ hasText: /^(Uptime|Since|At)/ }),
  page.locator('.inspector-head .sentence'),
  page.locator('.top-left'),
  page.locator('.banner > p'),
  page.locator('.fork-body h2'),
  page
    .getByTestId('ring')
    .locator('text')
    .filter({ hasText: /^crashed \d/ }),
  page.locator('.truth span').filter({ hasText: /^crashed \d/ })
]

/** `point` positions the pointer. It runs again for each window size. */
async function compare({ page }: LabWindow, name: string, point?: () => Promise<void>): Promise<void> {
  const views = [...MORE_VIEWS.filter(({ names }) => names.includes(name)).map(({ view }) => view), SMALL]
  const part = CROPS.find(({ names }) => names.includes(name))?.part ?? 'html'
  for (const { width, height, colorScheme } of views) {
    await page.mouse.move(0, 0)
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height })
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme)
    await page.evaluate(() => document.fonts.ready)
    await point?.()
    await expect(page.locator(part)).toHaveScreenshot(`${name}-${width}.png`, {
      mask: moving(page),
      maskColor: '#808080',
      maxDiffPixels: 600,
      threshold: 0.25
    })
  }
  await page.setViewportSize(LARGE)
}

/** Reloads the window with a pinned stream. */
async function still({ page }: LabWindow, options: StillOptions, callout = 7): Promise<void> {
  await fixFigures(page, options)
  await page.evaluate(
    (preferences) => localStorage.setItem('torus-lab.preferences', preferences),
    JSON.stringify({ callout, slowMotion: 'off' })
  )
  await page.reload()
}

/** The lab's default ring. */
const USUAL: RingSeed = { ...RING_16, replicas: 3 }

/** The lab state for a seed. It is read from a snapshot, because real servers would make the test wait. */
async function stateOf(lab: SocketClient, seed: RingSeed = USUAL): Promise<LabState> {
  return (await lab.call('snapshot.read', { text: JSON.stringify(snapshotOf(seed)) })).state
}

const rings: [string, RingSeed][] = [
  ['one-node', ringOf(1)],
  ['rest', USUAL],
  ['64-nodes', { ...ringOf(64), keys: sampleKeys(200) }],
  ['256-nodes', { ...ringOf(256), keys: sampleKeys(2000) }]
]

for (const [name, seed] of rings)
  test(`the ring “${name}” matches its reference picture`, async ({ win, lab }) => {
    await still(win, { ids: seed.ids, instead: await stateOf(lab, seed) })
    await expect(win.health).toContainText(`${seed.ids.length} node`)
    await compare(win, name)
  })

test('the first run, a hovered node and the request form match their reference pictures', async ({ win, lab }) => {
  await still(win, { ids: USUAL.ids, instead: await stateOf(lab) }, 0)
  await expect(win.page.getByRole('region', { name: 'Three things to try' })).toBeVisible()
  await compare(win, 'first')
  await win.button('Hide').click()
  await compare(win, 'point', async () => {
    const { x, y } = await win.centreOf(idOf('c6b2'))
    await win.page.mouse.move(x, y)
    await expect(win.page.locator('.pointed')).toBeVisible()
  })
  await win.page.keyboard.press('p')
  await expect(win.page.getByLabel('Key', { exact: true })).toBeFocused()
  await win.page.keyboard.type('user:0201')
  const value = win.page.getByLabel('Value', { exact: true })
  await value.fill('{"plan":"pro"}')
  await value.blur()
  await compare(win, 'ask')
})

test('a partition, the experiments, messages, faults and scenarios match their reference pictures', async ({
  win,
  lab
}) => {
  const state = await stateOf(lab)
  await still(win, { ids: USUAL.ids, instead: { ...state, ...splitOf(state) } })
  await expect(win.health).toContainText('Partition: 7 nodes cannot reach 9')
  await compare(win, 'split')
  await win.barButton('Experiments').click()
  await compare(win, 'experiments')
  const eight = await stateOf(lab, RING_8)
  await still(win, {
    ids: RING_8.ids,
    instead: { ...eight, ...BROKEN },
    answers: { 'fault.measured': { atMs: 90_000, cells: MEASURED } }
  })
  await win.expectIdeal(8)
  await win.barButton('Experiments').click()
  await compare(win, 'messages')
  await win.showTab('Faults')
  await expect(win.page.getByRole('region', { name: 'Held messages' }).first()).toBeVisible()
  await compare(win, 'faults')
  await win.showTab('Scenarios')
  const shipped = win.page.getByRole('list', { name: 'Built-in scenarios' })
  await shipped.getByRole('button', { name: 'A hung owner comes back' }).click()
  await expect(win.page.getByRole('group', { name: 'Errors and run' })).toContainText('No errors found.')
  await compare(win, 'scenario')
})

test('the tables, a rewound ring and a fork match their reference pictures', async ({ win, lab }) => {
  const then = { ...(await stateOf(lab, RING_8)), atMs: 60_000 }
  const gone = then.nodes.map((node, i) => (i === 3 ? { ...node, state: 'crashed' as const, keys: 0 } : node))
  const changed = { ...then, nodes: gone, health: { ...then.health, live: 7 } }
  const runOf = (state: typeof then) => ({ state, batches: [], survivingKeys: {} })
  await still(win, {
    ids: RING_8.ids,
    instead: then,
    answers: {
      'record.moment': { state: then, detail: 'whole', events: [] },
      'fork.run': { real: runOf(then), same: runOf(then), changed: runOf(changed), again: [] }
    }
  })
  await win.expectIdeal(8)
  await win.barButton('Tables').click()
  await compare(win, 'tables')
  await win.barButton('Tables').click()
  await win.page.keyboard.press('Shift+ArrowLeft')
  await expect(win.banner).toContainText('read-only')
  await compare(win, 'rewound')
  await win.page.keyboard.press('f')
  await win.page.getByRole('form', { name: 'What if' }).getByLabel('Runs for').press('Enter')
  await expect(win.page.getByRole('table', { name: 'What differs' })).toBeVisible()
  await compare(win, 'fork')
})

test('the empty lab matches its reference picture', async ({ win }) => {
  await still(win, { ids: [] })
  await expect(win.button(/^Start 16 nodes/)).toBeVisible()
  await compare(win, 'empty')
})

test.describe('on a real ring', () => {
  test.use({ seed: RING_8 })

  test('a selected node, a get and a crash match their reference pictures', async ({ win, lab }) => {
    const [origin = '', , victim = '', , , witness = ''] = RING_8.ids
    await lab.call('clock.set', { paused: true })
    // The window explains a lookup from the ring at that moment, and the pinned times are not in the recording.
    const state = await stateOf(lab, RING_8)
    await still(win, { ids: RING_8.ids, answers: { 'record.moment': { state, detail: 'whole', events: [] } } })
    await win.select(witness)
    await expect(win.inspector.getByRole('table', { name: 'Neighbours' }).getByLabel('agrees').first()).toBeVisible()
    await compare(win, 'node')
    await win.request('Get', await farKey(lab, origin), { from: origin })
    await expect(win.outcome).toContainText('found at')
    await expect(win.inspector.getByRole('region', { name: 'Why these hops' })).toBeVisible()
    await compare(win, 'get')
    await win.page.keyboard.press('Escape')
    await lab.call('node.crash', { node: victim })
    await expect(win.disc(victim)).toHaveAttribute('data-state', 'crashed')
    await win.select(witness)
    await expect(win.inspector.getByRole('row').filter({ hasText: 'crashed' }).first()).toBeVisible()
    await compare(win, 'crash')
  })

  test('a join in progress matches its reference picture', async ({ win, lab }) => {
    const joiner = idOf('7000')
    const giver = ownerOf(RING_8.ids, joiner)
    await still(win, {
      ids: [...RING_8.ids, joiner].sort(),
      holdAt: ({ transfers }) =>
        transfers.some(({ state, total, moved }) => state === 'moving' && total > 0 && moved === 0),
      noneBehind: true
    })
    await expect(win.disc(giver)).toBeVisible()
    await lab.call('fault.set', { faults: [steadyDelay(giver, null, 120)] })
    const joined = lab.call('node.add', { id: joiner })
    await expect(win.outcome).toContainText('is joining.')
    await joined
    await compare(win, 'join')
  })

  test('the lesson list, a question and its answer match their reference pictures', async ({ win }) => {
    const { page } = win
    await still(win, { ids: RING_8.ids.map((id) => id.slice(0, 4).padEnd(40, '0')) })
    await win.expectIdeal(8)
    await page.keyboard.press('Shift+L')
    await expect(win.button('Start: Hashing on a circle')).toBeVisible()
    await compare(win, 'lessons')
    // The caption names the last key that the lesson stored, which varies.
    await page.evaluate(() => {
      const hidden = new CSSStyleSheet()
      hidden.replaceSync('.caption { visibility: hidden }')
      document.adoptedStyleSheets = [...document.adoptedStyleSheets, hidden]
    })
    await win.button('Start: Hashing on a circle').click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
    const lesson = page.getByRole('region', { name: 'Lesson: Hashing on a circle' })
    await expect(lesson).toContainText('Answer first')
    await win.expectIdeal(8)
    await compare(win, 'question')
    await lesson.getByRole('textbox').fill('9b')
    await lesson.getByRole('button', { name: 'Show' }).click()
    await expect(page.locator('[data-answer=truth]')).toBeVisible()
    await expect(page.getByRole('region', { name: 'Path' })).toBeVisible()
    await compare(win, 'answer')
  })
})

/** The key whose lookup from the node takes the most hops. Ties go to the first by name. */
async function farKey(lab: SocketClient, from: string): Promise<string> {
  const found: { key: string; hops: number }[] = []
  for (const key of Object.keys(RING_8.keys).slice(0, 30)) {
    const { path } = await lab.call('key.lookup', { from, key })
    found.push({ key, hops: path.length })
  }
  const most = Math.max(...found.map(({ hops }) => hops))
  return found.find(({ hops }) => hops === most)?.key ?? ''
}
