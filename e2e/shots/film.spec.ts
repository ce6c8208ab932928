/** The README's film: a user adds a node to a real lab, watches the join, and crashes the successor during a second one. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { CDPSession, Page } from '@playwright/test'
import sharp from 'sharp'
import { RING_16 } from '../window/ring'
import { expect, test } from '../window/test'

const SIZE = { width: 1280, height: 800 }
const SHOWN = { width: 1120, height: 700 }
const FRAME_MS = 125

test.use({ seed: { ...RING_16, replicas: 3 }, messageMs: 800, colorScheme: 'dark', viewport: SIZE })
test.describe.configure({ timeout: 240_000 })

interface Frame {
  atMs: number
  png: Buffer
}

/** Frames as the browser draws them, from now on until `stop`. */
class Film {
  readonly frames: Frame[] = []
  readonly #session: CDPSession

  private constructor(session: CDPSession) {
    this.#session = session
  }

  static async begin(page: Page): Promise<Film> {
    const film = new Film(await page.context().newCDPSession(page))
    film.#session.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
      film.frames.push({ atMs: (metadata.timestamp ?? 0) * 1000, png: Buffer.from(data, 'base64') })
      void film.#session.send('Page.screencastFrameAck', { sessionId })
    })
    await film.#session.send('Page.startScreencast', { format: 'png', everyNthFrame: 2 })
    return film
  }

  async stop(): Promise<Frame[]> {
    await this.#session.send('Page.stopScreencast')
    return this.frames
  }
}

/** The newest frame drawn by each tick of the film. Consecutive equal frames merge into one longer frame. */
function paced(frames: readonly Frame[]): { png: Buffer; ms: number }[] {
  const first = frames[0]?.atMs ?? 0
  const lengthMs = (frames.at(-1)?.atMs ?? 0) - first
  const shown: { png: Buffer; ms: number }[] = []
  for (let at = 0; at <= lengthMs; at += FRAME_MS) {
    const frame = frames.filter(({ atMs }) => atMs - first <= at).at(-1)
    if (frame === undefined) break
    const last = shown.at(-1)
    if (last?.png === frame.png) last.ms += FRAME_MS
    else shown.push({ png: frame.png, ms: FRAME_MS })
  }
  return shown
}

test('records the animation of a join and a crash for the docs', { tag: '@served' }, async ({ win }) => {
  const { page } = win
  await page.mouse.move(0, 0)
  const film = await Film.begin(page)
  // Unlike a test, a film depends on wall-clock timing.
  await sleep(1200)
  await win.button('Add node').click()
  await expect(win.slowMotion).toBeAttached()
  await expect(win.slowMotion).toHaveCount(0)
  await sleep(2000)
  await win.button('Add node').click()
  await page.waitForFunction(() =>
    [...document.querySelectorAll('[data-labelled]')].some(({ textContent }) => textContent === 'notify')
  )
  await page.locator('[data-close-up]').last().click()
  await win.inspector.getByRole('button', { name: /^Crash/ }).click()
  await win.inspector.getByRole('button', { name: /^Close/ }).click()
  await page.mouse.move(0, 0)
  await expect(win.slowMotion).toHaveCount(0, { timeout: 120_000 })
  await expect(win.health).toHaveText('17 nodes · ring ideal · 200 keys, 3 copies each')
  await sleep(2500)
  const shown = paced(await film.stop())
  expect(shown.length).toBeGreaterThan(15)
  const frames = await Promise.all(shown.map(({ png }) => sharp(png).resize(SHOWN).png().toBuffer()))
  await sharp(frames, { join: { animated: true } })
    .webp({ quality: 80, effort: 4, loop: 0, delay: shown.map(({ ms }) => ms) })
    .toFile('docs/images/film.webp')
})
