import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import type { StoredRecord } from '../chord/messages'
import type { Disk, DiskWrite } from './disk'
import { type DiskStore, loadStore } from './disk-store'
import { openDiskStore, systemEnvironment } from './open-store'
import { recordOf, storeContract } from './test/store-contract'

const folders: string[] = []
const stores: DiskStore[] = []

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-store-'))
  folders.push(folder)
  return join(folder, 'node')
}

async function opened(folder: string, errors: string[] = []): Promise<DiskStore> {
  const { store } = await openDiskStore(folder, 'a1', { onError: (text) => errors.push(text) })
  stores.push(store)
  return store
}

/** Modifies a closed folder directly, bypassing all checks. */
async function tamper(folder: string, change: (level: ClassicLevel<string, Uint8Array>) => Promise<void>) {
  const level = new ClassicLevel<string, Uint8Array>(folder, { valueEncoding: 'view' })
  await change(level)
  await level.close()
}

afterEach(() => Promise.all(stores.splice(0).map((store) => store.end())))
afterAll(() => folders.forEach((folder) => rmSync(folder, { recursive: true, force: true })))

describe('on a disk', () => {
  let store: DiskStore
  const folder = newFolder()
  beforeAll(async () => {
    store = (await openDiskStore(folder, 'a1', { onError: () => {} })).store
  })
  afterAll(() => store.end())

  storeContract('DiskStore', () => {
    store.clear()
    return store
  })
})

// Windows cannot delete open files.
describe.skipIf(process.platform === 'win32')('a folder that changes while it is open', () => {
  async function written(folder: string): Promise<DiskStore> {
    const store = await opened(folder)
    store.set(recordOf('1'))
    await store.flushed()
    return store
  }

  test('refuses writes once it is emptied, and stays empty', async () => {
    const folder = newFolder()
    const store = await written(folder)
    for (const name of readdirSync(folder)) rmSync(join(folder, name))
    for (const id of ['2', '3']) {
      store.set(recordOf(id))
      await expect(store.flushed()).rejects.toThrow(`data folder was deleted or moved: ${folder}`)
    }
    expect(readdirSync(folder)).toEqual([])
  })

  test('does not continue in another folder that takes its place', async () => {
    const [folder, other] = [newFolder(), newFolder()]
    await (await opened(other)).end()
    const store = await written(folder)
    rmSync(folder, { recursive: true })
    store.set(recordOf('2'))
    await expect(store.flushed()).rejects.toThrow('deleted or moved')
    renameSync(other, folder)
    await expect(store.flushed()).rejects.toThrow('deleted or moved')
  })

  /** Puts a copy of the folder in its place, as a move to another file system and back does. */
  function replace(folder: string, copy: string): void {
    rmSync(folder, { recursive: true })
    renameSync(copy, folder)
  }

  test('continues in a copy that takes its place between two writes', async () => {
    const [folder, copy] = [newFolder(), newFolder()]
    const store = await written(folder)
    cpSync(folder, copy, { recursive: true })
    replace(folder, copy)
    store.set(recordOf('2'))
    await store.flushed()
    await store.end()
    const errors: string[] = []
    expect([(await opened(folder, errors)).size, errors]).toEqual([2, []])
  })

  test.each(['an older', 'the newest'])('refuses a copy that lacks a write and has %s summary file', async (which) => {
    const [folder, copy] = [newFolder(), newFolder()]
    const store = await written(folder)
    cpSync(folder, copy, { recursive: true })
    store.set(recordOf('2'))
    await store.flushed()
    if (which === 'the newest') cpSync(join(folder, 'SUM'), join(copy, 'SUM'))
    replace(folder, copy)
    store.set(recordOf('3'))
    await expect(store.flushed()).rejects.toThrow('deleted or moved')
  })

  test('takes writes if only its summary file is deleted', async () => {
    const folder = newFolder()
    const store = await written(folder)
    rmSync(join(folder, 'SUM'))
    store.set(recordOf('2'))
    await store.end()
    expect(readdirSync(folder)).toContain('SUM')
    expect((await opened(folder)).size).toBe(2)
  })
})

