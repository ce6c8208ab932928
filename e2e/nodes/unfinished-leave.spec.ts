/**
 * Operations that did not finish, by keyboard: a leave whose keys no node takes, and a write with an unknown outcome.
 */
import type { Page } from '@playwright/test'
import type { Reply } from '../../src/shared/api/contract'
import type { SocketClient } from '../window/client'
import { expectClean } from '../window/axe'
import { RING_8, keysOf } from '../window/ring'
import { expect, test } from '../window/test'

const LEAVER = RING_8.ids[4] ?? ''
const keys = keysOf(RING_8, LEAVER).length
const REASON = 'no successor took the range'

/** From the next page load on, answers a command with `reply` for `times` calls, without forwarding it to the lab. */
async function answerInstead(page: Page, command: string, times: number, reply: Reply): Promise<void> {
  let left = times
  await page.routeWebSocket(/\/door$/, (socket) => {
    const server = socket.connectToServer()
    server.onMessage((data) => socket.send(data))
    socket.onMessage((data) => {
      const frame = JSON.parse(String(data)) as { t: string; id: number; command?: string }
      if (frame.command !== command || left === 0) return server.send(data)
      left--
      socket.send(JSON.stringify({ t: 'reply', id: frame.id, reply }))
    })
  })
  await page.reload()
}

async function leaveUnfinished(page: Page, lab: SocketClient, times: number): Promise<void> {
  const { view } = await lab.call('node.detail', { node: LEAVER })
  const unfinished = { reason: REASON, keys }
  await answerInstead(page, 'node.leave', times, { ok: true, value: { node: view, keysHandedOver: 0, unfinished } })
}

for (const colorScheme of ['dark', 'light'] as const)
  test.describe(colorScheme, () => {
    test.use({ colorScheme, contextOptions: { reducedMotion: 'reduce' } })

    test(`a leave whose keys no node takes asks for confirmation, ${colorScheme}`, async ({ win, lab, page }) => {
      await leaveUnfinished(page, lab, 3)
      await win.expectIdeal(8)
      const { keyboard } = page
      const question = page.getByRole('alertdialog', { name: `${LEAVER.slice(0, 4)} cannot leave` })
      await win.select(LEAVER)
      await keyboard.press('v')
      await expect(question).toContainText(`${REASON}. It is still serving`)
      await expect(question).toContainText(`${keys} keys will be lost`)
      await expectClean(win, 'question')
      await keyboard.press('Escape')
      await expect(question).toBeHidden()
      await win.expectState(LEAVER, 'running')

      await keyboard.press('v')
      await question.getByRole('button', { name: 'Try again' }).press('Enter')
      await expect(question).toBeVisible()
      await question.getByRole('button', { name: `Leave and lose ${keys} keys` }).press('Enter')
      await win.expectState(LEAVER, 'crashed')
      await expect(win.health).toContainText(new RegExp(`\\b${keys} (keys )?lost`))
    })

    test(`an unfinished leave can be retried, ${colorScheme}`, async ({ win, lab, page }) => {
      await leaveUnfinished(page, lab, 1)
      await win.expectIdeal(8)
      await win.select(LEAVER)
      await page.keyboard.press('v')
      await page.getByRole('alertdialog').getByRole('button', { name: 'Try again' }).press('Enter')
      await win.expectState(LEAVER, 'left')
      await expect(win.outcome).toContainText(`${LEAVER.slice(0, 4)} left. It handed its ${keys} keys to`)
    })
  })

test('a write that may have taken effect is distinguished from one that failed', async ({ win, page }) => {
  const message = 'put maybe: no answer from its owner, which may have stored it'
  await answerInstead(page, 'key.put', 1, { ok: false, error: { code: 'in-doubt', message } })
  await win.expectIdeal(8)
  await win.request('Put', 'maybe', { value: '1' })
  await expect(win.outcome.getByRole('alert')).toHaveText(
    `Outcome unknown · ${message.charAt(0).toUpperCase()}${message.slice(1)}`
  )
  await expectClean(win, 'outcome unknown')
  await win.request('Put', 'maybe', { value: '1' })
  await expect(win.outcome).toContainText('stored at')
})
