/** A class follows a crash: the presenter shares from the desktop window, and a phone opens the link. */
import { execFileSync } from 'node:child_process'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { chromium, devices } from '@playwright/test'
import { expect, labState, test } from '../harness/electron'
import { missingNamespaces, PrivateNetwork } from '../harness/netns'
import { startProgram, stopProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'

/** Set when the journey runs in the presenter's namespace: a script that starts Chromium in the phone's. */
const PHONE_BROWSER = process.env['TORUS_LAB_PHONE_BROWSER']
const CHROMIUM = process.env['CHROMIUM_PATH'] ?? chromium.executablePath()
const JOURNEY = 'a phone follows a crash and looks up a key'

test(JOURNEY, { tag: '@ci' }, async ({ page }) => {
  const presenter = new LabWindow(page)
  await presenter.expectIdeal(8)
  await presenter.chooseFromMenu('More', 'Share this ring…')
  const form = presenter.dialog('Share this ring')
  await expect(form).toContainText('not encrypted')
  if (PHONE_BROWSER === undefined) {
    await form.getByRole('combobox', { name: 'Address' }).click()
    await page.getByRole('option', { name: /^127\.0\.0\.1/ }).click()
  }
  await form.getByLabel('Port').fill('0')
  await form.getByRole('button', { name: 'Start sharing' }).click()
  await expect(page.getByRole('img', { name: 'QR code of the link' })).toBeVisible()
  const link = await page.getByTestId('share-link').innerText()
  await presenter.button('Done').click()

  const browser = await chromium.launch({
    executablePath: PHONE_BROWSER ?? CHROMIUM,
    args: ['--disable-gpu', '--no-proxy-server']
  })
  try {
    const { userAgent, isMobile, hasTouch } = devices['Pixel 7']
    const options = { userAgent, isMobile, hasTouch, viewport: { width: 390, height: 844 } }
    const screen = await browser.newPage({ ...options, reducedMotion: 'reduce' })
    screen.setDefaultTimeout(60_000)
    const errors: string[] = []
    screen.on('pageerror', ({ message }) => errors.push(message))
    screen.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
    const phone = new LabWindow(screen)
    await screen.goto(link)
    expect(await screen.evaluate(() => isSecureContext)).toBe(PHONE_BROWSER === undefined)
    await expect(phone.health).toContainText('8 nodes')
    await expect(presenter.button('1 viewer')).toBeVisible()

    const { id } = (await labState(page)).nodes[3]!
    await presenter.select(id)
    await presenter.inspector.getByRole('button', { name: /^Crash/ }).click()
    // The viewer watches the repair live, and can read a message but not drop it.
    await presenter.button('Pause the ring').click()
    await expect(screen.getByTestId('live-close-up')).toContainText('crashed')
    await expect(async () => {
      await presenter.button('Step to the next change').click()
      await screen.locator('[data-flight]').last().tap({ timeout: 2000 })
    }).toPass()
    await expect(screen.getByRole('complementary', { name: 'Message' })).toContainText('From')
    await expect(phone.button('Drop')).toBeHidden()
    await expect(phone.button('Skip')).toBeHidden()
    await presenter.button('Skip').click()
    await phone.replay(`${id.slice(0, 4)} crashed`)
    const walkthrough = screen.getByRole('group', { name: `Walkthrough: ${id.slice(0, 4)} crashes` })
    await expect(walkthrough).toBeVisible()
    await phone.expectState(id, 'crashed')
    await walkthrough.getByRole('button', { name: 'Next' }).tap()
    await expect(screen.getByTestId('step-position')).toContainText(/\b2 of \d/)
    await walkthrough.getByRole('button', { name: 'Skip to live' }).tap()

    // The viewer's ring draws the presenter's request, although the viewer sent none.
    await presenter.request('Put', 'watermelon', { value: 'green' })
    await expect(screen.getByTestId('stored-key').locator('.entering')).toHaveCount(3)
    await expect(phone.outcome).toContainText('watermelon was stored')

    await screen.getByRole('form', { name: 'Lookup' }).getByLabel('Key').fill('only-on-this-phone')
    await phone.button('Look up').tap()
    await expect(phone.inspector).toContainText('lookup only-on-this-phone')
    await expect(phone.inspector).toContainText(/Owned by [0-9a-f]{4}/)
    const recorded = await page.evaluate(() => window.torusLab?.call('record.export', { format: 'snapshot' }))
    expect(JSON.stringify(recorded)).toContain(id)
    expect(JSON.stringify(recorded)).not.toContain('only-on-this-phone')
    expect(errors).toEqual([])

    await presenter.button('Stop sharing').click()
    await expect(phone.banner).toContainText('The sharing has ended')
    await expect(presenter.button('1 viewer')).toBeHidden()
  } finally {
    await browser.close()
  }
})

// Playwright reaches Electron over loopback, so a second run of this file joins it in the presenter's namespace.
test('a phone in another network namespace follows the shared ring over plain HTTP', async () => {
  const { outputDir } = test.info()
  // The inner run must time out first, so that the namespaces are removed.
  test.slow()
  const missing = missingNamespaces()
  test.skip(missing !== null, missing ?? '')
  const network = new PrivateNetwork(['presenter', 'phone'])
  try {
    const script = `${outputDir}/phone-browser`
    mkdirSync(outputDir, { recursive: true })
    writeFileSync(script, `#!/bin/sh\nexec ip ${network.on('phone').join(' ')} '${CHROMIUM}' "$@"\n`)
    chmodSync(script, 0o755)
    const playwright = [process.execPath, 'node_modules/@playwright/test/cli.js', 'test', 'electron/share.spec']
    const options = ['--project=electron', `--grep=${JOURNEY}`, '--reporter=line', `--output=${outputDir}/inner`]
    const run = startProgram('ip', network.on('presenter', ...playwright, ...options), {
      TORUS_LAB_PHONE_BROWSER: script
    })
    expect(await run.ended, run.output()).toBe(0)
    expect(run.output()).toContain('1 passed')
  } finally {
    network.remove()
  }
})

test('the link follows the presenter to another network', async () => {
  const missing = missingNamespaces()
  test.skip(missing !== null, missing ?? '')
  const network = new PrivateNetwork(['presenter', 'phone'])
  const on = (host: string, ...command: string[]): string => String(execFileSync('ip', network.on(host, ...command)))
  const address = network.addressOf('presenter')
  const serve = [process.execPath, 'out/main/cli.cjs', 'serve', '--no-open', '--port=0', '--nodes=1']
  const lab = startProgram('ip', network.on('presenter', ...serve, `--share=${address}:0`))
  try {
    const [, first = ''] = await lab.prints(/Viewers: (\S+)\n/)
    on('presenter', 'ip', 'address', 'flush', 'dev', 'eth0')
    await lab.prints(/Viewers cannot connect/)
    on('presenter', 'ip', 'address', 'add', '10.78.0.99/24', 'dev', 'eth0')
    const [, next = ''] = await lab.prints(/The network has changed\.\nViewers: (\S+)\n/)
    expect(next).toBe(first.replace(address, '10.78.0.99'))
    expect(on('phone', process.execPath, '-e', `fetch('${next}').then((page) => console.log(page.ok))`)).toContain(
      'true'
    )
  } finally {
    await stopProgram(lab)
    network.remove()
  }
})
