/** What a lesson grades and stores is what the student sees. */
import { readFile } from 'node:fs/promises'
import type { Locator } from '@playwright/test'
import type { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

async function begin(win: LabWindow, title: string): Promise<Locator> {
  await win.command(title)
  await win.button('Begin').click()
  const lesson = win.page.getByRole('region', { name: `Lesson: ${title}` })
  await expect(lesson).toContainText('Answer first')
  return lesson
}

/** Answers the first step of the lesson on copies correctly, goes on, and clicks the lesson's close button. */
async function closeAfterOneStep(win: LabWindow): Promise<Locator> {
  const lesson = await begin(win, 'Copies and quorums')
  await lesson.getByLabel('Number of keys').fill('8')
  await win.button('Crash 5e91').click()
  await win.button('Next').click()
  await win.button('Close the lesson').click()
  return win.page.getByRole('alertdialog')
}

async function openList(win: LabWindow): Promise<Locator> {
  const panel = win.page.getByRole('complementary', { name: 'Lessons' })
  if (!(await panel.isVisible())) await win.barButton('Lessons').click()
  return panel
}

test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: 'reduce' }))

test('a name that is typed after a lesson takes its results, and the next name does not', async ({ win, page }) => {
  await (await closeAfterOneStep(win)).getByText('Close', { exact: true }).click()
  await expect(win.messages).toContainText('Your ring is back')
  const panel = await openList(win)
  const entry = panel.getByRole('button', { name: /^6 Copies and quorums/ })
  const name = panel.getByLabel('Your name')
  await expect(entry).toContainText('1 of 1 right')
  await name.pressSequentially('Ada')
  await expect(entry).toContainText('1 of 1 right')

  const download = page.waitForEvent('download')
  await panel.getByRole('button', { name: 'Export results' }).click()
  const [, ...rows] = (await readFile(await (await download).path(), 'utf8')).trim().split('\n')
  expect(rows).toEqual([expect.stringMatching(/^Ada,copies,One copy,8,8 keys,yes,/)])

  await name.clear()
  await name.pressSequentially('Ben')
  await expect(entry).toContainText('5 min')
  await name.fill('Ada')
  await expect(entry).toContainText('1 of 1 right')
})

test('a name keeps the results through a reload while the caret is still in its field', async ({ win, page }) => {
  await (await closeAfterOneStep(win)).getByText('Close', { exact: true }).click()
  await expect(win.messages).toContainText('Your ring is back')
  await (await openList(win)).getByLabel('Your name').pressSequentially('Ada')
  await page.reload()
  await win.expectIdeal(8)
  const panel = await openList(win)
  await expect(panel.getByLabel('Your name')).toHaveValue('Ada')
  await expect(panel.getByRole('button', { name: /^6 Copies and quorums/ })).toContainText('1 of 1 right')
})

test('a lesson that is closed half-way says that it will start again, and does', async ({ win }) => {
  const question = await closeAfterOneStep(win)
  await expect(question).toContainText('starts again at step 1')
  await question.getByText('Close', { exact: true }).click()
  await expect(win.messages).toContainText('Your ring is back')
  await expect(await begin(win, 'Copies and quorums')).toContainText('Step 1 of 5')
})

test('a rejected or deleted number is not graded', async ({ win }) => {
  const lesson = await begin(win, 'Copies and quorums')
  const field = lesson.getByLabel('Number of keys')
  const submit = win.button('Crash 5e91')
  await field.pressSequentially('120/9')
  await expect(lesson).toContainText('Not a number of 0 or more: 120/9')
  await expect(submit).toBeDisabled()
  await field.fill('7')
  await expect(submit).toBeEnabled()
  await field.clear()
  await expect(submit).toBeDisabled()
  await field.pressSequentially('13.0')
  await expect(field).toHaveValue('13.0')
  await submit.click()
  await expect(lesson).toContainText('You said “13”')
})

test('a rejected position is not graded, and a click on the ring replaces a typed one', async ({ win, page }) => {
  const lesson = await begin(win, 'Hashing on a circle')
  const field = lesson.getByLabel('Position, in hex digits')
  await field.pressSequentially('2bx')
  await expect(win.button('Show')).toBeDisabled()
  await expect(page.locator('[data-answer]')).toHaveCount(0)
  await field.fill('2b')
  await expect(lesson).toContainText('Marked at 2b00')
  const point = await win.centreOf('8f22'.padEnd(40, '0'))
  await win.clickAt(point)
  await expect(lesson).toContainText('Marked at 8f')
  await expect(field).toHaveValue('')
})
