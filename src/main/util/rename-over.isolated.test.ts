import type * as Fs from 'node:fs'
import { mkdtempSync, readFileSync, readdirSync, renameSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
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
