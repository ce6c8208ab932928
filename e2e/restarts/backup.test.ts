/** The procedure of docs/run/data-folders.md that backs up a ring of processes, step by step. */
import { expect, test } from 'vitest'
import { ProcessRing } from './process-ring'

test('folders that are copied while every node is killed bring back the ring of that moment', async () => {
  const ring = await ProcessRing.start(4, true)
  const { members } = ring
  const killAll = () => Promise.all(members.map((member) => member.stop('SIGKILL')))
  const startAll = async (): Promise<void> => {
    for (const member of members) await member.start()
  }
  for (const _round of [1, 2]) await ring.write(ring.first)
  const backedUp = new Map(ring.written)
  await killAll()
  for (const member of members) member.backUp()
  await startAll()
  await ring.settled()
  await expect.poll(() => ring.read(ring.first)).toEqual(backedUp)

  await ring.write(ring.first)
  await killAll()
  for (const member of members) member.restoreBackup()
  await startAll()
  for (const key of ring.written.keys()) ring.written.set(key, backedUp.get(key) ?? null)
  await ring.expectWhole()
})
