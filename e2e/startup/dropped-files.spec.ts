/** A dropped file goes to the part of the window that can read it. */
import { readFileSync } from 'node:fs'
import { dropFile } from '../window/drop'
import { expect, test } from '../window/test'

test(
  'a key file opens the import dialog, and replaces the file in an open one',
  { tag: '@ci' },
  async ({ win, lab }) => {
    const dialog = win.dialog('Import keys')
    await dropFile(win.ring, 'first.json', '{"unwanted": "1"}')
    await expect(dialog).toContainText('first.json')
    await dropFile(dialog, 'keys.csv', 'key,value\ndropped,1')
    await expect(dialog).toContainText('keys.csv')
    await dialog.getByRole('button', { name: 'Import', exact: true }).click()
    const keys = async () => (await lab.call('key.list', { limit: 1000 })).rows.map(({ key }) => key)
    await expect.poll(keys).toContain('dropped')
    expect(await keys()).not.toContain('unwanted')
  }
)

test('a file in UTF-16 or Latin-1 is recognized by its content', async ({ win }) => {
  const frame = win.page.locator('.frame')
  const scenario = readFileSync('resources/scenarios/hung-owner.jsonc', 'utf8')
  await dropFile(frame, 'wide.json', Buffer.from(`\ufeff${scenario}`, 'utf16le'))
  await expect(win.panel('Scenarios')).toContainText('The owner of apple hangs.')
  await dropFile(frame, 'users.json', Buffer.from('{"ada": {"town": "Genève"}}', 'latin1'))
  await expect(win.messages).toContainText('users.json looks like a key file')
})

test('a scenario, a recording and a lesson open, and other files are explained', async ({ win, lab }) => {
  const frame = win.page.locator('.frame')
  await dropFile(frame, 'mine.json', readFileSync('resources/scenarios/hung-owner.jsonc', 'utf8'))
  await expect(win.panel('Scenarios')).toContainText('The owner of apple hangs.')
  await dropFile(frame, 'node.py', 'import json')
  await expect(win.messages.getByRole('button', { name: 'Build Chord' })).toBeVisible()
  await dropFile(frame, 'users.json', '{"ada": {"born": 1815}}')
  await expect(win.messages).toContainText('users.json looks like a key file, but the value of "ada" is an object')
  await dropFile(frame, 'notes.pdf', '%PDF')
  await expect(win.messages).toContainText('notes.pdf is not a snapshot')
  await dropFile(frame, 'run.json', (await lab.call('record.export', { format: 'snapshot' })).text)
  await expect(win.banner).toContainText('Viewing run.json')
  await win.page.keyboard.press('l')
  await dropFile(frame, 'lesson.jsonc', readFileSync('resources/lessons/1-hashing.jsonc', 'utf8'))
  await win.page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
  await expect(win.page.getByRole('region', { name: 'Lesson: Hashing on a circle' })).toBeVisible()
})
