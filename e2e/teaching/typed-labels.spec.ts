/** Labels of a small ring, such as K54 and N8, typed into the key field or the palette. */
import { expectClean } from '../window/axe'
import { expect, test } from '../window/test'
import { startPaperRing } from './paper-ring'

test.beforeEach(({ win }) => startPaperRing(win))

test('Get K54 offers the key with that label, the id, and the name', { tag: '@ci' }, async ({ win, page }) => {
  const dialog = win.dialog('What do you mean by K54?')
  await win.request('Get', 'K54')
  await expect(dialog.locator('.label-meanings > *')).toHaveText([
    'Get “willow” the key at K54',
    'Look up id 54 finds its owner',
    'Get “K54” as a name, which hashes to K10'
  ])
  await expectClean(win, 'the meanings of a label')
  await page.keyboard.press('Enter')
  await expect(win.inspector).toContainText('value of willow')

  await win.click('08')
  await win.request('Get', 'K54')
  await dialog.getByRole('button', { name: /^Look up/ }).click()
  await expect(win.outcome).toContainText('K54 belongs to N56')
  await expect(win.ring.locator('[data-hop]')).toHaveCount(2)
})

test('a put or delete changes nothing until the meaning is chosen', async ({ win, lab }) => {
  const keys = async () => (await lab.call('key.list', { sort: 'id' })).rows.map(({ key, id }) => `${key} ${id}`)
  const before = await keys()
  await win.request('Delete', 'K54')
  await expect(win.button(/^Delete “willow”/)).toBeVisible()
  await win.escape()
  expect(await keys()).toEqual(before)
  await win.request('Delete', 'K54')
  await win.button(/^Delete “willow”/).click()
  await expect.poll(keys).toEqual(before.slice(0, -1))

  await win.request('Put', 'k60', { value: 'new' })
  await win.button(/a new key at K60$/).click()
  await expect.poll(keys).toContainEqual(expect.stringMatching(/^key-\d+ 3c$/))

  // Once a key has the name, the name is no label.
  await win.request('Put', 'K54', { value: 'named' })
  await win.button(/^Put “K54” as a name/).click()
  await expect.poll(keys).toContain('K54 0a')
  await win.request('Get', 'K54')
  await expect(win.inspector).toContainText('named')
})

test('N8 offers the node, and the palette finds a label’s key and lookup', async ({ win, page }) => {
  await win.request('Get', 'N8')
  await win.button(/^Show N8/).click()
  await expect(win.inspector.getByRole('heading', { name: 'N8', exact: true })).toBeVisible()
  await page.keyboard.press('Control+k')
  const palette = win.dialog('Search or run a command')
  await palette.getByRole('combobox').fill('K54')
  await expect(palette.getByRole('option')).toHaveText([/^Look up id 54/, /^willow/])
  await page.keyboard.press('Enter')
  await expect(win.outcome).toContainText('K54 belongs to N56')
})

test('dismissing the question reopens the put, with its key selected', async ({ win, lab, page }) => {
  const dialog = win.dialog('What do you mean by N8?')
  for (const [key, dismiss] of Object.entries({
    escape: () => page.keyboard.press('Escape'),
    button: () => dialog.getByRole('button', { name: 'Close' }).click(),
    backdrop: () => page.mouse.click(20, 400)
  })) {
    await win.request('Put', 'N8', { value: 'typed' })
    await expect(win.button(/^Show N8/)).toBeFocused()
    await dismiss()
    await expect(page.getByRole('textbox', { name: 'Value' })).toHaveValue('typed')
    await page.keyboard.type(`${key}\n`)
    await expect.poll(async () => (await lab.call('key.get', { key })).value?.data).toBe('typed')
  }
})
