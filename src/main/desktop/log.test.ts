import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { openLog } from './log'

test('lines carry time and level; a full file is rotated, and two files remain', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-log-'))
  const log = openLog(folder)
  log.info('first line')
  log.error('failure: 7')
  const text = readFileSync(log.file, 'utf8')
  expect(text).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} info first line\r?\n/)
  expect(text).toContain(' error failure: 7')

  const old = join(folder, 'torus-lab.old.log')
  expect(existsSync(old)).toBe(false)
  const line = 'x'.repeat(64 * 1024)
  for (let count = 0; count < 40; count++) log.info(line)
  expect(statSync(old).size).toBeLessThan(1.2 * 1024 * 1024)
  expect(statSync(log.file).size).toBeLessThan(1.2 * 1024 * 1024)
  rmSync(folder, { recursive: true })
})

test('a named pipe at the log path is reported, and does not block', ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no named pipes in folders')
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-log-'))
  const file = join(folder, 'torus-lab.log')
  execFileSync('mkfifo', [file])
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  openLog(folder).info('a line')
  expect(stderr).toHaveBeenCalledWith(`torus-lab: nothing is logged: not a regular file: ${file}\n`)
  stderr.mockRestore()
  rmSync(folder, { recursive: true })
})
