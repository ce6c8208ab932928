/**
 * Disks that are full or accept no files: existing data survives, the writer learns why it failed, and work resumes
 * once there is space. Uses separate file systems, which only root may mount.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { startRing } from '../../api/start-ring'
import { openDiskStore } from '../../store/open-store'
import { clear, fill, SmallDisks } from '../../store/test/small-disks-testing'
import { expectAll, expectSaved, idsIn, SavedRings } from './data-folder-testing'
import { ok, refusal } from './testing'

const rings = new SavedRings(startRing)
const disks = new SmallDisks()
const smallDisk = (options: string): string => disks.make(options)

function useUpFiles(disk: string): void {
  mkdirSync(join(disk, 'files'))
  expect(() => {
    for (let i = 0; ; i++) writeFileSync(join(disk, 'files', String(i)), '')
  }).toThrow('ENOSPC')
}

const remount = (disk: string, how: 'ro' | 'rw'): void => void execFileSync('mount', ['-o', `remount,${how}`, disk])

/** Each with its setup, its teardown, and the expected message. */
const DISK_ERRORS: [string, (disk: string) => void, (disk: string) => void, RegExp][] = [
  ['full', fill, clear, /No space left on device \(make room there/],
  // Opening a store frees the space of its log, so this is enough if the stores happen to open one after another.
  [
    'nearly full',
    (disk) => fill(disk, 24_576),
    clear,
    /No space left on device \(make room there|^4 nodes are back with their saved data\.$/
  ],
  [
    'out of files',
    useUpFiles,
    (disk) => rmSync(join(disk, 'files'), { recursive: true }),
    /No space left on device \(make room there/
  ],
  [
    'read-only',
    (disk) => remount(disk, 'ro'),
    (disk) => remount(disk, 'rw'),
    /Read-only file system \(make it writable\)/
  ]
]

describe.skipIf(!disks.canBeMade)('on separate disks (skipped without permission to mount one)', () => {
  beforeAll(async () => {
    for (const replicas of [1, 3]) await rings.make(replicas)
  })
  afterEach(() => rings.close())
  afterAll(async () => {
    await rings.close()
    disks.end()
    await rings.end()
  })

  describe.each([1, 3])('with copies: %i', (replicas) => {
    test.each(DISK_ERRORS)(
      'a start on a disk that is %s leaves the saved ring intact for the next start',
      async (_, begin, end, why) => {
        const disk = smallDisk('size=4m,nr_inodes=400')
        const folder = rings.folder(replicas, join(disk, 'data'))
        const nodes = readdirSync(join(folder, 'nodes'))
        begin(disk)
        for (const _again of [1, 2]) {
          expect(await rings.open(rings.lab(folder, replicas))).toMatch(why)
          await rings.close()
          expect(readdirSync(join(folder, 'nodes'))).toEqual(nodes)
        }
        end(disk)
        await expectSaved(rings, folder, replicas)
      }
    )

    test('a full disk makes writes fail as unavailable with the reason, and they succeed once there is space', async () => {
      const disk = smallDisk('size=4m')
      const folder = rings.folder(replicas, join(disk, 'data'))
      const lab = rings.lab(folder, replicas)
      await rings.open(lab)
      await expectAll(lab)
      fill(disk)
      const value = { encoding: 'utf8' as const, data: 'x'.repeat(20_000) }
      const refused = await refusal(lab, 'key.put', { key: 'large', value })
      expect(refused).toMatchObject({
        code: 'unavailable',
        message: expect.stringMatching(/^disk is refusing writes: .*make room/)
      })
      await expectAll(lab)
      await expect.poll(() => lab.model.health.unserved).toMatch(/disk is refusing writes: .*make room/)
      clear(disk)
      await expect.poll(() => lab.model.health.unserved).toBeUndefined()
      await vi.waitFor(() => ok(lab, 'key.put', { key: 'large', value }), { interval: 100 })
      await expectSaved(rings, folder, replicas)
    })
  })

  test('after a start on a full disk, nothing starts over the saved ring', async () => {
    const disk = smallDisk('size=4m')
    const lab = rings.lab(rings.folder(3, join(disk, 'data')), 3)
    fill(disk)
    await rings.open(lab)
    expect(lab.model.state().health.unserved).toContain('make room there')
    clear(disk)
    expect((await refusal(lab, 'lab.start', { count: 4, sampleKeys: 20 })).message).toContain('is not open')
    await ok(lab, 'lab.reopen', {})
    await expectAll(lab)
  })

  test.each([
    ['bytes', fill],
    ['files', useUpFiles]
  ])('a reset frees a disk that has no more %s', async (_, useUp) => {
    const disk = smallDisk('size=4m,nr_inodes=200')
    const folder = rings.folder(3, join(disk, 'data'))
    const lab = rings.lab(folder, 3)
    await rings.open(lab)
    useUp(disk)
    await ok(lab, 'lab.reset', { confirm: true })
    expect(readdirSync(join(folder, 'nodes'))).toEqual([])
    await ok(lab, 'lab.start', { count: 1, sampleKeys: 5 })
  })

  test('a folder whose creation failed on a full disk opens once there is space', async () => {
    const disk = smallDisk('size=1m')
    const openOne = (name: string) => openDiskStore(join(disk, name), 'a1', { onError: () => undefined })
    const begun = new Set<string>()
    for (let leftBytes = 0; leftBytes <= 12_288; leftBytes += 4096) {
      const name = `node-${leftBytes}`
      fill(disk, leftBytes)
      await expect(openOne(name)).rejects.toMatchObject({ why: 'io' })
      begun.add(readdirSync(join(disk, name)).sort().join())
      clear(disk)
      await (await openOne(name)).store.end()
    }
    // It was abandoned at different steps.
    expect(begun.size).toBeGreaterThan(1)
  })

  test('a lab without disk space starts nothing, and starts everything once there is space', async () => {
    const disk = smallDisk('size=1m')
    const folder = join(disk, 'data')
    fill(disk)
    const lab = rings.lab(folder, 1)
    expect(await refusal(lab, 'lab.start', { count: 4, sampleKeys: 20 })).toMatchObject({ code: 'unavailable' })
    clear(disk)
    expect((await ok(lab, 'lab.start', { count: 4, sampleKeys: 20 })).nodes.sort()).toEqual(idsIn(folder))
  })
})
