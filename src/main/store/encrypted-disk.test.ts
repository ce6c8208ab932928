/** An encrypted data folder. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, expect, test } from 'vitest'
import { openDiskStore } from './open-store'
import { recordOf } from './test/store-contract'

const folder = mkdtempSync(join(tmpdir(), 'sealed-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const SECRET = 'what nobody else may read'
const record = { ...recordOf('4'), value: Buffer.from(SECRET) }

/** Opens a folder, uses its store and closes it; resolves to the errors that it reported. */
async function within(
  name: string,
  passphrase: string | undefined,
  work: (store: Awaited<ReturnType<typeof openDiskStore>>['store']) => void = () => undefined
): Promise<string[]> {
  const errors: string[] = []
  const { store } = await openDiskStore(join(folder, name), 'a1', {
    onError: (text) => errors.push(text),
    passphrase
  })
  try {
    work(store)
    await store.flushed()
  } finally {
    await store.end()
  }
  return errors
}

const bytesOf = (name: string): string =>
  readdirSync(join(folder, name))
    .map((file) => readFileSync(join(folder, name, file), 'latin1'))
    .join()

test('returns its records with the passphrase, and stores no value in plain text', async () => {
  await within('open', undefined, (store) => store.set(record))
  await within('sealed', 'right', (store) => store.set(record))
  // The test would find the value if it were stored in plain text.
  expect([bytesOf('open').includes(SECRET), bytesOf('sealed').includes(SECRET)]).toEqual([true, false])
  let found: string | undefined
  const errors = await within('sealed', 'right', (store) => {
    found = Buffer.from(store.get(record.keyId, record.key)!.value).toString()
  })
  expect([found, errors]).toEqual([SECRET, []])
  await expect(within('sealed', 'wrong')).rejects.toThrow(`passphrase is wrong: ${join(folder, 'sealed')}`)
  await expect(within('sealed', undefined)).rejects.toThrow('data folder needs its passphrase: ')
  await expect(within('open', 'right')).rejects.toThrow('data folder holds records without a passphrase: ')
  expect(await within('open', undefined)).toEqual([])
})

test('serves no record that was moved to another disk key', async () => {
  await within('moved', 'right', (store) => store.set(record))
  const level = new ClassicLevel<string, Uint8Array>(join(folder, 'moved'), { valueEncoding: 'view' })
  const place = `r${record.keyId}${record.key}`
  await level.put(`${place}2`, (await level.get(place))!)
  await level.close()
  const sizes: number[] = []
  const errors = await within('moved', 'right', (store) => sizes.push(store.size))
  expect([sizes, errors]).toEqual([[1], [expect.stringContaining('records damaged on disk and set aside: 1: ')]])
})
