/** The header, captions, walkthroughs, the timeline and dialogs count the same nodes. */
import { chooseFile } from '../window/choose-file'
import type { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

async function expectJoined(win: LabWindow, count: number) {
  const title = `${count} nodes joined`
  await win.expectIdeal(8 + count)
  await win.replay(title)
  await expect(win.page.getByRole('group', { name: `Walkthrough: ${title}` })).toBeVisible()
  await win.button('Skip to live').click()
  await expect(win.outcome).toContainText(title)
  await win.showTab('Timeline')
  await expect(win.page.getByTestId('lanes').locator('[data-mark] > title').last()).toHaveText(title)
}

test('five quick joins have one count', async ({ win }) => {
  // From within the page, because a busy test runner can take seconds between two keys.
  await win.page.evaluate(async () => {
    for (let i = 0; i < 5; i++) {
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'n', code: 'KeyN', bubbles: true }))
      await new Promise((resolve) => setTimeout(resolve, 200))
    }
  })
  await expectJoined(win, 5)
})

test('adding 50 nodes is one episode, also after a reload', async ({ win }) => {
  await win.command('Add many')
  await win.page.getByRole('dialog').locator('input').first().fill('50')
  await win.page.keyboard.press('Enter')
  await expectJoined(win, 50)
  await win.page.reload()
  await expect(win.outcome).toContainText('50 nodes joined')
})

test('New ring and Restore leave out the nodes that are down', async ({ win, lab, seed }) => {
  for (const node of seed.ids.slice(0, 2)) await lab.call('node.leave', { node })
  await win.expectIdeal(6)
  await win.chooseFromMenu('More', 'New ring…')
  await expect(win.dialog('New ring')).toContainText('with its 6 live nodes')
  await win.escape()

  const buffer = Buffer.from(JSON.stringify(await lab.call('snapshot.export', {})))
  await chooseFile(win.page, () => win.chooseFromMenu('More', 'Open snapshot…'), {
    name: 'ring.torus.json',
    mimeType: 'application/json',
    buffer
  })
  await win.button('Restore as live ring').click()
  const question = win.page.getByRole('alertdialog')
  await expect(question).toContainText('6 nodes with the same ids and 60 keys will start')
  await question.getByRole('button', { name: 'Restore', exact: true }).click()
  await expect(win.messages).toContainText('Restored 6 nodes')
})
