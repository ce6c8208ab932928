import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { makeFolders } from './make-folders'

const folder = mkdtempSync(join(tmpdir(), 'torus-lab-folders-'))
afterAll(() => rmSync(folder, { recursive: true }))

it('makes all folders of a path, and leaves those that are there', () => {
  makeFolders(join(folder, 'a', 'b'))
  makeFolders(join(folder, 'a', 'b', 'c'))
  expect(existsSync(join(folder, 'a', 'b', 'c'))).toBe(true)
})

it('reports why a folder cannot be created', () => {
  writeFileSync(join(folder, 'file'), '')
  expect(() => makeFolders(join(folder, 'file', 'below'))).toThrow(
    process.platform === 'win32' ? /ENOENT|EEXIST/ : 'ENOTDIR'
  )
  expect(() => makeFolders(join(folder, 'file'))).toThrow('EEXIST')
})

it('throws instead of looping where the file system allows no folder, as in /proc', ({ skip }) => {
  skip(process.platform !== 'linux', 'only Linux has such a place, /proc')
  expect(() => makeFolders('/proc/torus-lab/reports')).toThrow('ENOENT')
})
