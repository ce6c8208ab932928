/** `status` on a ring with a Torus node, for whose keys the guarantees do not hold. */
import { expect, onTestFinished, test } from 'vitest'
import { TestPeer } from '../../interop/torus/test/test-peer'
import { inlineLab, ok, settled } from '../../lab/test/testing'
import { ran } from './testing'

test('status marks a Torus node', async () => {
  const lab = inlineLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  const address = (await settled(lab, 2)).nodes[0]!.address
  const peer = await TestPeer.start()
  onTestFinished(() => peer.crash())
  await peer.join(address)
  await expect
    .poll(async () => (await ran('status', '--at', address)).out)
    .toMatch(new RegExp(`1 of Torus: no guarantee holds[^]*${peer.self.address} +torus`))
})
