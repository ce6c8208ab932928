/** Whenever the program exits, and whatever options it starts with, the next run finds an intact ring on disk. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { recordOf } from '../../store/test/store-contract'
import { DataFolder } from './data-folder'
import { Manifest } from './manifest'

const parent = mkdtempSync(join(tmpdir(), 'torus-lab-folder-'))
const made = join(parent, 'made')
const SETTINGS = { bits: 8, successors: 8, stabilizeIntervalMs: 2000 }
const OPTIONS = { onError: () => undefined }
const [OLD, NEW] = [
  ['a1', 'b2'],
  ['b2', 'c3']
]
let folderCount = 0

const nodeOf = (id: string) => ({ id, address: '127.0.0.1:1', port: 1, state: 'up' as const })
const idsOf = (data: DataFolder) => data.session?.nodes.map(({ id }) => id)

/** Starts nodes with one record each, and stops them. */
async function fill(data: DataFolder, nodes: readonly string[], key: string): Promise<void> {
  for (const node of nodes) {
    const store = await data.storeOf(node, OPTIONS)
    await data.note(nodeOf(node))
    store.set({ ...recordOf('4'), key })
    await store.end()
  }
}

async function keysIn(data: DataFolder, node: string): Promise<string[]> {
  const store = await data.storeOf(node, OPTIONS)
  const keys = [...store.range('', '')].map(({ key }) => key)
  await store.end()
  return keys
}

function copyOf(folder: string): string {
  const copy = join(parent, `copy-${++folderCount}`)
  cpSync(folder, copy, { recursive: true })
  return copy
}

/** What a program that starts now would find. */
async function found(folder: string): Promise<unknown> {
  const data = await DataFolder.open(folder, SETTINGS)
  const ids = idsOf(data) ?? []
  const keys = await Promise.all(ids.map((id) => keysIn(data, id)))
  await data.close()
  return {
    ids,
    keys,
    names: readdirSync(join(folder, 'nodes')).sort(),
    isClean: !existsSync(join(folder, 'nodes.before'))
  }
}

const OLD_RING = { ids: OLD, keys: [['old'], ['old']], names: [...OLD, 'b2.damaged-1'], isClean: true }
const NEW_RING = { ids: NEW, keys: [['new'], ['new']], names: ['b2', 'b2.damaged-1', 'c3'], isClean: true }

beforeAll(async () => {
  const data = await DataFolder.open(made, SETTINGS)
  await fill(data, OLD, 'old')
  await data.close()
  mkdirSync(join(made, 'nodes', 'b2.damaged-1'))
})
afterAll(() => rmSync(parent, { recursive: true, force: true }))

test('an interrupted replacement restores the old ring, and a finished one leaves the new ring', async () => {
  const folder = copyOf(made)
  const data = await DataFolder.open(folder, SETTINGS)
  await data.beginReplacing()
  expect(await found(copyOf(folder))).toEqual(OLD_RING)
  await fill(data, NEW, 'new')
  expect(await found(copyOf(folder))).toEqual(OLD_RING)
  await data.endReplacing(true)
  expect(await found(copyOf(folder))).toEqual(NEW_RING)
  await data.close()
  expect(await found(folder)).toEqual(NEW_RING)
})

test('a partly written first ring is discarded at the next start', async () => {
  const folder = join(parent, 'first')
  const data = await DataFolder.open(folder, SETTINGS)
  await data.beginReplacing()
  await fill(data, ['a1'], 'new')
  await data.close()
  expect(await found(folder)).toMatchObject({ ids: [], names: [] })
})

test('a program that exits between two steps of a replacement leaves one ring intact', async () => {
  const [early, late] = [copyOf(made), copyOf(made)]
  // The manifest records the replacement, and no folder has moved.
  const list = await Manifest.open(early, SETTINGS)
  await list.beginReplacing()
  await list.close()
  expect(await found(early)).toEqual(OLD_RING)

  // The new ring is saved, and no folder of the old one has been deleted.
  const data = await DataFolder.open(late, SETTINGS)
  await data.beginReplacing()
  await fill(data, NEW, 'new')
  await data.close()
  const stored = await Manifest.open(late, SETTINGS)
  await stored.endReplacing(true)
  await stored.close()
  expect(await found(late)).toEqual(NEW_RING)
})

