/** On a busy machine a crash takes time, and the lab's thread publishes batches meanwhile. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { KeyHistory } from '../../host/keys/key-history'
import { Watcher } from './oracle/watcher'
import { ok } from './testing'

test.each([2, 100])('the close-up counts every lost key if dropping each takes %i ms', async (dropMs) => {
  const watcher = await Watcher.start(8, 60, { replicas: 1 })
  const { lab, ids } = watcher
  const node = ids[3]!
  const { total } = await ok(lab, 'key.list', { node })
  const { note } = KeyHistory.prototype
  const slow = vi.spyOn(KeyHistory.prototype, 'note').mockImplementation(function (this: KeyHistory, ...change) {
    note.apply(this, change)
    // Each reading advances the virtual clock.
    for (const untilMs = lab.time.now() + dropMs; lab.time.now() < untilMs;);
    lab.model.flush(true)
  })
  onTestFinished(() => slow.mockRestore())
  await watcher.play(() => ok(lab, 'node.crash', { node }))
  expect(slow).toHaveBeenCalledTimes(total)
  expect(new Set(watcher.frames.map(({ closeUp }) => closeUp.range?.keys?.title))).toEqual(
    new Set([`${total} keys lost`])
  )
  // Replays and rewinds also read the keys from before the event.
  const { atMs } = watcher.present.all('node-state', ({ after }) => after === 'crashed')[0]!
  expect((await ok(lab, 'key.list', { node, atMs: atMs - 0.01 })).total).toBe(total)
})
