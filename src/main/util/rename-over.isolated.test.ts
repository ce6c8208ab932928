import type * as Fs from 'node:fs'
import { mkdtempSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { openOrRecover } from '../store/recovery'
import { recordOf } from '../store/test/store-contract'
import { writeWhole } from './write-whole'

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof Fs>()
  return { ...fs, renameSync: vi.fn<typeof renameSync>(fs.renameSync) }
})

afterEach(() => vi.unstubAllGlobals())

/** The file is open elsewhere for the next `times` tries. */
function openElsewhere(platform: string, times: number): void {
  vi.stubGlobal('process', Object.create(process, { platform: { value: platform } }))
  for (let i = 0; i < times; i++)
    vi.mocked(renameSync).mockImplementationOnce(() => {
      throw Object.assign(new Error('EPERM: operation not permitted'), { code: 'EPERM' })
    })
}

test('on Windows, a file that is being read is replaced a moment later', () => {
  const folder = mkdtempSync(join(tmpdir(), 'whole-'))
  const file = join(folder, 'settings.json')
  openElsewhere('win32', 2)
  writeWhole(file, 'new')
  expect(readFileSync(file, 'utf8')).toBe('new')
  openElsewhere('linux', 1)
  expect(() => writeWhole(file, 'newer')).toThrow('not allowed to write')
  expect([readFileSync(file, 'utf8'), readdirSync(folder)]).toEqual(['new', ['settings.json']])
})

test('on Windows, a damaged node folder that is being read is recovered a moment later', async () => {
  const folder = join(mkdtempSync(join(tmpdir(), 'damaged-')), 'node')
  const open = async () => (await openOrRecover(folder, 'a1', { onError: () => undefined })).store
  const record = recordOf('1', 1)
  const before = await open()
  before.set(record)
  await before.end()
  writeFileSync(join(folder, 'CURRENT'), 'nonsense')
  openElsewhere('win32', 2)
  const after = await open()
  const recovered = after.get(record.keyId, record.key)
  await after.end()
  expect(recovered?.key).toBe(record.key)
})
