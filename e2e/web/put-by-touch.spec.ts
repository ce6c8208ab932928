/** Puts in the HTML file on a phone. */
import { putTenKeys, readContents } from '../window/put-form'
import { expect, test } from '../window/test'

test.use({ hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 }, messageMs: 500 })

test('ten keys in a row are stored exactly, by touch', async ({ win, lab }) => {
  const { nodes, keys } = await readContents(lab)
  const typed = await putTenKeys(win, 'touch')
  await expect.poll(() => readContents(lab)).toEqual({ nodes, keys: { ...keys, ...typed } })
})
