import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest'
import { protectDataFolder } from './folder-mode'

vi.mock('node:fs', { spy: true })

const parent = mkdtempSync(join(tmpdir(), 'torus-lab-mode-'))
afterAll(() => rmSync(parent, { recursive: true }))
afterEach(() => vi.restoreAllMocks())

function folderWith(mode: number, file?: string): string {
  const folder = mkdtempSync(join(parent, 'data-'))
  if (file !== undefined) writeFileSync(join(folder, file), '')
  chmodSync(folder, mode)
  return folder
}

const outcomeOf = (folder: string) => ({
  warns: protectDataFolder(folder) !== undefined,
  after: (statSync(folder).mode & 0o7777).toString(8)
})

describe.skipIf(process.platform === 'win32')('a data folder', () => {
  test.each([
    { before: '755', after: '700', warns: false },
    { before: '755', file: '.DS_Store', after: '700', warns: false },
    { before: '755', file: 'CURRENT', after: '755', warns: true },
    { before: '770', file: 'CURRENT', after: '770', warns: false },
    { before: '1777', after: '1777', warns: true },
    { before: '2770', after: '2770', warns: false }
  ])('with mode $before and the file $file gets mode $after', ({ before, file, after, warns }) => {
    expect(outcomeOf(folderWith(Number.parseInt(before, 8), file))).toEqual({ after, warns })
  })

  test('of another account keeps its mode', () => {
    const folder = folderWith(0o777)
    vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(statSync(folder).uid + 1)
    expect(outcomeOf(folder)).toEqual({ after: '777', warns: true })
  })

  test('whose mode cannot be changed gives only a warning', () => {
    const folder = folderWith(0o777)
    vi.mocked(chmodSync).mockImplementationOnce(() => {
      throw new Error('EPERM')
    })
    expect(outcomeOf(folder)).toEqual({ after: '777', warns: true })
  })
})

test('Windows gets no warning', () => {
  const folder = folderWith(0o777, 'CURRENT')
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  expect(protectDataFolder(folder)).toBeUndefined()
})
