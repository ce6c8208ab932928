/** Copies on a file system that refuses `chmod`, as exFAT does. Node's own copying calls it. */
import type * as Fs from 'node:fs'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type * as Promises from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { writeOutput } from '../cli/output-file'
import { openOrRecover } from '../store/recovery'
import { recordOf } from '../store/test/store-contract'

const refuse = vi.hoisted(() => () => {
  throw Object.assign(new Error('EPERM: operation not permitted'), { code: 'EPERM' })
})
vi.mock('node:fs', async (original) => ({
  ...(await original<typeof Fs>()),
  ...Object.fromEntries(['chmodSync', 'fchmodSync', 'copyFileSync', 'cpSync'].map((name) => [name, refuse]))
}))
vi.mock('node:fs/promises', async (original) => ({
  ...(await original<typeof Promises>()),
  ...Object.fromEntries(['chmod', 'copyFile', 'cp'].map((name) => [name, async () => refuse()]))
}))

const scratch = mkdtempSync(join(tmpdir(), 'torus-lab-copy-'))
afterAll(() => rmSync(scratch, { recursive: true }))

test('a second run keeps the earlier table, and writes the new one', () => {
  const table = join(scratch, 'grades.csv')
  for (const text of ['first', 'second']) writeOutput(table, text)
  expect([`${table}.old`, table].map((file) => readFileSync(file, 'utf8'))).toEqual(['first', 'second'])
})

test('a damaged node folder is recovered', async () => {
  const folder = join(scratch, 'node')
  const open = async () => (await openOrRecover(folder, 'a1', { onError: () => undefined })).store
  const record = recordOf('1', 1)
  const before = await open()
  before.set(record)
  await before.end()
  writeFileSync(join(folder, 'CURRENT'), 'nonsense')
  const after = await open()
  const recovered = after.get(record.keyId, record.key)
  await after.end()
  expect(recovered?.key).toBe(record.key)
})
