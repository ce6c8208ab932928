/** The build's last step, which moves it into `out/`, on an imitated Windows. */
import { accessSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { ensureBuilt } from '../../scripts/lib/build.mjs'
import { ROOT } from '../../scripts/lib/project.mjs'

vi.mock('node:fs', async (original) => {
  const fs = await original<{ accessSync: typeof accessSync; renameSync: typeof renameSync }>()
  return {
    ...fs,
    accessSync: vi.fn<typeof accessSync>(fs.accessSync),
    renameSync: vi.fn<typeof renameSync>(fs.renameSync)
  }
})
vi.mock('../../scripts/lib/web.mjs', () => ({ editorPage: async () => ({ html: '', licenses: [] }) }))
vi.mock('../../scripts/lib/project.mjs', async (original) => {
  const [{ mkdtempSync }, { tmpdir }] = await Promise.all([import('node:fs'), import('node:os')])
  const root = mkdtempSync(`${tmpdir()}/torus-lab-build-`)
  return {
    ...(await original<object>()),
    ROOT: root,
    inRoot: (...parts: string[]) => join(root, ...parts),
    complain: () => undefined,
    runTool: async (_tool: string, _args: string[], { env }: { env: { TORUS_LAB_OUT: string } }) => {
      mkdirSync(join(env.TORUS_LAB_OUT, 'renderer'), { recursive: true })
      writeFileSync(join(env.TORUS_LAB_OUT, 'renderer/licenses.json'), '[]')
      return { code: 0, output: '' }
    }
  }
})

beforeEach(() => {
  mkdirSync(ROOT, { recursive: true })
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
})

afterEach(() => {
  vi.restoreAllMocks()
  rmSync(ROOT, { recursive: true, force: true })
})

test.each(['first', 'second'])('the %s build survives a scanner that delays its renaming', async (build) => {
  if (build === 'second') await ensureBuilt()
  for (let i = 0; i < 4; i++)
    vi.mocked(renameSync).mockImplementationOnce(() => {
      throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' })
    })
  await ensureBuilt({ force: true })
  expect(existsSync(join(ROOT, 'out/renderer/python.html'))).toBe(true)
  expect(readdirSync(ROOT)).toEqual(['out'])
})

test("a rebuild replaces its bundles, and leaves the user's files in out/", async () => {
  await ensureBuilt()
  mkdirSync(join(ROOT, 'out/grades'))
  for (const file of ['grades/grades.csv', 'notes.txt', 'renderer/stale.js'])
    writeFileSync(join(ROOT, 'out', file), 'x')
  await ensureBuilt({ force: true })
  expect(readdirSync(join(ROOT, 'out')).sort()).toEqual(['.built-from', 'grades', 'notes.txt', 'renderer'])
  expect(readdirSync(join(ROOT, 'out/grades'))).toEqual(['grades.csv'])
  expect(readdirSync(join(ROOT, 'out/renderer')).sort()).toEqual(['licenses.json', 'python.html'])
})

test('a rebuild renames an out/ that it may not write, and deletes nothing in it', async () => {
  await ensureBuilt()
  writeFileSync(join(ROOT, 'out/notes.txt'), 'x')
  vi.mocked(accessSync).mockImplementationOnce(() => {
    throw Object.assign(new Error('permission denied'), { code: 'EACCES' })
  })
  await ensureBuilt({ force: true })
  const [out = '', old = ''] = readdirSync(ROOT).sort()
  expect(readdirSync(join(ROOT, out)).sort()).toEqual(['.built-from', 'renderer'])
  expect(readdirSync(join(ROOT, old)).sort()).toEqual(['.built-from', 'notes.txt', 'renderer'])
})
