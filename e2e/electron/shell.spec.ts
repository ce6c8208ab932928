import { once } from 'node:events'
import { readFileSync, readdirSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { ElectronApplication } from '@playwright/test'
import {
  type DesktopApp,
  closeDesktop,
  electronPath,
  expect,
  labState,
  launchDesktop,
  runningNodes,
  setContentSize,
  test
} from '../harness/electron'
import { expectPolicyHolds } from '../harness/policy'
import { processesMentioning, startProgram } from '../harness/process'

const RING = { nodes: 3, sampleKeys: 5 }
test.use(RING)
// Run in sequence, because the tests share one app.
test.describe.configure({ mode: 'default' })

/** Tests that leave the app unchanged share one instance. */
const together = test.extend<object, { shared: DesktopApp }>({
  shared: [
    async ({ playwright: _playwright }, use) => {
      const desktop = await launchDesktop(RING)
      await use(desktop)
      await closeDesktop(desktop)
    },
    { scope: 'worker' }
  ],
  desktop: ({ shared }, use) => use(shared)
})

together('the window opens with the lab in it', async ({ page, desktop }) => {
  expect(page.url()).toBe('app://lab/')
  await expect(page).toHaveTitle('Torus Lab')
  await expect
    .poll(() => desktop.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().map((w) => w.isVisible())))
    .toEqual([true])
  await expect.poll(() => runningNodes(page)).toBe(3)
  await expect.poll(async () => (await labState(page)).keys).toBe(5)
})

together('the preload exposes one object, and the page has no Node', async ({ page }) => {
  const found = await page.evaluate(() => ({
    door: Object.keys(window.torusLab ?? {}).sort(),
    kind: window.torusLab?.kind,
    node: ['require', 'process', 'module', 'Buffer', 'global', 'ipcRenderer', 'electron'].filter(
      (name) => name in window
    )
  }))
  expect(found).toEqual({
    door: ['call', 'chooseFile', 'kind', 'onFile', 'resync', 'subscribe'],
    kind: 'electron',
    node: []
  })
})

together('a malformed command is refused in the main process', async ({ page }) => {
  const reply = await page.evaluate(() => window.torusLab?.call('node.addMany', { count: -1 }))
  expect(reply).toMatchObject({ ok: false, error: { code: 'invalid', message: expect.stringContaining('-1') } })
  const unknown = await page.evaluate(() => window.torusLab?.call('no.such' as 'lab.state', {}))
  expect(unknown).toMatchObject({ ok: false, error: { message: 'unknown command: no.such' } })
})

together('an inline script is blocked by the policy', async ({ page }) => {
  await expectPolicyHolds(page)
})

together('navigation, new windows and permissions are denied', async ({ page, desktop }) => {
  const requested: unknown[] = []
  const other = createServer((request, answer) => answer.end(void requested.push(request.url))).unref()
  await once(other.listen(0, '127.0.0.1'), 'listening')
  const site = `http://127.0.0.1:${(other.address() as AddressInfo).port}/`
  expect(await page.evaluate((url) => window.open(url) === null, site)).toBe(true)
  await page.evaluate((url) => void (location.href = url), site)
  await page.evaluate(
    (href) => Object.assign(document.createElement('a'), { href }).click(),
    pathToFileURL(test.info().file).href
  )
  const denied = await page.evaluate(async () => ({
    notifications: await Notification.requestPermission(),
    camera: await navigator.mediaDevices.getUserMedia({ video: true }).then(
      () => 'granted',
      (error: Error) => error.name
    )
  }))
  expect(denied.notifications).toBe('denied')
  expect(denied.camera).toMatch(/NotAllowedError|NotFoundError/)
  expect(page.url()).toBe('app://lab/')
  expect(desktop.app.windows()).toHaveLength(1)
  other.close()
  expect(requested).toEqual([])
})

