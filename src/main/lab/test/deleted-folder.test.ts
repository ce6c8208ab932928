/** A lab whose data folder is deleted while it runs treats that as a failing disk. */
import { cpSync, existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { startRing } from '../../api/start-ring'
import type { Lab } from '../lab'
import { expectAll, expectSaved, idsIn, KEYS, SavedRings } from './data-folder-testing'
import { FailingHost, ok, refusal, send } from './testing'

const rings = new SavedRings(startRing)
const PUT = { key: 'late', value: { encoding: 'utf8', data: 'x' } } as const

async function opened(replicas: number): Promise<{ lab: Lab; folder: string }> {
  const folder = rings.folder(replicas)
  const lab = rings.lab(folder, replicas)
  await rings.open(lab)
  await expectAll(lab)
  return { lab, folder }
}

// Windows cannot delete or rename a folder with open files.
describe.skipIf(process.platform === 'win32')('a deleted data folder', () => {
  beforeAll(async () => {
    for (const replicas of [1, 3]) await rings.make(replicas)
  })
  afterEach(() => rings.close())
  afterAll(() => rings.end())

  test.each([1, 3])('refuses writes and is named, while reads and exports work, with copies: %i', async (replicas) => {
    const { lab, folder } = await opened(replicas)
    rmSync(folder, { recursive: true })
    const error = await refusal(lab, 'key.put', PUT)
    expect(error.message).toContain(`data folder was deleted or moved: ${folder}`)
    await refusal(lab, 'key.delete', { key: 'late' })
    await expectAll(lab)
    const { keys } = await ok(lab, 'snapshot.export', {})
    expect(keys.map(({ key }) => key)).toEqual(expect.arrayContaining(KEYS))
    await lab.close()
    expect(existsSync(folder)).toBe(false)
  })

  test('is not created again for a new or restarted node', async () => {
    const { lab, folder } = await opened(3)
    const node = '4'.repeat(40)
    await ok(lab, 'node.crash', { node })
    await lab.callHost('savedKeys', { folders: [node] })
    rmSync(folder, { recursive: true })
    expect((await refusal(lab, 'node.add', {})).message).toContain(`deleted or moved: ${folder}`)
    expect((await refusal(lab, 'node.restart', { node })).message).toContain(`deleted or moved: ${folder}`)
    expect(existsSync(folder)).toBe(false)
  })

  describe('of one node', () => {
    const ADVICE = 'Running nodes with intact folders hold all its keys, so you can also crash 0000 and restart it.'
    const remove = (folder: string, node: string) => rmSync(join(folder, 'nodes', node), { recursive: true })

    /** Deletes the folder of the first node, which notices that at its next write. */
    async function withoutFirst(replicas: number) {
      const { lab, folder } = await opened(replicas)
      const [node = '', ...others] = idsIn(folder)
      const { rows } = await ok(lab, 'key.list', { node, limit: 1 })
      const key = rows[0]!.key
      remove(folder, node)
      await send(lab, 'key.put', { key, value: { encoding: 'utf8', data: `value of ${key}` } })
      await expect.poll(() => lab.model.health.unserved).toContain('deleted or moved')
      return { lab, folder, node, others }
    }

    test('gets the advice to crash and restart it, which loses no key', async () => {
      const { lab, folder, node } = await withoutFirst(3)
      await expect.poll(() => lab.model.health.unserved).toContain(ADVICE)
      await ok(lab, 'node.crash', { node })
      await ok(lab, 'node.restart', { node })
      await expect.poll(() => lab.model.health.unserved).toBeUndefined()
      await expectAll(lab)
      await expectSaved(rings, folder, 3)
    })

    test('loses that advice when the other copies lose their folders, before those nodes notice', async () => {
      const { lab, folder, others } = await withoutFirst(3)
      await expect.poll(() => lab.model.health.unserved).toContain(ADVICE)
      for (const node of others.slice(0, 2)) remove(folder, node)
      await expect.poll(() => lab.model.health.unserved).not.toContain('crash')
    })

    test('gets no such advice if it has the only copies', async () => {
      const calls = vi.spyOn(FailingHost.prototype, 'call')
      onTestFinished(() => calls.mockRestore())
      const { lab } = await withoutFirst(1)
      // The second check begins after the first has had its effect.
      await expect.poll(() => calls.mock.calls.filter(([op]) => op === 'keysAtRisk').length).toBeGreaterThan(1)
      expect(lab.model.state().health.unserved).not.toContain('crash')
    })
  })

  test('leaves the ring unsaved, so that quitting asks', async () => {
    const { lab, folder } = await opened(3)
    await lab.unsavedWork.sync()
    expect(lab.unsavedWork.atRisk()).toBeNull()
    rmSync(folder, { recursive: true })
    await lab.unsavedWork.sync()
    expect(lab.unsavedWork.atRisk()).toEqual({ nodes: 4, keys: KEYS.length })
  })

  test('takes writes again once it is moved back', async () => {
    const { lab, folder } = await opened(1)
    renameSync(folder, `${folder}.away`)
    await refusal(lab, 'key.put', PUT)
    await expect.poll(() => lab.model.health.sentence).toMatch(/^Disk is refusing writes · reported by \d of 4 nodes$/)
    expect(lab.model.health).toMatchObject({ level: 'ideal', unserved: expect.stringContaining(folder) })
    renameSync(`${folder}.away`, folder)
    await expect.poll(() => lab.model.health.unserved).toBeUndefined()
    await vi.waitFor(() => ok(lab, 'key.put', PUT), { interval: 100 })
    await expectSaved(rings, folder, 1)
  })

  test('saves new keys and nodes after a move to another file system and back', async () => {
    const { lab, folder } = await opened(1)
    cpSync(folder, `${folder}.away`, { recursive: true })
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.away`, folder)
    await vi.waitFor(() => ok(lab, 'key.put', PUT), { interval: 100 })
    await ok(lab, 'node.add', {})
    await rings.close()
    const next = rings.lab(folder, 1)
    expect(await rings.open(next)).toBe('5 nodes are back with their saved data.')
    await expectAll(next)
    expect((await ok(next, 'key.get', { key: PUT.key })).value).toMatchObject(PUT.value)
  })

  test('does not write its list of nodes into the folder of another ring that takes its place', async () => {
    const { lab, folder } = await opened(3)
    const other = rings.lab(`${folder}.other`, 1)
    await ok(other, 'lab.start', { count: 2, sampleKeys: 0 })
    await other.close()
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.other`, folder)
    await ok(lab, 'node.crash', { node: '4'.repeat(40) })
    await rings.close()
    expect(await rings.open(rings.lab(folder, 1))).toBe('2 nodes are back with their saved data.')
  })

  test.each(['restored', 'brought back'])('is replaced by a whole one when the ring is %s', async (how) => {
    const { lab, folder } = await opened(3)
    rmSync(folder, { recursive: true })
    if (how === 'restored') {
      const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
      await ok(lab, 'snapshot.restore', { text, confirm: true })
    } else {
      await ok(lab, 'lab.reset', { confirm: true, aside: true })
      await ok(lab, 'lab.reopen', {})
    }
    await expectSaved(rings, folder, 3)
  })
})
