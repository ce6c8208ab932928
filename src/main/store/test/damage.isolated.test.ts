/** Disk failures: one damaged byte is repaired, any other loss is reported, and an I/O error is not damage. */
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync
} from 'node:fs'
import * as files from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import type { StoredRecord } from '../../chord/messages'
import { openDiskStore } from '../open-store'
import { openOrRecover } from '../recovery'
import { recordOf } from './store-contract'

vi.mock('node:fs/promises', { spy: true })

const RECORDS = 300
const parent = mkdtempSync(join(tmpdir(), 'torus-lab-damage-'))
const FORGOTTEN = [{ start: '1', end: '5', wallMs: 1_700_000_000_000 }]
let folderCount = 0

const recordAt = (i: number): StoredRecord => ({
  ...recordOf((i % 16).toString(16), i % 256, ` ${i}`),
  value: Buffer.from(`value of ${i}, `.repeat(1 + (i % 20)))
})

interface Found {
  /** The intact records. */
  readonly whole: number
  readonly errors: string[]
  readonly forgotten: number
}

async function found(folder: string): Promise<Found> {
  const errors: string[] = []
  const { store } = await openDiskStore(folder, 'a1', { onError: (text) => errors.push(text) })
  const same = (i: number): boolean => {
    const { keyId, key, value } = recordAt(i)
    return Buffer.from(value).equals(store.get(keyId, key)?.value ?? Buffer.alloc(0))
  }
  const whole = Array.from({ length: RECORDS }, (_, i) => i).filter(same).length
  const forgotten = store.forgotten.length
  await store.end()
  return { whole, errors, forgotten }
}

/** A copy of the prepared folder, with the file of the given kind that holds the records. */
function copyOf(made: string, kind: string): { folder: string; file: string } {
  const folder = join(parent, `copy-${++folderCount}`)
  cpSync(join(parent, made), folder, { recursive: true })
  const names = readdirSync(folder).filter((name) => name.endsWith(kind))
  const [largest = ''] = names.sort((a, b) => statSync(join(folder, b)).size - statSync(join(folder, a)).size)
  return { folder, file: join(folder, largest) }
}

function change(file: string, at: number, byte: (before: number) => number, count = 1): void {
  const bytes = readFileSync(file)
  for (let i = at; i < at + count; i++) bytes[i] = byte(bytes[i] as number)
  writeFileSync(file, bytes)
}

const ALL: Found = { whole: RECORDS, errors: [], forgotten: 1 }

