/** A lab that saves its nodes and keys on disk: what is restored, and what prevents that. */
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { InlineHost } from '../../host/inline-host'
import { startRing } from '../../api/start-ring'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { ok, PROTO_DIR, refusal } from './testing'

const folders: string[] = []
const labs: Lab[] = []

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-data-'))
  folders.push(folder)
  return folder
}

function labOf(dataDir: string, more: { passphrase?: string; replicas?: number } = {}): Lab {
  const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir, ...more })
  labs.push(lab)
  return lab
}

const idsOf = (lab: Lab): string[] => [...lab.model.nodes.keys()].sort()
const valueOf = async (lab: Lab, key: string): Promise<string | null> =>
  (await ok(lab, 'key.get', { key })).value?.data ?? null
const put = (lab: Lab, key: string, data: string) => ok(lab, 'key.put', { key, value: { encoding: 'utf8', data } })

/** Every key is read, whichever nodes had it. */
async function expectKeys(lab: Lab, keys: readonly string[]): Promise<void> {
  await vi.waitFor(
    async () => {
      for (const key of keys) expect(await valueOf(lab, key)).toBe(`value of ${key}`)
    },
    { interval: 20 }
  )
}

afterEach(() => Promise.all(labs.splice(0).map((lab) => lab.close())))
afterAll(() => folders.forEach((folder) => rmSync(folder, { recursive: true, force: true })))

test('a reopened lab restores nodes, ports, machines and keys, but not deleted keys', async () => {
  const folder = newFolder()
  const first = labOf(folder)
  expect(await startRing(first, { nodes: 2, virtualNodes: 2, sampleKeys: 0 })).toBe(
    '4 nodes are running with 0 sample keys.'
  )
  const keys = Array.from({ length: 30 }, (_, i) => `user:${i}`)
  for (const key of keys) await put(first, key, `value of ${key}`)
  await put(first, 'gone', 'x')
  await ok(first, 'key.delete', { key: 'gone' })
  const [ids, ports] = [idsOf(first), [...first.model.nodes.values()].map(({ port }) => port).sort()]
  const machinesOf = (lab: Lab): unknown[] => idsOf(lab).map((id) => lab.model.nodes.get(id)?.machine)
  const machines = machinesOf(first)
  expect(new Set(machines)).toEqual(new Set(['m1', 'm2']))
  await first.close()

  const second = labOf(folder)
  expect(await startRing(second, { nodes: 9, sampleKeys: 9 })).toBe('4 nodes are back with their saved data.')
  expect(idsOf(second)).toEqual(ids)
  expect(machinesOf(second)).toEqual(machines)
  expect([...second.model.nodes.values()].map(({ port }) => port).sort()).toEqual(ports)
  await expectKeys(second, keys)
  expect(await valueOf(second, 'gone')).toBeNull()
})

test('a lab reopened a day later has its keys, although other keys were deleted just before it closed', async () => {
  const folder = newFolder()
  const first = labOf(folder)
  await ok(first, 'lab.start', { count: 6 })
  const keys = Array.from({ length: 40 }, (_, i) => `user:${i}`)
  for (const key of keys) await put(first, key, `value of ${key}`)
  // So many that the node which starts first has a tombstone.
  for (const key of keys) await ok(first, 'key.delete', { key: `other ${key}` })
  await first.close()

  const now = Date.now.bind(Date)
  const later = vi.spyOn(Date, 'now').mockImplementation(() => now() + 24 * 3_600_000)
  onTestFinished(() => later.mockRestore())
  const second = labOf(folder)
  await startRing(second, { nodes: undefined, sampleKeys: undefined })
  await expectKeys(second, keys)
})

