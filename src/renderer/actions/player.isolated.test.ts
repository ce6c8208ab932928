import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Subject } from '../../shared/walkthrough/types'
import { closeWalkthrough, playerStore, playSubject } from './player'
import { toast } from './window'

const read = vi.hoisted(() => vi.fn<() => Promise<unknown>>())
vi.mock('../../shared/walkthrough/reader', () => ({
  WalkthroughReader: class {
    read = read
  }
}))
vi.mock('./window', () => ({ toast: vi.fn<typeof toast>() }))

const begun = { steps: [{ id: 'find' }], isComplete: false }
const finished = { steps: [{ id: 'find' }, { id: 'summary' }], isComplete: true }

beforeEach(() => {
  vi.useFakeTimers()
  vi.stubGlobal('document', { documentElement: { dataset: {} } })
  vi.resetAllMocks()
})
afterEach(() => {
  closeWalkthrough()
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

async function play() {
  await playSubject({ kind: 'join' } as Subject)
  await vi.runAllTimersAsync()
  return playerStore.get()?.walkthrough
}

test('one failed read does not cut a walkthrough short', async () => {
  read.mockResolvedValueOnce(begun).mockRejectedValueOnce(new Error('busy')).mockResolvedValue(finished)
  expect(await play()).toEqual(finished)
  expect(toast).not.toHaveBeenCalled()
})

test('a walkthrough whose rest cannot be read ends, and says why', async () => {
  read.mockResolvedValueOnce(begun).mockRejectedValue(new Error('connection lost'))
  expect(await play()).toEqual({ ...begun, isComplete: true })
  expect(toast).toHaveBeenCalledExactlyOnceWith('warn', expect.stringContaining('connection lost'))
})
