/** An export warns exactly if the lab cannot open it whole. The limits are lowered, to keep the files small. */
import { randomBytes } from 'node:crypto'
import { afterEach, expect, test, vi } from 'vitest'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab } from '../test/testing'

const MIB = 1024 * 1024

vi.mock('../../../shared/ring/limits', async (original) => ({
  ...(await original<object>()),
  MAX_SNAPSHOT_CHARS: 8 * 1024 * 1024,
  MAX_OPENED_RECORDING_BYTES: 1024 * 1024,
  MAX_KEY_CHANGE_BYTES: 4 * 1024 * 1024
}))

let lab: Lab
afterEach(() => lab.close())

async function started(): Promise<void> {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 20 })
  await settled(lab, 2)
}

const put = (key: string, data: string, encoding: 'utf8' | 'base64' = 'utf8') =>
  ok(lab, 'key.put', { key, value: { encoding, data } })
const putRandom = (key: string, bytes: number) => put(key, randomBytes(bytes).toString('base64'), 'base64')

/** The file that the window and the command write. */
async function exported(): Promise<{ text: string; warning: string | undefined }> {
  const snapshot = await ok(lab, 'snapshot.export', {})
  return { text: `${JSON.stringify(snapshot, null, 2)}\n`, warning: snapshot.warning }
}

test('a snapshot that escaping makes too large is exported, with a warning that names the limit', async () => {
  await started()
  await put('a', '\u0001'.repeat(MIB))
  expect((await exported()).warning).toBeUndefined()
  await put('b', '\u0001'.repeat(MIB))
  const { text, warning } = await exported()
  expect(warning).toBe('snapshot is too large for the lab to open: 13 MiB (limit 8 MiB)')
  expect((await refusal(lab, 'snapshot.read', { text })).code).toBe('invalid')
  expect((await ok(lab, 'record.export', { format: 'snapshot' })).warning).toMatch(
    /^snapshot is too large for the lab to open: 13 MiB \(limit 8 MiB\); export a shorter span, or no recording$/
  )
})

test('the size is that of the indented file in bytes', async () => {
  await started()
  for (let i = 0; i < 7; i++) await put(`full ${i}`, 'é'.repeat(MIB / 2))
  await put('rest', '')
  const freeBytes = 8 * MIB - Buffer.byteLength((await exported()).text)
  // Each put adds about 2 KB of events. Indentation accounts for over 10 KB.
  await put('rest', 'x'.repeat(freeBytes - 5000))
  const fits = await exported()
  expect([Buffer.byteLength(fits.text) <= 8 * MIB, fits.warning]).toEqual([true, undefined])
  await put('rest', 'x'.repeat(freeBytes))
  expect((await exported()).warning).toContain('too large for the lab to open')
})

test('a recording that opens without its end has a warning, and a shorter span has none', async () => {
  await started()
  for (let i = 0; i < 3; i++) await putRandom('a', MIB / 2)
  await put('a', '')
  const fromMs = lab.model.state().atMs
  const whole = await ok(lab, 'record.export', { format: 'snapshot' })
  expect(whole.warning).toBe(
    'snapshot will open without the end of its recording, because the lab reads only the first 1 MiB of 2 MiB; export a shorter span'
  )
  expect((await ok(lab, 'snapshot.read', { text: whole.text })).flaws).toEqual([expect.stringContaining('larger than')])
  const short = await ok(lab, 'record.export', { format: 'snapshot', fromMs })
  expect(short.warning).toBeUndefined()
  expect((await ok(lab, 'snapshot.read', { text: short.text })).record?.flaws).toEqual([])
})

test('a moment whose keys the history has dropped is exported with a warning', async () => {
  await started()
  const toMs = lab.model.state().atMs
  for (let i = 0; i < 6; i++) await put('a', String(i).repeat(MIB))
  const { text, warning } = await ok(lab, 'record.export', { format: 'snapshot', toMs })
  expect(warning).toMatch(/^snapshot lacks all 20 keys of its moment \(keys are unknown at this time: /)
  // The file keeps its warning, under its checksum.
  const read = await ok(lab, 'snapshot.read', { text })
  expect([read.snapshot.keys, read.snapshot.warning, read.warning]).toEqual([[], warning, undefined])
})
