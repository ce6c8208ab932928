import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { KeyRow } from '../../../shared/api/responses'
import type { LabState } from '../../../shared/model/types'
import { InlineHost } from '../../host/inline-host'
import type { HostOptions } from '../../host/protocol/connection'
import { createLab } from '../create-lab'
import { SavedRecordings } from './saved-recordings'
import type { Lab } from '../lab'
import type { LabModel } from '../state/model'
import { ok, PROTO_DIR, refusal, settled } from '../test/testing'

let folder = ''
let labs: Lab[] = []
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-record-'))))
afterEach(async () => {
  await Promise.all(labs.map((lab) => lab.close()))
  labs = []
  rmSync(folder, { recursive: true, force: true })
})

function labIn(settingsFolder: string): Lab {
  const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, settingsFolder })
  labs.push(lab)
  return lab
}

const comparable = (state: LabState): unknown => JSON.parse(JSON.stringify({ ...state, atMs: 0 }))
const runFolder = (of: string): string => join(of, 'record', readdirSync(join(of, 'record'))[0] as string)

/** A saved run, and a copy of its folder as it would be if the process had been killed. */
async function killed(): Promise<{ crashed: string; before: LabState; after: LabState; keys: KeyRow[] }> {
  const lab = labIn(join(folder, 'first'))
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 5 })
  const before = await settled(lab, 3)
  // History from before the setting is saved too, and a finished block is followed by another.
  await ok(lab, 'settings.set', { keepRecord: true })
  await ok(lab, 'node.crash', { node: before.nodes[1]?.id as string, confirm: true })
  await settled(lab, 2)
  await lab.model.record.packed(0, Infinity)
  await ok(lab, 'key.put', { key: 'last', value: { encoding: 'utf8', data: 'x' } })
  // The second copy may be stored after the reply, and must be saved too.
  const changes = async () => (await ok(lab, 'key.history', { key: 'last' })).changes
  await expect.poll(async () => new Set((await changes()).map(({ node }) => node)).size).toBe(2)
  const putMs = Math.max(...(await changes()).map(({ atMs }) => atMs))
  const after = lab.model.state()
  const keys = (await ok(lab, 'key.list', { atMs: after.atMs })).rows
  const crashed = join(folder, 'crashed')
  // The lab goes on writing, so the conditions are checked on the copy.
  await vi.waitFor(() => {
    rmSync(crashed, { recursive: true, force: true })
    cpSync(join(folder, 'first'), crashed, { recursive: true })
    const own = runFolder(crashed)
    // Both finished blocks, and the key changes.
    expect(readFileSync(join(own, '000001.blocks'), 'utf8').split('\n').length).toBeGreaterThanOrEqual(3)
    const keys = readFileSync(join(own, '000001.keys'), 'utf8').trimEnd().split('\n').at(-1) as string
    expect((JSON.parse(keys) as { keys: { toMs: number } }).keys.toMs).toBeGreaterThanOrEqual(putMs)
    const open = readdirSync(own).filter((name) => name.endsWith('.open'))
    const texts = open.map((name) => readFileSync(join(own, name), 'utf8'))
    expect(texts.join('')).toContain(`"lastSeq":${after.seq},`)
    // A file that was copied before or during a write would be reported as cut off.
    expect(texts.filter((text) => !text.endsWith('\n'))).toEqual([])
  })
  return { crashed, before, after, keys }
}

const opened = async (lab: Lab) => {
  const { runs } = await ok(lab, 'record.kept', {})
  return { saved: runs[0], ...(await ok(lab, 'record.open', { run: runs[0]?.run as string })) }
}

test('a run whose process was killed opens at the next start up to its last batch', async () => {
  const { crashed, before, after, keys } = await killed()
  const lab = labIn(crashed)
  const { saved, record, state, snapshot } = await opened(lab)
  expect(saved?.isOpen).toBe(true)
  expect(record.flaws).toEqual([])
  // The ring went on after that moment.
  expect(state.seq).toBeGreaterThanOrEqual(after.seq)
  // `after` was read a moment after its batch, which may be the last one saved.
  const atMs = Math.min(after.atMs, record.toMs)
  const last = await ok(lab, 'record.moment', { atMs, events: 0, of: record.of })
  expect(comparable(last.state)).toEqual(comparable(after))
  expect(snapshot.nodes).toHaveLength(3)
  expect(snapshot.keys.find(({ key }) => key === 'last')?.value).toBe('x')
  // They are known from before the setting was turned on.
  expect((await ok(lab, 'key.list', { of: record.of, atMs: before.atMs })).total).toBe(before.keys)
  const list = { of: record.of, atMs }
  expect((await ok(lab, 'key.list', list)).rows).toEqual(keys)
  expect((await ok(lab, 'key.history', { key: 'last', ...list })).changes[0]?.did).toBe('took')
  const then = await ok(lab, 'record.moment', { atMs: before.atMs, events: 0, of: record.of })
  expect(comparable(then.state)).toEqual(comparable(before))
  expect((await ok(lab, 'record.history', { node: before.nodes[0]?.id as string, of: record.of })).rpcs).not.toEqual([])
  // The live lab is unaffected.
  expect(lab.model.state().nodes).toEqual([])
})

