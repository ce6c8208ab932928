/** Copying a value from the inspector. */
import { expect, test } from '../window/test'

test.use({ permissions: ['clipboard-read', 'clipboard-write'] })

test('a long binary value is copied whole, though it is shown shortened', async ({ win, lab }) => {
  const value = Buffer.from(Array.from({ length: 6000 }, (_, i) => 255 - (i % 251)))
  await lab.call('key.put', { key: 'blob', value: { encoding: 'base64', data: value.toString('base64') } })
  await win.request('Get', 'blob')
  await expect(win.inspector.locator('pre')).toContainText(/… .* more/)
  await win.button('Copy value').click()
  const copiedHex = async (): Promise<string> => {
    const dump = await win.page.evaluate(() => navigator.clipboard.readText())
    return dump.replace(/^\w+ {2}(.{23}).*$/gm, '$1').replace(/\s/g, '')
  }
  await expect.poll(async () => (await copiedHex()) === value.toString('hex')).toBe(true)
})