beforeAll(async () => {
  const { store } = await openDiskStore(join(parent, 'log'), 'a1', { onError: () => undefined })
  for (let i = 0; i < RECORDS; i++) {
    store.set(recordAt(i))
    if (i === 100) store.forgotten = FORGOTTEN
    if (i % 20 === 19) await store.flushed()
  }
  await store.end()
  // Opening the folder compacts the log into a table.
  cpSync(join(parent, 'log'), join(parent, 'table'), { recursive: true })
  expect(await found(join(parent, 'table'))).toEqual(ALL)
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => rmSync(parent, { recursive: true, force: true }))

describe.each([
  ['log', '.log'],
  ['table', '.ldb'],
  ['log', 'MANIFEST-000002']
])('in a %s (%s)', (made, kind) => {
  test('one damaged byte, wherever it is, is repaired and reported', async () => {
    const { size } = statSync(copyOf(made, kind).file)
    // The first bytes cover every header field; the rest is sampled.
    const offsets = [0, 3, 4, 5, 6, 7, ...Array.from({ length: 12 }, (_, i) => Math.floor((size * (i + 0.5)) / 12))]
    for (const at of offsets.filter((one) => one < size - (kind === '.ldb' ? 48 : 0))) {
      const { folder, file } = copyOf(made, kind)
      change(file, at, (byte) => byte ^ (1 << (at % 8)))
      const reported = [`damaged bytes repaired on disk: 1: ${folder}`]
      expect({ at, ...(await found(folder)) }).toEqual({ at, ...ALL, errors: reported })
      expect(await found(folder)).toEqual(ALL)
    }
  })
})

describe('unrepairable damage is reported once, and not mistaken for a deletion', () => {
  const reported = (missing: number): Found => ({
    whole: RECORDS - missing,
    errors: [`records missing on disk: ${missing} of ${RECORDS}; records with copies on other nodes will be restored`],
    forgotten: 0
  })

  test('records in an overwritten part of a log are reported as missing', async () => {
    const { folder, file } = copyOf('log', '.log')
    change(file, 40_000, () => 0x55, 512)
    const { whole, ...rest } = await found(folder)
    expect(whole).toBeLessThan(RECORDS)
    expect(rest).toEqual({ errors: reported(RECORDS - whole).errors, forgotten: 0 })
    expect(await found(folder)).toEqual({ whole, errors: [], forgotten: 0 })
  })

  test('records in a truncated or deleted log are reported as missing', async () => {
    const half = copyOf('log', '.log')
    truncateSync(half.file, Math.floor(statSync(half.file).size / 2))
    const { whole, errors } = await found(half.folder)
    expect(whole).toBeGreaterThan(0)
    expect(errors).toEqual(reported(RECORDS - whole).errors)
    const none = copyOf('log', '.log')
    rmSync(none.file)
    expect(await found(none.folder)).toEqual(reported(RECORDS))
  })

  test.each([1, 3])(
    'a lost write is reported after an earlier one failed %i times but reached the disk',
    async (times) => {
      const folder = join(parent, `failed-${times}`)
      const { store } = await openDiskStore(folder, 'a1', { onError: () => undefined })
      const { batch } = ClassicLevel.prototype
      const spy = vi.spyOn(ClassicLevel.prototype, 'batch')
      store.set(recordAt(0))
      for (let i = 0; i < times; i++) {
        const isThereAllTheSame = async function (this: ClassicLevel, ...given: unknown[]): Promise<never> {
          await Reflect.apply(batch, this, given)
          throw new Error('IO error: 000003.log: Input/output error')
        }
        spy.mockImplementationOnce(isThereAllTheSame as never)
        await expect(store.flushed()).rejects.toMatchObject({ code: 'full' })
      }
      // A crash at this point loses nothing. Windows cannot copy a log that LevelDB has open.
      if (process.platform !== 'win32') {
        cpSync(folder, `${folder}-crashed`, { recursive: true })
        expect(await found(`${folder}-crashed`)).toEqual({ whole: 1, errors: [], forgotten: 0 })
      }
      store.set(recordAt(1))
      await store.flushed()
      await store.end()
      // Reopening moved the failed write into a table; only the next write is in the log.
      for (const name of readdirSync(folder)) if (name.endsWith('.log')) rmSync(join(folder, name))
      const errors = ['records missing on disk: 1 of 2; records with copies on other nodes will be restored']
      expect(await found(folder)).toEqual({ whole: 1, errors, forgotten: 0 })
    }
  )
})

test.each([0, 0.5, 0.99])(
  'a table that is cut to %d of its length is damage, and the rest is recovered',
  async (share) => {
    const { folder, file } = copyOf('table', '.ldb')
    const options = { onError: () => undefined }
    const before = await openDiskStore(folder, 'a1', options)
    before.store.set(recordAt(0))
    await before.store.end()
    truncateSync(file, Math.floor(statSync(file).size * share))
    await expect(found(folder)).rejects.toMatchObject({ why: 'damaged' })
    await (await openOrRecover(folder, 'a1', options)).store.end()
    expect(await found(folder)).toMatchObject({ whole: 1 })
    expect(readdirSync(`${folder}.damaged-1`)).toContain(basename(file))
  }
)

test('a table that Windows fails to read, which gives no reason, is damage', async () => {
  const { folder, file } = copyOf('table', '.ldb')
  const cause = Object.assign(new Error(`IO error: ${file}`), { code: 'LEVEL_IO_ERROR' })
  vi.spyOn(ClassicLevel.prototype, 'open').mockRejectedValueOnce(new Error('Database failed to open', { cause }))
  await expect(found(folder)).rejects.toMatchObject({ why: 'damaged' })
})

test('an encrypted folder whose salt was in a cut table starts empty, instead of being refused', async () => {
  const folder = join(parent, 'encrypted')
  const options = { onError: () => undefined, passphrase: 'open sesame' }
  for (const i of [0, 1]) {
    const { store } = await openDiskStore(folder, 'a1', options)
    store.set(recordAt(i))
    await store.end()
  }
  for (const name of readdirSync(folder)) if (name.endsWith('.ldb')) truncateSync(join(folder, name), 100)
  const { store } = await openOrRecover(folder, 'a1', options)
  expect(store.size).toBe(0)
  await store.end()
})

test('a crash in the middle of a write raises no alarm', async () => {
  const { folder, file } = copyOf('log', '.log')
  // A torn, unacknowledged write: its header claims more bytes than follow.
  writeFileSync(file, Buffer.of(1, 2, 3, 4, 200, 0, 1, 5, 6, 7), { flag: 'a' })
  expect(await found(folder)).toEqual(ALL)
  // The previous write completed, but its summary file did not.
  const early = copyOf('log', '.log')
  rmSync(join(early.folder, 'SUM'))
  expect(await found(early.folder)).toEqual(ALL)
})

test.for(['/', '/.', '-link'])(
  'a folder that is named with %s is recovered, and the original is kept',
  async (end, { skip }) => {
    const { folder } = copyOf('log', '.log')
    try {
      if (end === '-link') symlinkSync(folder, folder + end, 'junction')
    } catch (cause) {
      skip((cause as NodeJS.ErrnoException).code === 'ENOTSUP', 'Wine has no junctions')
      throw cause
    }
    writeFileSync(join(folder, 'CURRENT'), 'nonsense')
    await (await openOrRecover(folder + end, 'a1', { onError: () => undefined })).store.end()
    expect(await found(folder + end)).toEqual(ALL)
    expect(readFileSync(`${folder}.damaged-1/CURRENT`, 'utf8')).toBe('nonsense')
  }
)

describe('an I/O error is not damage: the folder stays, the message gives advice, and the next start has everything', () => {
  const expectRefused = async (folder: string, help: RegExp): Promise<void> => {
    await expect(found(folder)).rejects.toMatchObject({ why: 'io', message: expect.stringMatching(help) })
    vi.restoreAllMocks()
    expect(await found(folder)).toEqual(ALL)
  }

  test.each([
    ['EIO: input/output error, read', /check the disk/],
    ['EMFILE: too many open files, open', /ulimit -n/],
    ['EACCES: permission denied, open', /write permission/]
  ])('as its files are read: %s', async (message, help) => {
    const { folder } = copyOf('log', '.log')
    vi.mocked(files.readFile).mockRejectedValueOnce(new Error(message))
    await expectRefused(folder, help)
  })

  test.each([
    ['LEVEL_IO_ERROR', 'IO error: 000005.ldb: Too many open files', /ulimit -n/],
    ['LEVEL_IO_ERROR', 'IO error: 000005.ldb: Input/output error', /check the disk/],
    ['LEVEL_IO_ERROR', 'IO error: 000005.ldb: Cannot allocate memory', /memory/],
    // LevelDB deletes a table that it could not write.
    ['LEVEL_IO_ERROR', 'IO error: 000099.ldb: Nicht genug Speicherplatz', /Speicherplatz/],
    ['LEVEL_LOCKED', 'IO error: lock LOCK: No locks available', /No locks available/]
  ])('as LevelDB opens it: %s, %s', async (code, message, help) => {
    const { folder } = copyOf('table', '.ldb')
    const cause = Object.assign(new Error(message), { code })
    vi.spyOn(ClassicLevel.prototype, 'open').mockRejectedValueOnce(new Error('Database failed to open', { cause }))
    await expectRefused(folder, help)
  })
})
