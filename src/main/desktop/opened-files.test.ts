import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { OpenedFiles } from './opened-files'

let folder = ''
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-open-'))))
afterEach(() => rmSync(folder, { recursive: true }))

test('queues files in order until the window is ready', async () => {
  const files = new OpenedFiles()
  for (const name of ['a', 'b']) {
    writeFileSync(join(folder, name), `text ${name}`)
    await files.open(join(folder, name))
  }
  expect(await files.next()).toEqual({ name: 'a', text: 'text a' })
  expect(await files.next()).toEqual({ name: 'b', text: 'text b' })
})

test('after a reload, an opened file goes to the new page and not to the old one', async () => {
  const files = new OpenedFiles()
  const before = files.next()
  const after = files.next()
  writeFileSync(join(folder, 'a'), 'text')
  await files.open(join(folder, 'a'))
  expect(await before).toBeNull()
  expect(await after).toEqual({ name: 'a', text: 'text' })
})

test('passes links on, and reports invalid ones', async () => {
  const files = new OpenedFiles()
  files.follow('torus-lab://node/8f22')
  files.follow('https://torus-lab.invalid/')
  files.follow(`torus-lab://key/${'k'.repeat(5000)}`)
  expect(await files.next()).toEqual({ link: 'torus-lab://node/8f22' })
  expect(await files.next()).toEqual({ name: 'https://torus-lab.invalid/', error: 'scheme is not torus-lab:' })
  expect(await files.next()).toEqual({
    name: `torus-lab://key/${'k'.repeat(44)}…`,
    error: 'link is too long: 5016 characters (limit 4096)'
  })
})

test('a file that cannot be read arrives with the reason', async () => {
  const files = new OpenedFiles()
  await files.open(join(folder, 'none'))
  expect(await files.next()).toEqual({
    name: 'none',
    error: `file not readable: no such file: ${join(folder, 'none')}`
  })
  const large = join(folder, 'large.torus.json')
  writeFileSync(large, '')
  truncateSync(large, 500_000_000)
  await files.open(large)
  expect(await files.next()).toEqual({
    name: 'large.torus.json',
    error: 'file not readable: file is too large: 500000000 bytes (limit 268435456)'
  })
})

test('opening a pipe, a device, a folder or a file that is not UTF-8 gives an error with the reason', async ({
  skip
}) => {
  skip(process.platform === 'win32', 'Windows has no named pipes in folders')
  const files = new OpenedFiles()
  execFileSync('mkfifo', [join(folder, 'pipe')])
  writeFileSync(join(folder, 'latin1.json'), Buffer.from('{\n"name": "M\xfcller"}', 'latin1'))
  for (const path of [join(folder, 'pipe'), '/dev/zero', folder, join(folder, 'latin1.json')]) await files.open(path)
  expect(await files.next()).toEqual({ name: 'pipe', error: `file not readable: not a regular file: ${folder}/pipe` })
  expect(await files.next()).toEqual({ name: 'zero', error: 'file not readable: not a regular file: /dev/zero' })
  expect(await files.next()).toMatchObject({ error: `file not readable: not a regular file: ${folder}` })
  expect(await files.next()).toMatchObject({
    name: 'latin1.json',
    error: expect.stringContaining('line 2: not UTF-8: ')
  })
})
