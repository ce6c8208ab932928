/** A click on the timeline shows the moment that was under the pointer when the button went down. */
import type { LabWindow } from '../window/lab-window'
import { type Call, expect, test } from '../window/test'

/** The time in a flag above the lanes, such as "00:11.2", in seconds. */
async function secondsOf(win: LabWindow, flag: 'Now' | 'Moment shown'): Promise<number> {
  const text = await win.page.getByLabel(flag, { exact: true }).innerText()
  return text.split(':').reduce((total, part) => total * 60 + Number(part), 0)
}

const callsOf = (calls: readonly Call[], name: string): Call[] =>
  calls.filter(({ command, reply }) => command === name && reply.ok)

test('zoomed lanes stay still under a click, after a long rewind', async ({ win }) => {
  const { page } = win
  await win.showTab('Timeline')
  await expect.poll(() => secondsOf(win, 'Now'), { timeout: 60_000 }).toBeGreaterThan(20)
  const strip = page.getByTestId('session-strip')
  for (let i = 0; i < 3; i++) await strip.press('PageDown')
  await expect(strip).toHaveAttribute('aria-valuenow', '10')
  await strip.blur()
  const now = await secondsOf(win, 'Now')
  await expect(async () => {
    await page.keyboard.press('Shift+ArrowLeft')
    expect(await secondsOf(win, 'Moment shown')).toBeLessThan(now - 11)
  }).toPass({ intervals: [50] })

  const lanes = await page.getByTestId('lanes').boundingBox()
  if (lanes === null) throw new Error('no lanes')
  const flag = page.getByLabel('Moment shown')
  const markerX = () => flag.evaluate((element) => element.parentElement?.getBoundingClientRect().left ?? 0)
  const x = lanes.x + lanes.width / 4
  const before = await flag.innerText()
  await page.mouse.move(x, lanes.y + 40)
  await page.mouse.down()
  await expect(flag).not.toHaveText(before)
  const pressed = await flag.innerText()
  await page.mouse.up()
  // A click snaps to an action within 6 px.
  await expect.poll(async () => Math.abs((await markerX()) - x)).toBeLessThan(8)
  await expect(flag).toHaveText(pressed)
})

for (const name of ['lanes', 'session-strip'])
  test(`a click on the ${name} that drifts by 3 px asks for one moment`, async ({ win, calls }) => {
    const { page } = win
    await win.showTab('Timeline')
    await expect.poll(() => secondsOf(win, 'Now')).toBeGreaterThan(4)
    const box = await page.getByTestId(name).boundingBox()
    if (box === null) throw new Error(`no ${name}`)
    const [x, y] = [box.x + 16, box.y + box.height / 2]
    await page.mouse.move(x, y)
    await page.mouse.down()
    await expect(win.banner).toContainText('Viewing')
    await page.mouse.move(x + 3, y + 1)
    await page.mouse.up()
    // Playback starts only when no request for a moment is open.
    await page.keyboard.press('Space')
    await expect.poll(() => callsOf(calls, 'record.batches')).not.toEqual([])
    expect(callsOf(calls, 'record.moment')).toHaveLength(1)
  })