together('the page cannot leave for about:blank', async ({ page }) => {
  const held = await page.evaluate(async () => {
    type Navigate = Event & { destination: { url: string } }
    const { navigation } = globalThis as unknown as { navigation: EventTarget }
    const seen: [string, boolean][] = []
    for (const url of ['about:blank', 'about:blank#x']) {
      const noticed = new Promise<void>((resolve) =>
        navigation.addEventListener(
          'navigate',
          (event) => {
            seen.push([(event as Navigate).destination.url, event.defaultPrevented])
            resolve()
          },
          { once: true }
        )
      )
      location.href = url
      await noticed
    }
    return seen
  })
  expect(held).toEqual([
    ['about:blank', true],
    ['about:blank#x', true]
  ])
  expect(page.url()).toBe('app://lab/')
  await expect.poll(() => runningNodes(page)).toBe(3)
})

together('a page that navigates away anyway is brought back', async ({ page, desktop }) => {
  await page.evaluate(() => Object.assign(window, { isFirst: true }))
  await desktop.app.evaluate(({ BrowserWindow }) =>
    BrowserWindow.getAllWindows()[0]
      ?.loadURL('about:blank')
      .catch(() => {})
  )
  // Evaluation fails while the page is navigating.
  const there = () => page.evaluate(() => [location.href, 'isFirst' in window]).catch(() => null)
  await expect.poll(there).toEqual(['app://lab/', false])
  await expect.poll(() => runningNodes(page)).toBe(3)
})

together('a download lands where it was asked to', async ({ page, desktop }) => {
  await page.evaluate(() => {
    const link = document.createElement('a')
    link.href = URL.createObjectURL(new Blob(['a ring'], { type: 'text/plain' }))
    link.download = '../../ring.txt'
    link.click()
  })
  const names = () => readdirSync(desktop.downloads)
  await expect.poll(names).toEqual([expect.stringMatching(/ring\.txt$/)])
  expect(readFileSync(join(desktop.downloads, names()[0] ?? ''), 'utf8')).toBe('a ring')
})

together('the window keeps its smallest size, and takes others exactly', async ({ desktop, page }) => {
  const size = await desktop.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getMinimumSize())
  expect(size).toEqual([880, 600])
  await setContentSize(desktop, 1024, 700)
  await expect.poll(() => page.evaluate(() => [innerWidth, innerHeight])).toEqual([1024, 700])
})

// This test runs last because it adds nodes.
together('updates arrive over IPC: a state, then batches', async ({ page }) => {
  // An earlier test reloads the page. If that subscribed after this test, its state would reach this listener too.
  await expect(page.getByTestId('ring')).toBeVisible()
  const kinds = await page.evaluate(
    () =>
      new Promise<string[]>((resolve) => {
        const seen: string[] = []
        const stop = window.torusLab?.subscribe(
          (update) => {
            seen.push(update.kind)
            if (seen.length < 3) return
            stop?.()
            resolve(seen)
          },
          () => {}
        )
        void window.torusLab?.call('node.addMany', { count: 2 })
      })
  )
  expect(kinds).toEqual(['state', 'batch', 'batch'])
})

// main-job.spec covers closing the window, and files.spec covers SIGTERM.
for (const [how, end] of [
  ['app.quit', (app) => app.evaluate(({ app: electron }) => electron.quit())],
  ['SIGINT', async (app) => void app.process().kill('SIGINT')]
] as [string, (app: ElectronApplication) => Promise<unknown>][])
  test(`${how} ends the app with exit code 0 and leaves no process`, async ({ nodes, sampleKeys }) => {
    const desktop = await launchDesktop({ nodes, sampleKeys })
    await expect.poll(() => runningNodes(desktop.page)).toBe(nodes)
    expect(processesMentioning(desktop.userDataDir)).not.toEqual([])
    // The app may exit before it replies.
    await end(desktop.app).catch(() => {})
    expect(await desktop.ended).toBe(0)
    await expect.poll(() => processesMentioning(desktop.userDataDir)).toEqual([])
    await closeDesktop(desktop)
  })

test('a bad option is named and ends with exit code 2', async () => {
  const program = startProgram(electronPath(), ['.', '--no-sandbox', '--nodes=many'])
  expect(await program.ended).toBe(2)
  expect(program.output()).toContain('--nodes is not a whole number from 0 to 1024: many')
})
