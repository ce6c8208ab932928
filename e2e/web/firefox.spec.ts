/** The main workflow in the HTML file, in the system's Firefox. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import type { KeyInput, Page } from 'puppeteer-core'
import { snapshotSchema } from '../../src/shared/formats/snapshot'
import { changeOf } from '../../src/main/recorder/checksum'
import { openFirefox } from '../harness/firefox'
import { EDITOR_URL, WEB_URL } from '../harness/web'
import { onTick, REFERENCE, replaceCode } from '../window/editor'
import { hashId, ownerOf } from '../window/ring'
import { typeAroundMarks } from '../window/typing'
import { USUAL_HEALTH } from './test'

const HEALTH = '[data-testid=health]'
const CAPTION = '[data-testid=caption]'
const RUNNING = '[data-testid=ring] [data-node][data-state=running]'

const expectText = (page: Page, selector: string, text: string, timeout = 60_000) =>
  expect
    .poll(() => page.$$eval(selector, (all) => all.map((one) => one.textContent).join()), { timeout })
    .toContain(text)

const runningNodes = (page: Page) =>
  page.$$eval(RUNNING, (discs) => discs.map((disc) => disc.getAttribute('data-node') ?? ''))

async function chord(page: Page, modifier: 'Control' | 'Shift', key: KeyInput): Promise<void> {
  await page.keyboard.down(modifier)
  await page.keyboard.press(key)
  await page.keyboard.up(modifier)
}

test('the editor stops a loop, passes the levels and keeps the code in Firefox', async () => {
  test.setTimeout(600_000)
  const browser = await openFirefox()
  try {
    const page = await browser.newPage()
    const shows = (selector: string, text: string) => expectText(page, selector, text, 240_000)
    const run = async (source: string) => {
      await page.$eval('.cm-content', replaceCode, source)
      await chord(page, 'Control', 'Enter')
    }
    await page.goto(EDITOR_URL)
    await shows('.workspace', 'must create the ring')
    await run(onTick('while True: pass'))
    await shows('.line-fault', 'while True: pass')
    await run(REFERENCE)
    await shows('.workspace', '5 of 5 levels passed')
    await shows(HEALTH, '6 nodes · ring ideal')
    await page.reload()
    await shows('.cm-content', 'A reference solution')
  } finally {
    await browser.close()
  }
})

test('the editor still runs the code after many restarts of Python in Firefox', async () => {
  test.setTimeout(600_000)
  const browser = await openFirefox()
  try {
    const page = await browser.newPage()
    await page.goto(EDITOR_URL)
    await expectText(page, '.workspace', 'must create the ring')
    for (let run = 0; run < 30; run++) {
      await page.$eval('.cm-content', replaceCode, `raise ValueError("run %d failed" % ${run})`)
      for (let press = 0; press < 3; press++) await chord(page, 'Control', 'Enter')
      await expectText(page, '.workspace', `run ${run} failed`)
    }
  } finally {
    await browser.close()
  }
})

test('keys on and beside marked lines edit the text as they edit plain text in Firefox', async () => {
  test.setTimeout(600_000)
  const browser = await openFirefox()
  try {
    const page = await browser.newPage()
    await page.goto(EDITOR_URL)
    await expectText(page, '.workspace', 'must create the ring')
    await typeAroundMarks(page)
  } finally {
    await browser.close()
  }
})

test('the main job in Firefox', async () => {
  const downloads = test.info().outputPath('downloads')
  mkdirSync(downloads, { recursive: true })
  const browser = await openFirefox({ 'browser.download.folderList': 2, 'browser.download.dir': downloads })
  try {
    const page = await browser.newPage()
    page.setDefaultTimeout(60_000)
    const errors: unknown[] = []
    page.on('pageerror', (error) => errors.push(error))
    await page.goto(WEB_URL)
    await expectText(page, HEALTH, USUAL_HEALTH)

    await test.step('a node joins, and another crashes', async () => {
      // This caption lasts about a second, so polling from outside the page can miss it.
      const isNotifying = (selector: string) =>
        document.querySelector(selector)?.textContent?.includes('I may be your predecessor')
      await Promise.all([page.waitForFunction(isNotifying, { polling: 'mutation' }, CAPTION), page.keyboard.press('n')])
      await expectText(page, HEALTH, '17 nodes · ring ideal')
      await page.keyboard.press('ArrowDown')
      await page.waitForSelector('[aria-label=Inspector]')
      await page.keyboard.press('x')
      await page.waitForSelector('[data-labelled]')
      await page.keyboard.press('Escape')
      await expectText(page, HEALTH, USUAL_HEALTH)
      await page.keyboard.press('Escape')
    })

    await test.step('the window goes back to before the crash, and returns', async () => {
      await expect(async () => {
        await chord(page, 'Shift', 'ArrowLeft')
        await expectText(page, '[data-testid=live-pill]', 'PAST')
        await page.waitForSelector('[data-testid=ring] [data-state=crashed]', { hidden: true, timeout: 1000 })
      }).toPass({ timeout: 90_000 })
      await page.keyboard.press('l')
      await page.waitForSelector('[data-testid=ring] [data-state=crashed]')
    })

    await test.step('a key is looked up', async () => {
      const owner = ownerOf(await runningNodes(page), hashId('user:0007'))
      await page.locator('form[aria-label=Request] input[aria-label=Key]').fill('user:0007')
      await page.keyboard.press('Enter')
      await expectText(page, CAPTION, `found at ${owner.slice(0, 4)}`)
    })

    await test.step('a value that is typed after Tab keeps its first character', async () => {
      await page.keyboard.press('Tab')
      await page.keyboard.type('navy')
      await page.keyboard.press('Enter')
      await expectText(page, CAPTION, 'stored at')
      await page.keyboard.press('Enter')
      await expectText(page, CAPTION, 'navy')
    })

    await test.step('a snapshot is downloaded, and a second worker opens it', async () => {
      await chord(page, 'Control', 'e')
      const read = () => readFileSync(join(downloads, readdirSync(downloads)[0] ?? ''), 'utf8')
      await expect(() => expect(snapshotSchema.parse(JSON.parse(read())).nodes).toHaveLength(17)).toPass({
        timeout: 90_000
      })
      expect(changeOf(JSON.parse(read()))).toBeUndefined()
      await page.$eval(
        '.frame',
        (frame, text) => {
          const dataTransfer = new DataTransfer()
          dataTransfer.items.add(new File([text], 'dropped.json'))
          frame.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }))
        },
        read()
      )
      await expectText(page, '.banner', 'Viewing dropped.json')
    })
    expect(errors).toEqual([])
  } finally {
    await browser.close()
  }
})
