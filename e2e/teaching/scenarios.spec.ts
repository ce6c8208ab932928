/**
 * Scenarios in the window: errors while editing, a run with captions and a verdict, and recording the user's actions.
 */
import { expectClean } from '../window/axe'
import { expect, test } from '../window/test'

test('a scenario is edited with its errors located, run to its verdict, and recorded from the user’s actions', async ({
  win,
  lab
}) => {
  const { page } = win
  await win.showTab('Scenarios')
  const text = page.getByRole('textbox', { name: 'Scenario text' })
  const side = page.getByRole('group', { name: 'Errors and run' })
  const tools = page.getByRole('group', { name: 'Scenario' })
  await page.getByRole('list', { name: 'Built-in scenarios' }).getByRole('button').first().click()
  await expect(text).not.toHaveValue('')
  await expect(side).toContainText('No errors found.')

  await text.fill('{\n  "name": "Mine",\n  "nodes": 3,\n  "steps": [{ "crush": "n1" }]\n}')
  const errors = side.getByRole('list', { name: 'Errors' })
  await expect(errors).toContainText(/line 4, column \d+: .*crush/)
  await expect(tools.getByRole('button', { name: 'Run' })).toBeDisabled()
  await errors.getByRole('button').first().press('Enter')
  await expect(text).toBeFocused()
  await expectClean(win, 'a scenario with an error')

  await text.fill(
    '{\n  "name": "Mine",\n  "nodes": 3,\n  "steps": [\n    { "caption": "One goes.", "crash": "n1" },\n    { "expect": { "live": 2, "withinMs": 20000 } }\n  ]\n}'
  )
  await expect(side).toContainText('No errors found.')
  await tools.getByRole('button', { name: 'Run' }).press('Enter')
  await page.getByRole('alertdialog', { name: 'Run “Mine”?' }).getByRole('button', { name: 'Run' }).click()
  const run = side.getByRole('region', { name: 'Run' })
  await expect(run).toHaveAttribute('data-state', 'passed')
  await expect(run).toContainText('step 2 of 2')
  // The user's ring is back, and the scenario's ring is in the recording.
  await expect(win.messages).toContainText('Your ring is back: 8 nodes')
  expect((await lab.call('lab.state', {})).health.live).toBe(8)
  await expectClean(win, 'a scenario that passed')

  await tools.getByRole('button', { name: 'Record my actions' }).click()
  await expect(tools.getByRole('button', { name: 'Stop recording' })).toBeVisible()
  await lab.call('key.put', { key: 'by hand', value: { encoding: 'utf8', data: 'yes' } })
  await tools.getByRole('button', { name: 'Stop recording' }).click()
  await expect(text).toHaveValue(/by hand/)
  await expect(side).toContainText('No errors found.')
})
