/** Writing files while the disk is full, or to a path that is not a regular file. */
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { FileError } from './regular-file'
import { writeNamed, writeNew, writeWhole } from './write-whole'

const folder = mkdtempSync(join(tmpdir(), 'write-whole-'))
const disk = join(folder, 'disk')
const GOOD = 'good'.repeat(8192)
const TOO_MUCH = 'x'.repeat(80 * 1024)

/** A disk of 64 KiB, which takes root to mount. */
function mounted(): boolean {
  mkdirSync(disk)
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', disk], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

const hasDisk = process.platform === 'linux' && process.getuid?.() === 0 && mounted()

afterAll(() => {
  if (hasDisk) execFileSync('umount', [disk])
  rmSync(folder, { recursive: true, force: true })
})

describe('on a full disk', () => {
  beforeEach(({ skip }) => skip(!hasDisk, 'only root on Linux can mount a small disk'))
  const file = join(disk, 'kept.json')
  beforeEach(() => writeFileSync(file, GOOD))

  test.each([
    ['a file of our own', writeWhole],
    ['a file that a person named', writeNamed]
  ])('%s stays as it was, and the error names it and the reason', (_name, write) => {
    expect(() => write(file, TOO_MUCH)).toThrow(new FileError(`no space left on the disk: ${file}`, 'ENOSPC'))
    expect(readFileSync(file, 'utf8')).toBe(GOOD)
    expect(readdirSync(disk)).toEqual(['kept.json'])
  })

  test('the missing target of a symbolic link is not left half written', () => {
    const link = join(folder, 'dangling')
    symlinkSync(join(disk, 'target'), link)
    expect(() => writeNamed(link, TOO_MUCH)).toThrow('no space left on the disk')
    expect(readdirSync(disk)).toEqual(['kept.json'])
  })

  test('a new file is not left half written', () => {
    const fresh = join(disk, 'new')
    expect(() => writeNew(fresh, TOO_MUCH)).toThrow('no space left on the disk')
    expect(existsSync(fresh)).toBe(false)
  })
})

describe('a file that the user named', () => {
  test('keeps its permissions and the symbolic links to it', ({ skip }) => {
    skip(process.platform === 'win32', 'Windows has no modes, and restricts symbolic links')
    const [file, link] = [join(folder, 'file'), join(folder, 'link')]
    writeFileSync(file, 'before')
    chmodSync(file, 0o640)
    symlinkSync(file, link)
    writeNamed(link, 'after')
    expect(readFileSync(file, 'utf8')).toBe('after')
    expect(readFileSync(link, 'utf8')).toBe('after')
    expect(statSync(file).mode & 0o777).toBe(0o640)
  })

  test('that is a device is written to, and stays one', ({ skip }) => {
    skip(process.platform === 'win32', 'Windows has no /dev/null')
    const link = join(folder, 'nowhere')
    symlinkSync('/dev/null', link)
    writeNamed(link, 'text')
    expect(statSync(link).isCharacterDevice()).toBe(true)
  })

  test.each([
    ['missing/file', 'no such folder'],
    ['', 'is a folder']
  ])('and cannot be written says why: %j', (name, why) => {
    expect(() => writeNamed(join(folder, name), 'text')).toThrow(why)
  })
})

test('writeNew leaves an existing file alone', () => {
  const file = join(folder, 'once')
  writeNew(file, 'first', true)
  expect(() => writeNew(file, 'second')).toThrow(`file exists: ${file}`)
  expect(readFileSync(file, 'utf8')).toBe('first')
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)
})

test.skipIf(process.platform === 'win32')(
  'only the user can read a new private file, and an old one keeps its mode',
  () => {
    const file = join(folder, 'exports', 'ring.json')
    const modes = () => [join(folder, 'exports'), file].map((path) => statSync(path).mode & 0o777)
    writeNamed(file, 'first', { makesFolder: true, isPrivate: true })
    expect(modes()).toEqual([0o700, 0o600])
    chmodSync(join(folder, 'exports'), 0o755)
    chmodSync(file, 0o644)
    writeNamed(file, 'second', { makesFolder: true, isPrivate: true })
    expect(modes()).toEqual([0o755, 0o644])
  }
)
