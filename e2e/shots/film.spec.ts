/** The README's film and the pictures of slow motion: a key is put, taken over by a new node, and survives its crash. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { CDPSession, Page } from '@playwright/test'
import sharp from 'sharp'
import { MAX_MESSAGE_MS } from '../../src/shared/ring/limits'
import type { LabWindow } from '../window/lab-window'
import { RING_16 } from '../window/ring'
import { expect, test } from '../window/test'

const SIZE = { width: 1280, height: 800 }
const SHOWN = { width: 1120, height: 700 }
const FRAME_MS = 125
const KEY = 'watermelon'

test.use({ seed: { ...RING_16, replicas: 3 }, messageMs: 800, colorScheme: 'dark', viewport: SIZE })
test.describe.configure({ timeout: 600_000 })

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

/** Waits for a beat of the narration, and saves the stage as a picture for the docs. */
async function picture({ page }: LabWindow, beat: string, name: string): Promise<void> {
  const closeUp = page.getByTestId('live-close-up')
  await page.waitForFunction((kind) => document.querySelector(`[data-beat="${kind}"]`) !== null, beat)
  // The keys should be half-way.
  if (beat === 'copying') await sleep(MAX_MESSAGE_MS * 0.6)
  const { x, y, width, height } = (await page.getByTestId('stage').boundingBox())!
  await page.screenshot({ path: `docs/images/${name}.png`, clip: { x: x + (width - 820) / 2, y, width: 820, height } })
  expect(await closeUp.getAttribute('data-beat')).toBe(beat)
}

/** Sends a request, and waits until its route has been drawn. */
async function request(win: LabWindow, operation: 'Put' | 'Get'): Promise<void> {
  const step = win.page.locator('[data-route-step]')
  await win.request(operation, KEY, { value: 'green' })
  await win.page.mouse.move(0, 0)
  await expect(step.first()).toBeAttached()
  await expect(step).toHaveCount(0)
}

async function join(win: LabWindow): Promise<void> {
  await win.chooseFromMenu('More ways to add nodes', 'At a chosen id…')
  await win.page.getByRole('dialog').getByLabel('Id', { exact: true }).fill(KEY)
  await win.page.keyboard.press('Enter')
  await win.page.mouse.move(0, 0)
  await expect(win.slowMotion).toBeAttached()
}

async function crash(win: LabWindow, owner: string): Promise<void> {
  await win.select(owner)
  await win.inspector.getByRole('button', { name: /^Crash/ }).click()
  await win.inspector.getByRole('button', { name: /^Close/ }).click()
  await win.page.mouse.move(0, 0)
  await expect(win.slowMotion).toBeAttached()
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

test('records the animation of a put, a join, a crash and a get', { tag: '@served' }, async ({ win, lab }) => {
  const { page } = win
  await page.mouse.move(0, 0)
  const film = await Film.begin(page)
  // Unlike a test, a film depends on wall-clock timing.
  await sleep(1200)
  await request(win, 'Put')
  await win.inspector.getByRole('button', { name: /^Close/ }).click()
  await win.button('Add node').click()
  await page.mouse.move(0, 0)
  await expect(win.slowMotion).toBeAttached()
  await expect(win.slowMotion).toHaveCount(0)
  await sleep(1500)
  await crash(win, (await lab.call('key.history', { key: KEY })).row!.owner)
  await expect(win.slowMotion).toHaveCount(0)
  await expect(win.health).toHaveText('16 nodes · ring ideal · 201 keys, 3 copies each')
  await sleep(1500)
  await request(win, 'Get')
  await sleep(2500)
  const shown = paced(await film.stop())
  expect(shown.length).toBeGreaterThan(15)
  const frames = await Promise.all(
    shown.map(({ png }) => sharp(png).resize(SHOWN).png({ compressionLevel: 0 }).toBuffer())
  )
  await sharp(frames, { join: { animated: true } })
    .webp({ quality: 80, effort: 2, loop: 0, delay: shown.map(({ ms }) => ms) })
    .toFile('docs/images/film.webp')
})

test.describe('at the slowest speed', () => {
  test.use({ messageMs: MAX_MESSAGE_MS, colorScheme: 'light', viewport: { width: 1280, height: 860 } })

  test('takes the pictures of a join and a crash for the page on slow motion', async ({ win, lab }) => {
    await request(win, 'Put')
    await win.inspector.getByRole('button', { name: /^Close/ }).click()
    await join(win)
    await picture(win, 'copying', 'slow-join-copy')
    await picture(win, 'owner', 'slow-join-owner')
    await win.page.keyboard.press('Escape')
    await expect(win.health).toHaveText('17 nodes · ring ideal · 201 keys, 3 copies each')
    // The page describes a crash after the spare copy has been deleted.
    await expect.poll(async () => (await lab.call('key.history', { key: KEY })).row!.holders).toHaveLength(3)
    await crash(win, (await lab.call('key.history', { key: KEY })).row!.owner)
    await picture(win, 'refused', 'slow-crash-refused')
    await picture(win, 'owner', 'slow-crash-owner')
  })
})