test('a damaged recording still opens, and each damaged block or batch is reported with its file and line', async () => {
  const { crashed, before } = await killed()
  const run = runFolder(crashed)
  const file = join(run, readdirSync(run).find((name) => name.endsWith('.open')) as string)
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.slice(0, text.trimEnd().lastIndexOf('\n') + 30))
  // Flip the highest bit of a byte, so that the file is no longer UTF-8.
  const blocks = readFileSync(join(run, '000001.blocks'))
  const at = blocks.indexOf('"body":"', blocks.indexOf('\n')) + 100
  blocks.writeUInt8(blocks.readUInt8(at) ^ 0x80, at)
  writeFileSync(join(run, '000001.blocks'), blocks)
  const { record } = await opened(labIn(crashed))
  expect(record.flaws[0]).toBe('000001.blocks line 2: block is damaged: its checksum does not match')
  expect(record.flaws[1]).toMatch(/^\d{6}\.open line \d+: batch is cut off or damaged$/)
  expect(record.flaws).toHaveLength(2)
  expect(record.fromMs).toBeLessThanOrEqual(before.atMs)
})

test('a run is saved only with keepRecord, and a clean exit leaves no .open file', async () => {
  const first = labIn(folder)
  await ok(first, 'lab.start', { count: 2, sampleKeys: 0 })
  expect(readdirSync(folder)).toEqual([])
  await ok(first, 'settings.set', { keepRecord: true })
  await first.close()
  expect(readdirSync(runFolder(folder))).toEqual(['000001.blocks', '000001.keys'])
  const lab = labIn(folder)
  const { saved, state } = await opened(lab)
  expect(saved?.isOpen).toBe(false)
  expect(state.nodes.map((node) => node.state)).toEqual(['running', 'running'])
  expect((await refusal(lab, 'record.open', { run: '../../etc' })).message).toBe('no such run on disk: "../../etc"')
})

/** Reports its nodes' shutdown before it closes, as a host does whose disk is slow to release. */
class SlowlyClosingHost extends InlineHost {
  static settings: LabState['settings']

  override async close(): Promise<void> {
    await this.call('reset', { settings: SlowlyClosingHost.settings })
    await this.call('sync', {})
    await super.close()
  }
}

test.each([1, 2])(
  'a run on %i threads ends with the ring and the last keys, not with the shutdown',
  async (threads) => {
    const connect = (options: HostOptions): InlineHost => new SlowlyClosingHost(options)
    const first = createLab({
      connect,
      protoDir: PROTO_DIR,
      settingsFolder: folder,
      dataDir: join(folder, 'data'),
      threads
    })
    labs.push(first)
    SlowlyClosingHost.settings = first.model.settings
    await ok(first, 'settings.set', { keepRecord: true })
    await ok(first, 'lab.start', { count: 4, sampleKeys: 20 })
    await settled(first, 4)
    await ok(first, 'key.put', { key: 'last', value: { encoding: 'utf8', data: 'x' } })
    const { seq } = first.model.state()
    await first.close()
    const { saved, state, snapshot } = await opened(labIn(folder))
    expect(state.nodes.map((node) => node.state)).toEqual(Array(4).fill('running'))
    expect([state.keys, snapshot.keys.length, saved?.isOpen]).toEqual([21, 21, false])
    expect(state.seq).toBeGreaterThanOrEqual(seq)
  }
)

test('a failure to save the recording is reported once, and the ring keeps running', async () => {
  writeFileSync(join(folder, 'record'), 'in the way')
  const lab = labIn(folder)
  await ok(lab, 'settings.set', { keepRecord: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  await settled(lab, 2)
  const errors = async (): Promise<string[]> => {
    const { events } = await ok(lab, 'events.page', {})
    return events.filter((event) => event.type === 'error').map(({ text }) => text)
  }
  await vi.waitFor(async () => expect(await errors()).not.toEqual([]))
  await ok(lab, 'node.add', {})
  expect(await errors()).toEqual([expect.stringMatching(/^recording not saved to disk: E/)])
})

test('keys are queried only after the previous ones are written', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const listeners: (() => void)[] = []
    const model = {
      subscribe: (listener: () => void) => void listeners.push(listener),
      record: { info: { fromMs: 0 }, keepIn: async () => undefined }
    }
    const answers: ((span: undefined) => void)[] = []
    const queryKeys = (): Promise<undefined> => new Promise((resolve) => answers.push(resolve))
    const saved = new SavedRecordings(folder, model as unknown as LabModel, 0, queryKeys)
    await saved.setSaving(true)
    const later = async (): Promise<void> => {
      for (const listener of listeners) listener()
      await vi.advanceTimersByTimeAsync(5000)
    }
    await later()
    await later()
    expect(answers).toHaveLength(1)
    answers[0]?.(undefined)
    await later()
    expect(answers).toHaveLength(2)
  } finally {
    vi.useRealTimers()
  }
})
