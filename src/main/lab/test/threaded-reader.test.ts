/** Reading in a thread of its own, from a bundle like the one that ships. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { buildCli } from '../../cli/test/built-cli'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { ok, PROTO_DIR, refusal } from './testing'
import { type TextReader, threadedReader } from '../import/reader'

let outDir: string
let entry: string

beforeAll(async () => {
  outDir = await buildCli()
  entry = join(outDir, 'reader.cjs')
})
afterAll(() => rm(outDir, { recursive: true, force: true }))

const labWith = (reader: TextReader): Lab =>
  createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, reader })

test('reads entries and snapshots, and says what is wrong with others', async () => {
  const reader = threadedReader(entry)
  expect(await reader.read('entries', { format: 'csv', text: 'key,value\nя,1' })).toEqual({
    entries: [{ key: 'я', encoding: 'utf8', data: '1', ttlMs: 0 }],
    notes: []
  })
  await expect(reader.read('snapshot', { text: '{\n"format":}' })).rejects.toMatchObject({
    name: 'LabFailure',
    code: 'invalid',
    message: expect.stringMatching(/^line 2: not JSON: /)
  })
  const lab = labWith(reader)
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 5 })
  const snapshot = await ok(lab, 'snapshot.export', {})
  const text = JSON.stringify(snapshot)
  expect((await ok(lab, 'snapshot.read', { text })).snapshot).toEqual(snapshot)
  expect((await ok(lab, 'snapshot.restore', { text, confirm: true })).nodes).toHaveLength(2)
  await lab.close()
  await expect(reader.read('snapshot', { text })).rejects.toMatchObject({ code: 'cancelled' })
})

test('an export runs as a task that reports progress and can be cancelled', async () => {
  const lab = labWith(threadedReader(entry))
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 20 })
  const { text } = await ok(lab, 'record.export', { format: 'otlp' })
  expect(JSON.parse(text)).toMatchObject({ resourceSpans: expect.any(Array) })
  const [first] = lab.model.tasks.slice(-1)
  expect(first).toMatchObject({ title: 'Export as OTLP', state: 'done' })
  expect(first?.total).toBeGreaterThan(0)
  expect(first?.done).toBe(first?.total)
  const cancelled = refusal(lab, 'record.export', { format: 'csv' })
  await vi.waitFor(() => expect(lab.model.tasks.at(-1)).toMatchObject({ title: 'Export as CSV', state: 'running' }))
  await ok(lab, 'task.cancel', { task: lab.model.tasks.at(-1)?.task as string })
  expect(await cancelled).toMatchObject({ code: 'cancelled' })
  expect(lab.model.tasks.at(-1)).toMatchObject({ title: 'Export as CSV', state: 'cancelled' })
  await lab.close()
})

const hostile: [name: string, text: () => string, message: RegExp][] = [
  ['100,000 brackets', () => '['.repeat(100_000), /^line 1: nested too deeply: more than 64 levels$/],
  ['94 MB of []', () => `[${'[],'.repeat(31_000_000)}[]]`, /^line 1: too many values: more than 8000000$/],
  ['252 MB of one string', () => `"${'s'.repeat(252_000_000)}"`, /^snapshot is not an object: "s{77}…"$/],
  [
    '10^6 keys',
    () => `{"format":"torus-lab-snapshot","version":1,"keys":[${'{"key":"k"},'.repeat(999_999)}{}]}`,
    /^snapshot /
  ]
]

test.each(hostile)('the lab answers other commands while it reads %s', async (_name, text, message) => {
  const lab = labWith(threadedReader(entry))
  const order: string[] = []
  const read = refusal(lab, 'snapshot.read', { text: text() }).then((failure) => {
    order.push('read')
    return failure
  })
  const request = ok(lab, 'lab.state', {}).then(() => order.push('state'))
  expect((await read).message).toMatch(message)
  await request
  expect(order).toEqual(['state', 'read'])
  await lab.close()
})

test('a thread that takes too much time or memory is ended, and the next text is read', async () => {
  const text = `[${'"a",'.repeat(7_000_000)}"a"]`
  const slow = threadedReader(entry, { mostMs: 1 })
  await expect(slow.read('snapshot', { text })).rejects.toThrow('text not read within 1 ms')
  const small = threadedReader(entry, { memoryMb: 20 })
  await expect(small.read('snapshot', { text })).rejects.toThrow('text takes too much memory to read: more than 20 MB')
  await expect(small.read('snapshot', { text: '[]' })).rejects.toThrow('snapshot is not an object: []')
})

test('closing the lab cancels a read in progress', async () => {
  const lab = labWith(threadedReader(entry))
  const read = refusal(lab, 'snapshot.read', { text: `"${'s'.repeat(100_000_000)}"` })
  // The thread is there once another command was answered.
  await ok(lab, 'lab.state', {})
  await lab.close()
  expect((await read).code).toBe('cancelled')
})
