/** Scenarios in the window: flaws as one writes, a run with its captions and verdict, and a recording by hand. */
import { expectClean } from '../window/axe'
import { expect, test } from '../window/test'

test('a scenario is edited with its flaws at their places, run to its verdict, and recorded by hand', async ({
  win,
  lab
}) => {
  const { page } = win
  await win.showTab('Scenarios')
  const text = page.getByRole('textbox', { name: 'Text of the scenario' })
  const side = page.getByRole('group', { name: 'Flaws and run' })
  const tools = page.getByRole('group', { name: 'Scenario' })
  await page.getByRole('list', { name: 'Scenarios of the lab' }).getByRole('button').first().click()
  await expect(text).not.toHaveValue('')
  await expect(side).toContainText('No flaw found.')

  await text.fill('{\n  "name": "Mine",\n  "nodes": 3,\n  "steps": [{ "crush": "n1" }]\n}')
  const flaws = side.getByRole('list', { name: 'Flaws' })
  await expect(flaws).toContainText(/line 4, column \d+: .*crush/)
  await expect(tools.getByRole('button', { name: 'Run' })).toBeDisabled()
  await flaws.getByRole('button').first().press('Enter')
  await expect(text).toBeFocused()
  await expectClean(win, 'a scenario with a flaw')

  await text.fill(
    '{\n  "name": "Mine",\n  "nodes": 3,\n  "steps": [\n    { "caption": "One goes.", "crash": "n1" },\n    { "expect": { "live": 2, "withinMs": 20000 } }\n  ]\n}'
  )
  await expect(side).toContainText('No flaw found.')
  await tools.getByRole('button', { name: 'Run' }).press('Enter')
  await page.getByRole('alertdialog', { name: 'Run “Mine”?' }).getByRole('button', { name: 'Run' }).click()
  const run = side.getByRole('region', { name: 'Run' })
  await expect(run).toHaveAttribute('data-state', 'passed')
  await expect(run).toContainText('step 2 of 2')
  // One's own ring is back, and the scenario's is in the record.
  await expect(win.messages).toContainText('Your ring is back: 8 nodes')
  expect((await lab.call('lab.state', {})).health.live).toBe(8)
  await expectClean(win, 'a scenario that passed')

  await tools.getByRole('button', { name: 'Record by hand' }).click()
  await expect(tools.getByRole('button', { name: 'End recording' })).toBeVisible()
  await lab.call('key.put', { key: 'by hand', value: { encoding: 'utf8', data: 'yes' } })
  await tools.getByRole('button', { name: 'End recording' }).click()
  await expect(text).toHaveValue(/by hand/)
  await expect(side).toContainText('No flaw found.')
})
