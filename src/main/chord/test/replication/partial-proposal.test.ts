import { expect, test } from 'vitest'
import { idBefore } from '../../arcs'
import { KEY, setting } from '../three-replicas'

test('the last member recovers the part of its view that an accepted proposal leaves out', async () => {
  const { ring, c, p, m, reader, read } = await setting()
  const keyId = ring.hash(KEY)
  const [view] = (await m.handle('viewsOf', { start: idBefore(keyId), end: keyId }, 500)).views
  const [, from, last] = view!.members
  // P knew a newer view of the key's part, from another lineage, and took that knowledge with it.
  const next = [{ ...view!, start: keyId, epoch: view!.epoch + 1, members: [last!] }]
  await m.handle('accept', { view: view!, from: from!, ballot: { round: 1, proposer: p.self.id }, next }, 500)
  ring.crash(c)
  ring.crash(p)
  await m.handle('install', { views: next }, 500)
  await ring.clock.run(10_000)
  expect(await read(reader)).toBe('old')
})
