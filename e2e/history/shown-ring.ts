/** Makes the window show another ring than the live one: a past moment, a plain snapshot, or a recording. */
import { expect } from '@playwright/test'
import { TEST_DEADLINE_MS } from '../../src/main/util/test/deadline'
import type { SocketClient } from '../window/client'
import { dropFile } from '../window/drop'
import type { LabWindow } from '../window/lab-window'

/** A link to the present moment of the lab, as the hash of the window's address. */
export async function momentLink(lab: SocketClient): Promise<string> {
  const { atMs, startedAt } = await lab.call('lab.state', {})
  // A link to the very end of the recording shows the present.
  await expect.poll(async () => (await lab.call('record.info', {})).toMs).toBeGreaterThan(atMs + 100)
  return `#/moment/${Math.ceil(atMs)}@${Math.round(startedAt).toString(36)}`
}

export async function rewindTo(win: LabWindow, link: string): Promise<void> {
  // A window that lags behind the lab does not have the moment yet.
  await expect(async () => {
    await win.page.evaluate((hash) => void (location.hash = hash), link)
    await expect(win.banner).toContainText(/Viewing \d\d:/, { timeout: 2000 })
  }).toPass({ timeout: TEST_DEADLINE_MS })
}

/** Rewinds by one event. */
export async function rewind(win: LabWindow): Promise<void> {
  await win.command('Previous event')
  await expect(win.banner).toContainText(/Viewing \d\d:/)
}

export async function openFile(win: LabWindow, text: string): Promise<void> {
  await dropFile(win.page.locator('.frame'), 'earlier.torus.json', text)
  await expect(win.banner).toContainText('Viewing earlier.torus.json')
}

export const plainSnapshot = async (lab: SocketClient): Promise<string> =>
  JSON.stringify(await lab.call('snapshot.export', {}))
