/**
 * When zoomed in, keys are drawn individually: named on hover, selected by a click, and marked while waiting to move.
 */
import { steadyDelay } from '../../src/shared/model/fault'
import { type LabWindow, type Point, pointOn, turnOf } from '../window/lab-window'
import { RING_8, hashId, idOf, ownerOf } from '../window/ring'
import { expect, test } from '../window/test'

const keysCanvas = (win: LabWindow) => win.page.getByTestId('ring-keys')
const note = (win: LabWindow) => win.page.getByTestId('sight-note')

/** Zooms in with the wheel until keys are drawn individually. */
async function zoomAt(win: LabWindow, { x, y }: Point): Promise<void> {
  await win.page.mouse.move(x, y)
  await expect(async () => {
    await win.page.mouse.wheel(0, -300)
    await expect(keysCanvas(win)).toHaveAttribute('data-single', /\d+/, { timeout: 2000 })
  }).toPass()
}

test('keys in view are drawn individually, or as bars when there are too many', async ({ win, lab }) => {
  const { page } = win
  const id = RING_8.ids[4] ?? ''
  await expect(note(win)).toBeHidden()
  await zoomAt(win, await win.centreOf(id))
  const shown = Number(await keysCanvas(win).getAttribute('data-single'))
  expect(shown).toBeGreaterThan(0)
  expect(shown).toBeLessThan(60)
  await expect(note(win)).toHaveText(new RegExp(`^${shown} keys? in view$`))
  await lab.call('key.generate', { count: 20_000, prefix: 'many:' })
  await expect(note(win)).toHaveText(/keys in view, as bars$/)
  await expect(keysCanvas(win)).not.toHaveAttribute('data-single', /\d/)
  await page.keyboard.press('0')
  await expect(note(win)).toBeHidden()
})

test('a key under the pointer is named, and a click selects it', async ({ win }) => {
  const key = 'user:0013'
  const circle = await win.circle(RING_8.ids[0] ?? '', RING_8.ids[4] ?? '')
  const turn = turnOf(hashId(key))
  // The wheel zooms around the pointer, so the key's position on the ring stays where it is.
  await zoomAt(win, pointOn(circle, turn))
  const name = win.ring.locator('.ring-key-name text')
  // Keys lie in a band outside the ring.
  await expect(async () => {
    for (let out = 10; out <= 60 && !(await name.isVisible()); out += 6) {
      const { x, y } = pointOn({ ...circle, radius: circle.radius + out }, turn)
      await win.page.mouse.move(x, y)
    }
    await expect(name).toHaveText(key, { timeout: 1000 })
  }).toPass()
  await win.page.mouse.down()
  await win.page.mouse.up()
  await expect(win.inspector.getByRole('heading', { name: key })).toBeVisible()
})

test('keys are marked while they wait to move, and unmarked once moved', async ({ win, lab }) => {
  const joiner = idOf('7000')
  const giver = ownerOf(RING_8.ids, joiner)
  // The middle of the arc that changes owner.
  const circle = await win.circle(RING_8.ids[0] ?? '', RING_8.ids[4] ?? '')
  await zoomAt(win, pointOn(circle, (turnOf(idOf('5e91')) + turnOf(joiner)) / 2))
  const ink = (tone: string) =>
    keysCanvas(win).evaluate((canvas: HTMLCanvasElement, token) => {
      const probe = document.createElement('canvas').getContext('2d')
      if (probe === null) return 0
      probe.fillStyle = getComputedStyle(document.documentElement).getPropertyValue(token)
      probe.fillRect(0, 0, 1, 1)
      const [r = 0, g = 0, b = 0] = probe.getImageData(0, 0, 1, 1).data
      const { data } = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height) ?? { data: [] }
      let found = 0
      for (let i = 0; i < data.length; i += 4)
        if (Math.abs((data[i] ?? 0) - r) + Math.abs((data[i + 1] ?? 0) - g) + Math.abs((data[i + 2] ?? 0) - b) < 24)
          if ((data[i + 3] ?? 0) > 200) found++
      return found
    }, tone)
  expect(await ink('--move')).toBe(0)
  // Slow enough for a window on a busy machine to show the move in progress.
  await lab.call('settings.set', { rpcTimeoutMs: 5000 })
  await lab.call('fault.set', { faults: [steadyDelay(giver, null, 1000)] })
  const joined = lab.call('node.add', { id: joiner })
  await expect.poll(() => ink('--move'), { intervals: [100] }).toBeGreaterThan(0)
  await lab.call('fault.clear', {})
  await joined
  await win.expectIdeal(9)
  await expect.poll(() => ink('--move')).toBe(0)
  const moved = Object.keys(RING_8.keys).filter((key) => ownerOf([...RING_8.ids, joiner], hashId(key)) === joiner)
  expect(moved.length).toBeGreaterThan(0)
})

test.describe('a JSON value', () => {
  test.use({ permissions: ['clipboard-read', 'clipboard-write'] })

  test('is shown with the stored digits, and copied as it was stored', { tag: '@ci' }, async ({ win }) => {
    const value = '{"id":9007199254740993,"price":1.50}'
    await win.request('Put', 'order', { value })
    await expect(win.health).toContainText('61 keys')
    await win.request('Get', 'order')
    await expect(win.inspector.getByRole('heading', { name: 'get order' })).toBeVisible()
    await expect(win.inspector.locator('pre')).toHaveText('{ "id": 9007199254740993, "price": 1.50 }')
    await win.button('Copy value').click()
    await expect.poll(() => win.page.evaluate(() => navigator.clipboard.readText())).toBe(value)
  })
})