describe('a folder that is opened again', () => {
  test("has the services' durable state, with the same disk id", async () => {
    const folder = newFolder()
    const store = await opened(folder)
    await store.durableState.write('raft', '{"term":3}')
    await store.end()
    const again = await opened(folder)
    expect([again.durableState.disk, again.durableState.read('raft')]).toEqual([store.durableState.disk, '{"term":3}'])
    await again.end()
    await tamper(folder, (level) => level.put('cell/raft', new Uint8Array(20)))
    const spoilt = await opened(folder)
    expect(spoilt.durableState.read('raft')).toBe(null)
    expect(spoilt.durableState.disk).not.toBe(store.durableState.disk)
  })

  const forgotten = [{ start: '1', end: '5', wallMs: 1_700_000_000_000 }]

  test('has every record that was flushed, as it was', async () => {
    const folder = newFolder()
    const store = await opened(folder)
    const records: StoredRecord[] = [
      recordOf('4', 7),
      { ...recordOf('5'), deleted: true, value: new Uint8Array() },
      { ...recordOf('6'), key: 'schön\n☃ 𝄞', expiresAtMs: 1_900_000_000_000, operation: 'a1b2' },
      { ...recordOf('7'), value: Uint8Array.from({ length: 100_000 }, (_, i) => i) }
    ]
    for (const record of records) store.set(record)
    store.set(recordOf('8'))
    store.delete('8', 'key 8')
    store.forgotten = forgotten
    await store.flushed()
    await store.end()

    const again = await opened(folder)
    expect(again.forgotten).toEqual(forgotten)
    expect([...again.range('0', '0')]).toEqual(records)
    expect(again.tree.digest('0', '0')).toBe(store.tree.digest('0', '0'))
  })

  test('quarantines damaged records instead of serving them, and keeps the others', async () => {
    const folder = newFolder()
    const store = await opened(folder)
    for (const id of ['1', '2', '3', '4']) store.set(recordOf(id))
    store.forgotten = forgotten
    await store.end()
    let torn: Uint8Array = new Uint8Array()
    await tamper(folder, async (level) => {
      const value = Uint8Array.from((await level.get('r2key 2')) ?? [])
      torn = value.slice(0, 20)
      value[value.length - 1]! ^= 1
      await level.put('r2key 2', value)
      await level.put('r3key 3', torn)
      // A record stored under another record's disk key.
      await level.put('r4key 4', (await level.get('r1key 1')) ?? new Uint8Array())
    })

    const errors: string[] = []
    const again = await opened(folder, errors)
    expect([...again.range('0', '0')]).toEqual([recordOf('1')])
    // What is missing now was not deleted.
    expect(again.forgotten).toEqual([])
    expect(errors).toEqual(['records damaged on disk and set aside: 3: "2key 2", "3key 3", "4key 4"'])
    await again.end()
    await tamper(folder, async (level) => expect(Uint8Array.from((await level.get('x3key 3')) ?? [])).toEqual(torn))
    const thirdTime: string[] = []
    expect((await opened(folder, thirdTime)).size).toBe(1)
    expect(thirdTime).toEqual([])
  })
})

