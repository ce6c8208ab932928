/** Puts in the HTML file on a phone. */
import { controlsOf, expiring, putTenKeys, readContents } from '../window/put-form'
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 }, messageMs: 500 })

test('ten keys in a row are stored exactly, by touch', async ({ win, lab }) => {
  const { nodes, keys } = await readContents(lab)
  const typed = await putTenKeys(win, 'touch')
  await expect.poll(() => readContents(lab)).toEqual({ nodes, keys: { ...keys, ...typed } })
})

for (const viewport of [
  { width: 390, height: 844 },
  { width: 320, height: 568 }
])
  test.describe(`at ${viewport.width} px`, () => {
    test.use({ viewport, seed: { ...RING_8, replicas: 3 } })

    test('Cancel discards a put, and the next put keeps its TTL', async ({ win, lab, page: { keyboard } }) => {
      const form = controlsOf(win)
      const { nodes, keys } = await readContents(lab)
      for (const [key, button] of [
        ['cancelled', form.cancel],
        ['sent', form.optionsPut]
      ] as const) {
        await form.key.tap()
        await keyboard.press('ControlOrMeta+a')
        await keyboard.type(key)
        await form.barPut.tap()
        await keyboard.type('red')
        await form.ttl.tap()
        await keyboard.type('7200')
        await expect(form.ttl).toHaveValue('7200')
        await expect(button).toBeInViewport({ ratio: 1 })
        await button.tap()
        await expect(form.options).toBeHidden()
      }
      await expect.poll(() => readContents(lab)).toEqual({ nodes, keys: { ...keys, sent: expiring('red') } })
    })
  })
