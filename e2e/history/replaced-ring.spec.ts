/** What the window says before another ring replaces the live one, and what its inspector shows afterwards. */
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { RING_8 } from '../window/ring'
import { expect, seedLab, test } from '../window/test'
import { momentLink, openFile, plainSnapshot, rewindTo } from './shown-ring'

const [FIRST = ''] = RING_8.ids

const confirm = (win: LabWindow, verb: string) =>
  win.page.getByRole('alertdialog').getByRole('button', { name: verb, exact: true }).click()

async function startFrom(win: LabWindow, link: string): Promise<void> {
  await rewindTo(win, link)
  await win.button('Start from here…').click()
  await confirm(win, 'Start from here')
  await expect(win.messages).toContainText('Started 8 nodes')
}

/** Each prepares itself before the put, and returns the function that replaces the ring. */
const REPLACEMENTS: Record<string, (win: LabWindow, lab: SocketClient) => Promise<() => Promise<unknown>>> = {
  'Start from here': async (win, lab) => {
    const link = await momentLink(lab)
    return () => startFrom(win, link)
  },
  'a restore by another client': async (_, lab) => () => seedLab(lab, RING_8),
  Reset: async (win) => async () => {
    await win.command('Reset the lab')
    await confirm(win, 'Reset')
  },
  'the return from a temporary ring': async (win, lab) => {
    await lab.call('snapshot.restore', { text: await plainSnapshot(lab), confirm: true, aside: true })
    await expect(win.banner).toContainText('This is a temporary ring')
    await win.expectIdeal(8)
    return () => win.button('Bring it back').click()
  }
}

for (const [name, prepare] of Object.entries(REPLACEMENTS))
  for (const isPinned of name === 'Start from here' ? [false, true] : [true])
    test(`${name} closes the ${isPinned ? 'pinned ' : ''}inspector of a put`, async ({ win, lab }) => {
      const replace = await prepare(win, lab)
      await win.request('Put', 'colour', { value: 'blue' })
      await expect(win.inspector).toContainText('Stored at')
      if (isPinned) await win.button('Pin the inspector').click()
      await replace()
      await expect(win.inspector).toHaveCount(0)
    })

test('a selected node or key stays selected after Start from here', async ({ win, lab }) => {
  await win.select(FIRST)
  await startFrom(win, await momentLink(lab))
  await win.expectIdeal(8)
  await expect(win.inspector.getByRole('heading', { name: FIRST.slice(0, 4), exact: true })).toBeVisible()
  await win.command('user:0007')
  const key = win.inspector.getByRole('heading', { name: 'user:0007' })
  await expect(key).toBeVisible()
  await win.messages
    .getByRole('button', { name: 'Dismiss' })
    .evaluateAll((all) => all.forEach((one) => (one as HTMLElement).click()))
  await startFrom(win, await momentLink(lab))
  await expect(key).toBeVisible()
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('value of user:0007')
})

test('Start from here and Restore count a hung node in both rings', async ({ win, lab }) => {
  await lab.call('node.hang', { node: FIRST })
  await win.expectState(FIRST, 'hung')
  const bothCounts = /The live ring of 8 nodes .* 8 nodes with the same ids/
  const link = await momentLink(lab)
  await openFile(win, await plainSnapshot(lab))
  await win.button('Restore as live ring').click()
  await expect.soft(win.page.getByRole('alertdialog')).toContainText(bothCounts)
  await confirm(win, 'Cancel')
  await win.banner.getByRole('button', { name: 'Return to live' }).click()
  await rewindTo(win, link)
  await win.button('Start from here…').click()
  await expect(win.page.getByRole('alertdialog')).toContainText(bothCounts)
  await confirm(win, 'Start from here')
  await expect(win.messages).toContainText('Started 8 nodes')
})

test('Reset deletes the keys and keeps the events, as it says', async ({ win, lab }) => {
  const { seq } = await lab.call('lab.state', {})
  await win.command('Reset the lab')
  await expect(win.page.getByRole('alertdialog')).toContainText('Every node stops and all keys are deleted.')
  await confirm(win, 'Reset')
  await expect.poll(async () => (await lab.call('lab.state', {})).keys).toBe(0)
  expect((await lab.call('events.page', { beforeSeq: seq + 1, limit: 1 })).events).toHaveLength(1)
})
