/** A data folder without its manifest, and folders that hold something else. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startRing } from '../../api/start-ring'
import type { Lab } from '../lab'
import { expectAll, expectSaved, idsIn, SavedRings } from './data-folder-testing'
import { ok } from './testing'

const rings = new SavedRings(startRing)
beforeAll(async () => {
  for (const replicas of [1, 3]) await rings.make(replicas)
})
afterEach(() => rings.close())
afterAll(() => rings.end())

test.each([
  [1, 'gone'],
  [3, 'gone'],
  [1, 'damaged']
])(
  'with copies: %i, and its node list %s, a ring is rebuilt from the node folders with all keys',
  async (replicas, how) => {
    const folder = rings.folder(replicas)
    if (how === 'gone') rmSync(join(folder, 'lab'), { recursive: true })
    else writeFileSync(join(folder, 'lab', 'CURRENT'), 'nonsense')
    const lab = rings.lab(folder, replicas)
    const message = await rings.open(lab)
    expect(message).toContain('4 nodes are back with their saved data. List of nodes and ring settings are missing: ')
    expect(message).toContain(`rebuilt from the folders of 4 nodes in ${join(folder, 'nodes')}.`)
    expect(existsSync(join(folder, 'lab.damaged-1'))).toBe(how === 'damaged')
    await expectAll(lab)
    await expectSaved(rings, folder, replicas)
  }
)

test('the id width of a ring whose node list is lost is inferred from its keys', async () => {
  const folder = join(rings.parent, 'small')
  const small = rings.lab(folder, 1, { settings: { bits: 10 } })
  await ok(small, 'lab.start', { count: 3, sampleKeys: 20 })
  await small.close()
  rmSync(join(folder, 'lab'), { recursive: true })
  const lab = rings.lab(folder, 1)
  expect(await rings.open(lab)).toContain('3 nodes are back')
  expect(lab.model.settings.bits).toBe(10)
  expect(lab.model.keys).toBe(20)
})

/** The folder of a lab that was killed after its nodes had made their folders, and before it had listed them. */
async function withoutList(name: string, use: (lab: Lab) => Promise<unknown>, passphrase?: string): Promise<Lab> {
  const folder = join(rings.parent, name)
  const first = rings.lab(folder, 1, { passphrase })
  await ok(first, 'lab.start', { count: 3, sampleKeys: 0 })
  await use(first)
  await first.close()
  rmSync(join(folder, 'lab'), { recursive: true })
  return rings.lab(folder, 1, { passphrase })
}

test.each([undefined, 'a long passphrase'])(
  'empty node folders without a list give way to the usual ring (passphrase: %s)',
  async (passphrase) => {
    const name = `unfinished-${passphrase?.length}`
    const lab = await withoutList(name, async () => {}, passphrase)
    expect(await startRing(lab, { nodes: 4, sampleKeys: 10 })).toBe('4 nodes are running with 10 sample keys.')
    expect(idsIn(join(rings.parent, name))).toEqual([...lab.model.nodes.keys()].sort())
  }
)

const formGroup = (lab: Lab, [node = '', ...nodes]: string[]) =>
  ok(lab, 'node.order', { node, order: { raft: { do: 'form', nodes } } })

test.each<[string, (lab: Lab) => Promise<unknown>]>([
  ['one key', (lab) => ok(lab, 'key.put', { key: 'only', value: { encoding: 'utf8', data: '1' } })],
  ['a Raft group', (lab) => formGroup(lab, [...lab.model.nodes.keys()])]
])('node folders without a list are all reopened if they hold %s', async (name, use) => {
  const lab = await withoutList(name, use)
  expect(await startRing(lab, { nodes: 4, sampleKeys: 10 })).toContain('3 nodes are back')
})

test('node folders without a list stay if one of them does not open', async () => {
  const lab = await withoutList('unreadable', async () => {})
  const folder = join(rings.parent, 'unreadable')
  const ids = idsIn(folder)
  writeFileSync(join(folder, 'nodes', ids[0]!, 'CURRENT'), 'nonsense')
  expect(await startRing(lab, { nodes: 4, sampleKeys: 10 })).toContain('rebuilt from the folders of 3 nodes')
  expect(idsIn(folder)).toEqual(ids)
})

test('a data folder with unrelated files is refused and left unchanged', async () => {
  const folder = join(rings.parent, 'thesis')
  mkdirSync(join(folder, 'chapters'), { recursive: true })
  writeFileSync(join(folder, 'thesis.tex'), 'dear')
  const lab = rings.lab(folder, 1)
  const why = `folder holds something else: ${folder}: chapters and 1 more (choose an empty or new folder)`
  expect(await rings.open(lab)).toBe(`The ring did not start: ${why}`)
  expect(readdirSync(folder)).toEqual(['chapters', 'thesis.tex'])
})

test('a data folder may hold other files beside a ring, and a new one may hold lost+found', async () => {
  const folder = rings.folder(1)
  writeFileSync(join(folder, 'notes.txt'), 'mine')
  await expectSaved(rings, folder, 1)
  const disk = join(rings.parent, 'disk')
  mkdirSync(join(disk, 'lost+found'), { recursive: true })
  const { nodes } = await ok(rings.lab(disk, 1), 'lab.start', { count: 2, sampleKeys: 0 })
  expect(idsIn(disk)).toEqual(nodes.sort())
})

test.each(['.DS_Store', 'desktop.ini', 'Desktop.ini', 'Thumbs.db', '.directory', '._lab', '._LOCK'])(
  'a folder that holds only %s counts as empty, for a lab and for a node',
  async (name) => {
    const folder = mkdtempSync(join(rings.parent, 'browsed-'))
    const node = 'a'.repeat(40)
    writeFileSync(join(folder, name), 'view')
    const lab = rings.lab(folder, 1)
    expect(await rings.open(lab)).toContain('The lab is empty')
    mkdirSync(join(folder, 'nodes', node), { recursive: true })
    writeFileSync(join(folder, 'nodes', node, name), 'view')
    await ok(lab, 'node.add', { id: node })
  }
)

test('a table that is cut in half blocks neither the lab nor its node', async () => {
  const folder = rings.folder(3)
  // Opening a database turns its log into a table.
  await expectSaved(rings, folder, 3)
  await rings.close()
  const databases = [join(folder, 'lab'), join(folder, 'nodes', idsIn(folder)[0]!)]
  for (const database of databases) {
    const table = join(
      database,
      readdirSync(database).find((name) => name.endsWith('.ldb'))!
    )
    truncateSync(table, Math.floor(statSync(table).size / 2))
  }
  const lab = rings.lab(folder, 3)
  expect(await rings.open(lab)).toContain('4 nodes are back with their saved data.')
  for (const database of databases) expect(existsSync(`${database}.damaged-1`)).toBe(true)
  await expectAll(lab)
  await expectSaved(rings, folder, 3)
})
