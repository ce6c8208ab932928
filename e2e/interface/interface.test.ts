/** `interface.txt` lists the stable interface. After a change, `-u` rewrites it, and a reviewer reads its diff. */
import { expect, test } from 'vitest'
import { listInterface } from './listing'

test('interface.txt lists the stable interface', async () => {
  await expect(await listInterface()).toMatchFileSnapshot('interface.txt')
})