test.each([
  [true, ['b2.damaged-1']],
  [false, ['a1.forgotten-1', 'b2.damaged-1', 'b2.forgotten-1']]
])('a reset with erase: %s that fails halfway is finished by the next run', async (erase, names) => {
  const folder = copyOf(made)
  const data = await DataFolder.open(folder, SETTINGS)
  const clear = vi.spyOn(Manifest.prototype, 'clear').mockRejectedValueOnce(new Error('disk failed'))
  await expect(data.reset(erase)).rejects.toThrow('disk failed')
  clear.mockRestore()
  await data.close()
  if (erase) cpSync(join(made, 'nodes', 'a1'), join(folder, 'nodes', 'a1'), { recursive: true })
  expect(await found(folder)).toMatchObject({ ids: [], names })
  expect(readdirSync(folder).sort()).toEqual(['lab', 'nodes'])
})

test('a manifest that lost the end of a replacement does not bring back the old list', async () => {
  const folder = copyOf(made)
  const data = await DataFolder.open(folder, SETTINGS)
  await data.beginReplacing()
  await fill(data, NEW, 'new')
  await data.endReplacing(true)
  await data.close()
  for (const name of readdirSync(join(folder, 'lab')))
    if (name.endsWith('.log')) truncateSync(join(folder, 'lab', name))
  expect(await found(folder)).toEqual(NEW_RING)
})

test('an interrupted replacement restores the old ring even if the manifest is damaged', async () => {
  const folder = copyOf(made)
  const data = await DataFolder.open(folder, SETTINGS)
  await data.beginReplacing()
  await fill(data, NEW, 'new')
  await data.close()
  writeFileSync(join(folder, 'lab', 'CURRENT'), 'nonsense')
  expect(await found(folder)).toEqual(OLD_RING)
  expect(readdirSync(join(folder, 'nodes.interrupted-1')).sort()).toEqual(NEW)
})

test('an undo restores the replaced ring, never an unknown folder', async () => {
  const folder = copyOf(made)
  const data = await DataFolder.open(folder, SETTINGS)
  await data.beginReplacing()
  await fill(data, NEW, 'new')
  await data.undoReplacing()
  expect(idsOf(data)).toEqual(OLD)
  mkdirSync(join(folder, 'nodes.before'))
  await expect(data.beginReplacing()).rejects.toThrow(`folder is in the way: ${join(folder, 'nodes.before')}`)
  // Nothing began, so nothing is undone.
  await data.undoReplacing()
  await data.close()
  rmSync(join(folder, 'nodes.before'), { recursive: true })
  expect(await found(folder)).toEqual(OLD_RING)
})

test('a ring keeps its id width and successor count, and takes its period from the settings', async () => {
  const data = await DataFolder.open(copyOf(made), { bits: 160, successors: 2, stabilizeIntervalMs: 500 })
  await data.close()
  expect(data.session?.settings).toEqual({ ...SETTINGS, stabilizeIntervalMs: 500 })
})

test('unlisted records and missing folders are reported', async () => {
  const folder = copyOf(made)
  const first = await DataFolder.open(folder, SETTINGS)
  await keysIn(first, 'c3')
  await first.close()
  rmSync(join(folder, 'nodes', 'a1'), { recursive: true })
  const list = await Manifest.open(folder, SETTINGS)
  await list.unlist(['b2'])
  await list.close()
  const data = await DataFolder.open(folder, SETTINGS)
  await data.close()
  expect(data.session?.nodes).toMatchObject([nodeOf('a1'), { id: 'b2', state: 'crashed' }])
  expect(data.problem).toMatch(
    /are missing in .*, with their keys: N161; list of nodes lacked the folder of a node in /
  )
})

test('a wrong passphrase opens, creates and encrypts no folder', async () => {
  const folder = join(parent, 'plain')
  const first = await DataFolder.open(folder, SETTINGS)
  await keysIn(first, 'a1')
  await first.note(nodeOf('a1'))
  await fill(first, ['b2'], 'old')
  await first.close()
  const data = await DataFolder.open(folder, SETTINGS)
  for (const node of ['a1', 'c3'])
    await expect(data.storeOf(node, { ...OPTIONS, passphrase: 'other' })).rejects.toThrow('without a passphrase')
  await data.keysIn(['a1'], 'other')
  await data.close()
  expect(await found(folder)).toMatchObject({ keys: [[], ['old']], names: OLD })
})

test('only the data folder, recovery and grading modules delete folders recursively', () => {
  const main = join(import.meta.dirname, '../..')
  const files = readdirSync(main, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /(?<!\.test|-testing)\.ts$/.test(file)
  )
  const deletes = (file: string) => /\brm(Sync)?\([^\n]*recursive/.test(readFileSync(join(main, file), 'utf8'))
  // The others delete only in temporary folders that they made.
  expect(files.filter(deletes).sort()).toEqual([
    join('host', 'data', 'data-folder.ts'),
    join('programs', 'grading', 'grader.ts'),
    join('programs', 'grading', 'unpack.ts'),
    join('store', 'recovery.ts')
  ])
})
