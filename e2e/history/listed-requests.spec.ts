/** The user's requests in Traces. */
import { expect, test } from '../window/test'

// Traces also lists the requests to a lab's earlier rings.
test.use({ labOf: 'listed requests' })

test('the requests stay listed after a load, a reload and a step into the past', async ({ win, lab }) => {
  const { page } = win
  await win.expectIdeal(8)
  for (const key of ['Apple', 'pear']) await lab.call('key.get', { key })
  await lab.call('load.start', { forMs: 2000, ratePerSecond: 1000 })
  await expect.poll(async () => (await lab.call('lab.state', {})).workload?.state).toBe('done')
  await win.showTab('Traces')
  const rows = page.getByRole('list', { name: 'Traces' }).getByRole('button')
  const requests = rows.filter({ hasText: ' from ' })
  const expectRequests = () => expect(requests).toHaveText([/get pear from/, /get Apple from/])
  await expectRequests()
  expect(await rows.count(), 'the rows of the load').toBeGreaterThan(100)
  await page.reload()
  await win.expectIdeal(8)
  await win.showTab('Traces')
  await expectRequests()
  await win.ring.focus()
  await page.keyboard.press('ArrowLeft')
  await expect(page.getByTestId('live-pill')).toHaveText('PAST')
  await expectRequests()
  await requests.last().click()
  await expect(page.getByRole('region', { name: 'Waterfall' }).getByRole('button').first()).toHaveAccessibleName(
    /^get /
  )
  await page.getByLabel('Filter by method').fill('GET')
  await expectRequests()
  await page.getByLabel('Filter by node').fill('zz')
  await expect(page.getByText('No trace matches the filters.')).toBeVisible()
})
