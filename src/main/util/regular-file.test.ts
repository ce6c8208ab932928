import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { readTextFile, readTextFileSync } from './regular-file'

let folder = ''
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-files-'))))
afterAll(() => rmSync(folder, { recursive: true }))

const write = (bytes: Uint8Array | string): string => {
  const file = join(folder, 'file')
  writeFileSync(file, bytes)
  return file
}

describe.each([
  ['in time', readTextFile],
  ['at once', async (path: string, maxBytes: number) => readTextFileSync(path, maxBytes)]
])('read %s', (_how, read) => {
  test('a text is read whole, without its byte order mark', async () => {
    const text = 'я🙂\n'.repeat(500_000)
    expect(await read(write(`\ufeff${text}`), 10_000_000)).toBe(text)
    expect(await read(write(''), 0)).toBe('')
  })

  test('UTF-16 with its mark is the same text', async () => {
    const text = '{"größe": "🙂"}\r\n'
    const little = Buffer.from(`\ufeff${text}`, 'utf16le')
    expect(await read(write(little), 100)).toBe(text)
    expect(await read(write(little.swap16()), 100)).toBe(text)
  })

  test('a pipe, a device and a folder are refused without blocking', async ({ skip }) => {
    skip(process.platform === 'win32', 'Windows has no named pipes in folders')
    const pipe = join(folder, 'pipe')
    rmSync(pipe, { force: true })
    execFileSync('mkfifo', [pipe])
    for (const path of [pipe, '/dev/zero', folder])
      await expect(read(path, 100)).rejects.toThrow(`not a regular file: ${path}`)
  })

  test('a file that reports size 0, as in /proc, is read up to the size limit', async ({ skip }) => {
    skip(process.platform !== 'linux', 'only Linux has such files, in /proc')
    await expect(read('/proc/self/maps', 10)).rejects.toThrow(/^file is too large: \d+ bytes \(limit 10\)$/)
    expect(await read('/proc/self/comm', 100)).not.toBe('')
  })

  test('a file above the bound is refused', async () => {
    await expect(read(write('12345'), 4)).rejects.toThrow('file is too large: 5 bytes (limit 4)')
  })

  test('other bytes than UTF-8 are refused with their line', async () => {
    const latin1 = Buffer.from('key,value\r\na,1\rb,2\nM\xfcller,3\n', 'latin1')
    await expect(read(write(latin1), 100)).rejects.toThrow('line 4: not UTF-8: "M\ufffdller,3"')
    await expect(read(write(Buffer.from('{}', 'utf16le')), 100)).resolves.toContain('\0')
  })

  test('a missing file is named', async () => {
    await expect(read(join(folder, 'none'), 1)).rejects.toThrow(`no such file: ${join(folder, 'none')}`)
  })
})
