/** Long names, placeholders and extra buttons do not cut a control or a text. */
import type { SocketToWindow } from '../../src/shared/api/connection'
import { steadyDelay } from '../../src/shared/model/fault'
import { chooseFile } from '../window/choose-file'
import { cutPlaceholders } from '../window/cut'
import { RING_8, RING_16 } from '../window/ring'
import { expect, test } from '../window/test'

const SIZES = [
  { width: 1366, height: 768 },
  { width: 880, height: 600 },
  { width: 390, height: 844 }
]

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true })

  test('a long file name leaves the buttons of a put on the screen', async ({ win, page }) => {
    const form = page.getByRole('form', { name: 'Request' })
    await form.getByRole('button', { name: 'Put', exact: true }).tap()
    const name = 'Notes on distributed hash tables, second draft with corrections.txt'
    await chooseFile(page, () => win.chooseFromMenuRadio('Value given as text', 'Bytes from a file…'), {
      name,
      mimeType: 'text/plain',
      buffer: Buffer.from('red')
    })
    await expect(form).toContainText(name)
    for (const button of ['Cancel', 'Remove the file']) await expect(win.button(button)).toBeInViewport({ ratio: 1 })
  })

  test.describe('with 16 nodes', () => {
    test.use({ seed: RING_16 })

    test('the labels of Keys per node do not overlap', async ({ win, page }) => {
      await win.showTab('Statistics')
      const labels = page.getByRole('region', { name: 'Keys per node' }).locator('.bar-label:visible')
      await expect(labels.first()).toBeVisible()
      const boxes = await labels.evaluateAll((all) =>
        all.map((label) => {
          const text = document.createRange()
          text.selectNodeContents(label)
          const { left, right } = text.getBoundingClientRect()
          return { left, right }
        })
      )
      expect(boxes.length).toBeGreaterThanOrEqual(8)
      expect(boxes.filter(({ left }, i) => left < (boxes[i - 1]?.right ?? 0))).toEqual([])
    })
  })
})

for (const viewport of SIZES)
  test.describe(`at ${viewport.width} × ${viewport.height}`, () => {
    test.use({ viewport, hasTouch: viewport.width < 880 })

    test('every placeholder of the panels and of a lesson fits its field', async ({ win, page }) => {
      const cut = new Set<string>()
      const check = async () => (await cutPlaceholders(page)).forEach((text) => cut.add(text))
      for (const panel of ['Nodes', 'Keys', 'Events', 'Traces', 'Faults', 'Load']) {
        await win.showTab(panel)
        await check()
      }
      await win.command('Show lessons')
      await expect(win.button('Start: Hashing on a circle')).toBeVisible()
      await check()
      await win.button('Start: Hashing on a circle').click()
      await win.button('Begin').click()
      await expect(page.getByLabel('Position, in hex digits')).toBeVisible()
      await check()
      expect([...cut]).toEqual([])
    })
  })

test('the title gives way to the status beside Undo, and the request bar stays', async ({ win, lab, page }) => {
  const title = page.getByRole('heading', { name: 'Torus Lab' }).getByText('Torus Lab')
  const bar = () => page.getByRole('form', { name: 'Request' }).boundingBox()
  await page.setViewportSize({ width: 1366, height: 768 })
  await expect(title).toBeInViewport({ ratio: 1 })
  const before = await bar()
  // A range is without an owner only for a moment, so keep that status in every frame.
  const sentence = 'Healing: 1 range without a working owner · 1 fault on'
  await page.routeWebSocket(/\/door$/, (socket) =>
    socket.connectToServer().onMessage((data) => {
      const frame = JSON.parse(String(data)) as SocketToWindow
      const update = frame.t === 'update' ? frame.update : null
      const health = update?.kind === 'state' ? update.state.health : update?.health
      if (health !== undefined) Object.assign(health, { level: 'ideal', ownerless: 1, sentence })
      socket.send(JSON.stringify(frame))
    })
  )
  await lab.call('node.hang', { node: RING_8.ids[2]! })
  await page.reload()
  await expect(win.button('Undo')).toBeVisible()
  await expect(win.health).toHaveText(sentence)
  expect(await win.health.locator('.cut').evaluate((text) => text.scrollWidth - text.clientWidth)).toBe(0)
  await expect(title).not.toBeInViewport()
  expect(await bar()).toEqual(before)
})

test('Acknowledge and Undo leave room for the status, and a wide window shows their words', async ({ win, lab }) => {
  const victims = [...RING_8.ids]
  /** The status reports a loss only for a while, so a slow run causes another. */
  const withLoss = (width: number, check: () => Promise<void>) =>
    expect(async () => {
      await win.page.setViewportSize({ width, height: 900 })
      if ((await lab.call('lab.state', {})).health.level === 'ideal')
        await lab.call('node.crash', { node: victims.pop()! })
      await expect(win.health).toHaveAttribute('data-level', 'lost', { timeout: 5000 })
      await check()
    }, `at ${width} px`).toPass()
  const fits = async () =>
    expect(await win.health.locator('.cut').evaluate((text) => text.scrollWidth - text.clientWidth)).toBe(0)
  const showsWord = async () =>
    expect(
      await win.page.getByText('Acknowledge', { exact: true }).evaluateAll((all) => all[0]?.clientWidth)
    ).toBeGreaterThan(50)

  await lab.call('fault.set', { faults: [steadyDelay(null, null, 1)] })
  await expect(win.button('Undo')).toBeVisible()
  for (const width of [880, 1100, 1280, 1366, 1440, 1536, 1760]) await withLoss(width, fits)
  await withLoss(1920, showsWord)
  await win.button('Undo').click()
  await withLoss(1366, showsWord)
})
