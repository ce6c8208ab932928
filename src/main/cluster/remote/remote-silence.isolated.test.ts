/** When a connected process counts as silent. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { ChordError } from '../../chord/errors'
import { Credentials } from '../../rpc/security/credentials'
import type { Answer__Output } from '../../rpc/generated/toruslab/Answer'
import type { Told__Output } from '../../rpc/generated/toruslab/Told'
import { ObserverClient } from '../../rpc/client/observer-client'
import { RemoteNode } from './remote-node'

test('a quiet process is probed again after a failed probe', async () => {
  vi.useFakeTimers()
  const call = vi.spyOn(ObserverClient.prototype, 'call').mockResolvedValue({ wallMs: Date.now() } as Answer__Output)
  vi.spyOn(ObserverClient.prototype, 'observe').mockImplementation((_run, _after, { onMessage: reported }) => {
    reported({ number: 1, run: 'a', zeroMs: 0, missed: 0, changes: '{}', calls: Buffer.alloc(0) } as Told__Output)
    return () => undefined
  })
  let isSilent = false
  const options = { address: '127.0.0.1:1', credentials: Credentials.none, zeroMs: 0, batch: () => undefined }
  const line = new RemoteNode({ ...options, silence: (now) => (isSilent = now) })
  onTestFinished(() => {
    line.close()
    vi.restoreAllMocks()
    vi.useRealTimers()
  })
  await line.ready()
  call.mockRejectedValueOnce(new ChordError('unavailable', 'connection broke'))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(isSilent).toBe(false)
})
