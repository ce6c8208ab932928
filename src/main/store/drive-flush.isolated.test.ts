/** The flush of a drive's cache, with a delay in place of the drive. These tests patch `FileHandle.prototype`. */
import { fstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { openDiskStore } from './open-store'
import { recordOf } from './test/store-contract'

const FLUSH_MS = 20

afterEach(() => vi.restoreAllMocks())

/** A store, and for each of its flushes that has ended, the contents of LevelDB's logs when it began. */
async function slowStore(flushesDrive = true) {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-flush-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const errors: string[] = []
  const { store } = await openDiskStore(folder, 'a1', { onError: (text) => errors.push(text), flushesDrive })
  onTestFinished(() => store.end())
  const logs = (): string[] => readdirSync(folder).filter((name) => name.endsWith('.log'))
  const flushed: string[] = []
  const inodes = new Set<number>()
  const handle = await open(folder)
  await handle.close()
  const sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync')
  sync.mockImplementation(async function (this: FileHandle) {
    inodes.add(fstatSync(this.fd).ino)
    const logged = readFileSync(join(folder, logs().sort().at(-1)!), 'latin1')
    await pause(FLUSH_MS)
    flushed.push(logged)
  })
  const put = async (key: string, bytes = 1): Promise<void> => {
    store.set({ ...recordOf('01', 0, key), value: new Uint8Array(bytes) })
    await store.flushed()
  }
  return { folder, store, errors, sync, flushed, inodes, logs, put }
}

describe.skipIf(process.platform === 'win32')('a store that flushes its drive', () => {
  test('acknowledges a write only after a flush that began after its batch', async () => {
    const { sync, flushed, put } = await slowStore()
    const isFlushed = (key: string): boolean => flushed.some((logged) => logged.includes(key))
    const slowly = sync.getMockImplementation()!
    let during: Promise<boolean[]> | undefined
    sync.mockImplementationOnce(function (this: FileHandle) {
      during = Promise.all(['banana', 'cherry'].map((key) => put(key).then(() => isFlushed(key))))
      return slowly.call(this)
    })
    await put('apple')
    expect(isFlushed('apple')).toBe(true)
    expect(await during).toEqual([true, true])
    // The writes that waited for the first flush share the second.
    expect(sync).toHaveBeenCalledTimes(2)
  })

  test('fails a write whose flush fails, and writes it again later', async () => {
    const { folder, store, errors, sync, flushed, put } = await slowStore()
    await put('apple')
    const summary = readFileSync(join(folder, 'SUM'), 'utf8')
    sync.mockRejectedValueOnce(new Error('drive failed'))
    await expect(put('banana')).rejects.toMatchObject({
      code: 'full',
      message: 'disk is refusing writes: drive failed'
    })
    expect(readFileSync(join(folder, 'SUM'), 'utf8')).toBe(summary)
    await store.flushed()
    expect(flushed.at(-1)).toContain('banana')
    expect([store.refusal, errors.length]).toEqual([null, 1])
  })

  test('syncs only the folder, so it touches neither LOCK nor a log that LevelDB replaces', async () => {
    const { folder, inodes, logs, put } = await slowStore()
    const [first] = logs()
    for (let i = 0; logs().includes(first!); i++) await put(`large ${i}`, 500_000)
    await put('apple')
    expect([...inodes]).toEqual([statSync(folder).ino])
  })

  test('does so only on request', async () => {
    const { sync, put } = await slowStore(false)
    await put('apple')
    expect(sync).not.toHaveBeenCalled()
  })
})
