/** Traffic on the ring: the window draws every message at low rates, and at high rates says how many it draws. */
import { RING_16 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: RING_16 })

/** The most messages per second that are drawn individually. */
const MOST_DRAWN = 400
/** The window counts in tenths of a second. */
const COUNTED_LATE = 1.1

test('above 400 messages per second, flows are summed and the window says what share it draws', async ({
  win,
  lab
}) => {
  const note = win.page.getByTestId('traffic-note')
  await expect(note).toHaveCount(0)
  const seen: { drawn: number; happened: number }[] = []
  let hasSummed = false
  const sample = async () => {
    const text = (await note.textContent({ timeout: 200 }).catch(() => null)) ?? ''
    const [, drawn, happened] = /^([\d,]+) of ([\d,]+) drawn$/.exec(text.trim()) ?? []
    if (drawn === undefined || happened === undefined) return
    seen.push({ drawn: Number(drawn.replaceAll(',', '')), happened: Number(happened.replaceAll(',', '')) })
    hasSummed ||= (seen.at(-1)?.happened ?? 0) > 2 * MOST_DRAWN
  }
  let { task } = await lab.call('key.generate', { count: 20_000, prefix: 'flood:' })
  await expect
    .poll(
      async () => {
        await sample()
        const { tasks } = await lab.call('lab.state', {})
        // A fast machine finishes before the window has counted a full second, so give it more work.
        if (!hasSummed && tasks.find((one) => one.task === task.task)?.state === 'done')
          task = (await lab.call('key.generate', { count: 20_000, prefix: `flood${seen.length}:` })).task
        return hasSummed
      },
      { timeout: 60_000 }
    )
    .toBe(true)
  for (const { drawn, happened } of seen) {
    expect(drawn).toBeLessThanOrEqual(MOST_DRAWN * COUNTED_LATE)
    expect(happened).toBeGreaterThan(drawn)
  }
  await lab.call('task.cancel', { task: task.task }).catch(() => 'it was over')
  await expect(note, 'the note disappears with the traffic').toHaveCount(0)
})

test('maintenance is drawn, and is in the legend, only if View turns it on', async ({ win, lab }) => {
  const legend = win.page.getByRole('list', { name: 'Legend' })
  await lab.call('clock.step', {})
  await lab.call('clock.set', { paused: false })
  // The stream is ordered, so the round's messages have reached the window when the request's have.
  await expect(async () => {
    await lab.call('key.get', { key: 'missing', from: RING_16.ids[0] })
    await lab.call('key.get', { key: 'missing', from: RING_16.ids[1] })
    await expect(legend).toContainText('Request message', { timeout: 1000 })
  }).toPass()
  expect(await legend.textContent()).not.toMatch(/Maintenance|Stabilize/)
  await win.chooseLayer('Maintenance traffic')
  await expect(legend).toContainText('Maintenance')
})