describe('a folder that cannot be used', () => {
  test('in use by another store is refused, and that store keeps working', async () => {
    const folder = newFolder()
    const store = await opened(folder)
    await expect(opened(folder)).rejects.toThrow(`data folder is in use: ${folder}`)
    store.set(recordOf('1'))
    await store.flushed()
    await store.end()
    expect((await opened(folder)).size).toBe(1)
  })

  test('of another version, kind or node is refused and left as it is', async () => {
    const folder = newFolder()
    const first = await opened(folder)
    first.set(recordOf('1'))
    await first.end()
    const identities: [object, string][] = [
      [{ kind: 'torus-lab node', version: 2, of: 'a1' }, `data folder has version 2, not 1: ${folder}`],
      [{ kind: 'something', version: 1, of: 'a1' }, `data folder has the wrong kind: something: ${folder}`],
      [{ kind: 'torus-lab node', version: 1, of: 'b2' }, `data folder belongs to b2, not to a1: ${folder}`]
    ]
    for (const [identity, message] of identities) {
      await tamper(folder, (level) => level.put('identity', Buffer.from(JSON.stringify(identity))))
      await expect(opened(folder)).rejects.toThrow(message)
    }
    const good = { kind: 'torus-lab node', version: 1, of: 'a1' }
    await tamper(folder, (level) => level.put('identity', Buffer.from(JSON.stringify(good))))
    expect((await opened(folder)).get('1', 'key 1')).toEqual(recordOf('1'))
  })

  test.each(['letter.txt', 'CURRENT', '2024.log'])('with a file %s is refused and left as it is', async (name) => {
    const parent = join(newFolder(), '..')
    writeFileSync(join(parent, name), 'dear')
    await expect(opened(parent)).rejects.toThrow(`not a data folder, and not empty: ${parent}`)
    await expect(opened(join(parent, name))).rejects.toThrow('data folder cannot be used')
    expect(readdirSync(parent)).toEqual([name])
    expect(readFileSync(join(parent, name), 'utf8')).toBe('dear')
  })

  test('a folder with only system files, such as lost+found, opens as empty', async () => {
    const folder = newFolder()
    mkdirSync(join(folder, 'lost+found'), { recursive: true })
    expect((await opened(folder)).size).toBe(0)
  })
})

describe('a disk that is full', () => {
  class FakeDisk implements Disk {
    readonly batches: (readonly DiskWrite[])[] = []
    isFull = false
    readonly sum = null

    write(batch: readonly DiskWrite[]): Promise<void> {
      if (this.isFull) return Promise.reject(new Error('no space left on device'))
      this.batches.push(batch)
      return Promise.resolve()
    }

    async *entries(): AsyncIterable<[string, Uint8Array]> {}

    close(): Promise<void> {
      return Promise.resolve()
    }
  }

  test('refuses writes with a reason, serves reads, and writes the backlog once there is space', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    try {
      const disk = new FakeDisk()
      const errors: string[] = []
      const store = await loadStore(
        disk,
        systemEnvironment((text) => errors.push(text))
      )
      stores.push(store)
      store.set(recordOf('1'))
      await store.flushed()
      disk.isFull = true
      store.set(recordOf('2'))
      const reason = expect.stringMatching(
        /^disk is refusing writes: no space left on device \(make room there: /
      ) as string
      await expect(store.flushed()).rejects.toMatchObject({ code: 'full', message: reason })
      expect(() => store.check(1)).toThrow('disk is refusing writes')
      expect(errors).toEqual([reason])
      expect(store.get('1', 'key 1')).toEqual(recordOf('1'))

      disk.isFull = false
      await vi.advanceTimersByTimeAsync(1000)
      await store.flushed()
      expect(() => store.check(1)).not.toThrow()
      expect(disk.batches.map((batch) => batch.map(({ key }) => key))).toEqual([['r1key 1'], ['r2key 2']])
    } finally {
      vi.useRealTimers()
    }
  })

  test('stays closed, although a caller still awaits a refused write', async () => {
    const disk = new FakeDisk()
    const store = await loadStore(
      disk,
      systemEnvironment(() => {})
    )
    disk.isFull = true
    store.set(recordOf('1'))
    await store.end()
    disk.isFull = false
    await expect(store.flushed()).rejects.toMatchObject({ code: 'cancelled' })
    expect(disk.batches).toEqual([])
  })

  test('gets the writes of one tick as one batch, the newest for each record', async () => {
    const disk = new FakeDisk()
    const store = await loadStore(
      disk,
      systemEnvironment(() => {})
    )
    stores.push(store)
    for (let i = 0; i < 100; i++) store.set(recordOf((i % 8).toString(16), i))
    await store.flushed()
    expect(disk.batches.map((batch) => batch.length)).toEqual([8])
    expect(store.flushed()).toBeNull()
  })
})