test('a crashed node recovers its keys from disk when restarted, in the same run or the next', async () => {
  const folder = newFolder()
  const first = labOf(folder, { replicas: 1 })
  await ok(first, 'lab.start', { count: 3 })
  const keys = Array.from({ length: 30 }, (_, i) => `user:${i}`)
  const owners = new Set<string>()
  for (const key of keys) owners.add((await put(first, key, `value of ${key}`)).owner as string)
  // Ids are random, and a node that owns no key would lose none.
  const [one = ''] = owners
  const other = idsOf(first).find((id) => id !== one) as string
  expect((await ok(first, 'node.crash', { node: one })).keysLost).toBeGreaterThan(0)
  await ok(first, 'node.restart', { node: one })
  await expectKeys(first, keys)
  expect((await ok(first, 'losses.list', {})).total).toBe(0)
  const { keysLost } = await ok(first, 'node.crash', { node: other })
  await first.close()

  const second = labOf(folder, { replicas: 1 })
  const report = ` Node ${nodeLabel(other)} is down: no running node has ${plural(keysLost, 'key')} of its folder; restart it.`
  expect(await startRing(second, { nodes: undefined, sampleKeys: undefined })).toBe(
    `2 nodes are back with their saved data; 1 that was down stays on the list.${keysLost === 0 ? '' : report}`
  )
  expect(second.model.nodes.get(other)?.state).toBe('crashed')
  await ok(second, 'node.restart', { node: other })
  await expectKeys(second, keys)
})

test('a folder that another lab has open is refused with a message, and that lab is unaffected', async () => {
  const folder = newFolder()
  const first = labOf(folder)
  await ok(first, 'lab.start', { count: 1 })
  await put(first, 'a', 'value of a')
  const second = labOf(folder)
  const message = `data folder is in use: ${join(folder, 'lab')}`
  expect(await startRing(second, { nodes: 2, sampleKeys: 0 })).toBe(`The ring did not start: ${message}`)
  expect(await refusal(second, 'node.add', {})).toEqual({ code: 'conflict', message })
  expect(second.model.nodes.size).toBe(0)
  await expectKeys(first, ['a'])
  await first.close()
  expect(await startRing(second, { nodes: 2, sampleKeys: 0 })).toBe('1 node is back with its saved data.')
  await expectKeys(second, ['a'])
})

test('forgetting a node deletes its folder, and a reset deletes all node folders', async () => {
  const folder = newFolder()
  const lab = labOf(folder)
  await ok(lab, 'lab.start', { count: 3 })
  const [one] = idsOf(lab) as [string]
  await ok(lab, 'node.leave', { node: one })
  expect(existsSync(join(folder, 'nodes', one))).toBe(true)
  await ok(lab, 'node.forget', { node: one })
  await vi.waitFor(() => expect(existsSync(join(folder, 'nodes', one))).toBe(false))
  await ok(lab, 'lab.reset', { confirm: true })
  await lab.close()
  expect(readdirSync(join(folder, 'nodes'))).toEqual([])
  expect(await ok(labOf(folder), 'lab.reopen', {})).toEqual({ nodes: [], down: 0 })
})

test('a node whose folder is damaged starts empty, and its folder is quarantined', async () => {
  const folder = newFolder()
  const first = labOf(folder)
  await ok(first, 'lab.start', { count: 2 })
  const [one] = idsOf(first) as [string]
  await first.close()
  writeFileSync(join(folder, 'nodes', one, 'CURRENT'), 'nonsense')
  const second = labOf(folder)
  expect((await ok(second, 'lab.reopen', {})).nodes.sort()).toEqual(idsOf(second))
  expect(readdirSync(join(folder, 'nodes'))).toContain(`${one}.damaged-1`)
  const reported = second.model.record
    .page(Infinity, 1000)
    .events.flatMap((event) => (event.type === 'node-error' ? [event.text] : []))
  expect(reported.join()).toContain(`set aside as ${join(folder, 'nodes', one)}.damaged-1`)
})

test('an encrypted data folder opens only with its passphrase', async () => {
  const folder = newFolder()
  const first = labOf(folder, { passphrase: 'open sesame' })
  await ok(first, 'lab.start', { count: 2 })
  await put(first, 'secret', 'not to be read')
  await first.close()
  const refused = await refusal(labOf(folder, { passphrase: 'open barley' }), 'lab.reopen', {})
  expect(refused.message).toContain('passphrase is wrong')
  await labs.pop()!.close()
  const second = labOf(folder, { passphrase: 'open sesame' })
  await ok(second, 'lab.reopen', {})
  await vi.waitFor(async () => expect(await valueOf(second, 'secret')).toBe('not to be read'))
})
