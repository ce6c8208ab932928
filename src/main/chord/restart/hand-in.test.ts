import { expect, test } from 'vitest'
import { FolderRing } from '../test/folder-ring'

const NAMES = 'abcdefghijkl'

test.each([...'bcd'])('a closed ring opens although the coordinator %s has moved to another address', async (moved) => {
  // With short successor lists, the last member of a view never calls its coordinator for another reason.
  const ring = await FolderRing.of(NAMES, { successors: 3 })
  expect(await ring.write('a', 'key', 'first')).toBe('done')
  const [, follower] = ring.at(moved).successors()
  const [, blocked] = ring.at(follower!.address).successors()
  ring.kill(NAMES)
  // The follower cannot hand in its records while its own view lacks a member.
  ring.network.lose = (method, to) => method === 'branches' && to === blocked!.address
  await ring.run(NAMES)
  ring.kill(moved)
  await ring.clock.run(5000)
  await ring.run(moved, { moves: true })
  expect(await ring.read('a', 'key')).toContain('still handing in their records')
  ring.network.lose = () => false
  await ring.clock.run(10_000)
  expect(await ring.read('a', 'key')).toBe('first')
})
