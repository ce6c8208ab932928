/** What a viewer sees while the presenter plays a lesson. */
import { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

test('a viewer sees no request from the setup of a lesson', { tag: '@ci' }, async ({ win, lab, context }) => {
  const { sharing } = await lab.call('share.start', { host: '127.0.0.1', port: 0 })
  const viewer = new LabWindow(await context.newPage())
  try {
    await viewer.page.goto(sharing?.links[0] ?? '')
    await viewer.expectIdeal(8)
    await win.page.bringToFront()
    await win.command('Copies and quorums')
    await win.button('Begin').click()
    await expect(win.page.getByRole('region', { name: /^Lesson: / })).toContainText('Answer first')
    await viewer.page.bringToFront()
    await expect(viewer.health).toHaveText(await win.health.innerText(), { useInnerText: true })
    expect(await viewer.ring.locator('[data-lookup]').count()).toBe(0)

    // The presenter's own requests are still drawn.
    const { lookup } = await lab.call('key.get', { key: 'user:0001' })
    await expect(viewer.ring.locator(`[data-lookup="${lookup}"]`)).toBeAttached()
  } finally {
    await viewer.page.close()
    await lab.call('share.stop', {})
  }
})
