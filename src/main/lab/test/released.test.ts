/** Data saved by a released version opens intact. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { startRing } from '../../api/start-ring'
import { InlineHost } from '../../host/inline-host'
import { releasedPath } from '../../util/test/released'
import { createLab, type CreateLabOptions } from '../create-lab'
import type { Lab } from '../lab'
import { ok, PROTO_DIR, settled } from './testing'

const parent = mkdtempSync(join(tmpdir(), 'torus-lab-released-'))
let lab: Lab
afterEach(() => lab.close())
afterAll(() => rmSync(parent, { recursive: true, force: true }))

function labOf(options: Partial<CreateLabOptions>): void {
  lab = createLab({ connect: (host) => new InlineHost(host), protoDir: PROTO_DIR, ...options })
}

/** A copy of the saved data, which the lab may modify. */
function copyOf(name: string): string {
  const copy = join(parent, name)
  cpSync(releasedPath(name), copy, { recursive: true })
  return copy
}

test.each([
  { name: '0.1.0/snapshot-v1.torus.json', version: 1, nodes: 3, keys: 12, hasRecord: false },
  { name: '0.1.0/snapshot.torus.json', version: 2, nodes: 2, keys: 5, hasRecord: true }
])('$name is read and restored', async ({ name, version, nodes, keys, hasRecord }) => {
  labOf({})
  const text = readFileSync(releasedPath(name), 'utf8')
  const read = await ok(lab, 'snapshot.read', { text })
  expect(read).toMatchObject({ snapshot: { version, keys: { length: keys } }, state: { nodes: { length: nodes } } })
  expect([read.warning, read.flaws, read.record?.flaws]).toEqual([undefined, undefined, hasRecord ? [] : undefined])
  expect((await ok(lab, 'snapshot.restore', { text, confirm: true })).nodes).toHaveLength(nodes)
  await vi.waitFor(() => expect(lab.model.keys).toBe(keys))
  for (const { key, value } of read.snapshot.keys) expect((await ok(lab, 'key.get', { key })).value?.data).toBe(value)
})

test('the settings and a saved recording of 0.1.0 open', async () => {
  labOf({ settingsFolder: copyOf('0.1.0/settings') })
  const { kept, problem } = await ok(lab, 'settings.get', {})
  expect(problem).toBeNull()
  expect(kept).toMatchObject({ nodes: 5, sampleKeys: 7, keepData: false, keepRecord: true, replicas: 2 })
  const { runs } = await ok(lab, 'record.kept', {})
  const run = runs.map((one) => one.run).find((name) => name.startsWith('2026-12-21T06'))
  const { snapshot, record } = await ok(lab, 'record.open', { run: run ?? '' })
  expect(record.flaws).toEqual([])
  expect(snapshot.nodes).toHaveLength(3)
  const { value } = await ok(lab, 'key.history', { key: 'colour', atMs: record.toMs, of: record.of })
  expect(value?.data).toBe('blue')
})

test.each([
  { run: '2026-12-28T01-47-59.549Z-26869', nodes: 3, key: 'colour', value: 'blue' },
  // This lab was killed, so its last block is still open.
  { run: '2026-12-28T01-47-52.776Z-26834', nodes: 4, key: 'key-3', value: 'value of key-3' }
])('the settings and a saved recording of 0.3.0 open: $run', async ({ run, nodes, key, value }) => {
  labOf({ settingsFolder: copyOf('0.3.0/settings') })
  const { kept, problem } = await ok(lab, 'settings.get', {})
  expect([problem, kept]).toMatchObject([null, { nodes: 5, sampleKeys: 7, keepRecord: true, replicas: 2 }])
  const { snapshot, record } = await ok(lab, 'record.open', { run })
  expect([record.flaws, snapshot.nodes.length]).toEqual([[], nodes])
  expect((await ok(lab, 'key.history', { key, atMs: record.toMs, of: record.of })).value?.data).toBe(value)
})

test('the recording of a failed level from 0.3.0 opens', async () => {
  labOf({})
  const text = readFileSync(releasedPath('0.3.0/failed-level.torus.json'), 'utf8')
  const { snapshot, warning, flaws, record } = await ok(lab, 'snapshot.read', { text })
  expect([warning, flaws, record?.flaws]).toEqual([undefined, undefined, []])
  expect(snapshot.nodes).toMatchObject([{ id: '64cf' }])
  expect(snapshot.level).toMatchObject(JSON.parse(text.slice(0, text.indexOf('\n'))).level)
  const { events } = await ok(lab, 'events.page', { of: record?.of })
  expect(events.length).toBeGreaterThan(0)
})

const open = (name: string) => ok(lab, 'snapshot.read', { text: readFileSync(releasedPath(name), 'utf8') })

test('a recording of 0.7.1 keeps its expiry times', async () => {
  labOf({})
  const { snapshot, record } = await open('0.7.1/expiry.torus.json')
  const { events } = await ok(lab, 'events.page', { of: record?.of })
  const written = events.filter((event) => event.type === 'record-written')
  expect(snapshot.keys).toMatchObject([{ key: 'brief', expiresAt: expect.anything() }])
  expect(written).toMatchObject([1, 2, 3].map(() => ({ key: 'brief', expiresAtMs: expect.any(Number) })))
})

test('a snapshot of 0.7.3 keeps the details of its health, and one of 0.7.8 its warning', async () => {
  labOf({})
  const { snapshot, state } = await open('0.7.3/snapshot.torus.json')
  expect(state.health.predicates).toEqual(snapshot.health.details?.predicates)
  expect((await open('0.7.8/warning.torus.json')).snapshot).toMatchObject({
    warning: 'snapshot lacks 1 key that no running node holds',
    keys: { length: 11 }
  })
})

test('a recording of 0.7.9 with message stepping and a latency opens, and its last moment starts a ring', async () => {
  labOf({})
  const { record } = await open('0.7.9/stepping.torus.json')
  const moment = { atMs: record?.toMs ?? 0, of: record?.of }
  const { state } = await ok(lab, 'record.moment', moment)
  expect(state.faults).toMatchObject([{ what: { kind: 'delay', ms: 5 } }])
  expect(state.clock).toMatchObject({ stepping: true })
  await ok(lab, 'fork.restore', { ...moment, confirm: true })
  expect(lab.model.clock).toEqual({ rate: 1, paused: true })
  expect((await ok(lab, 'key.get', { key: 'colour' })).value?.data).toBe('blue')
})

test('a 0.3.0 data folder of node processes with one copy of each key opens with all its keys', async () => {
  labOf({ dataDir: copyOf('0.3.0/data-of-processes'), replicas: 1 })
  expect(await startRing(lab, { nodes: 0, sampleKeys: 0 })).toBe('4 nodes are back with their saved data.')
  const valueOf = async (key: string) => (await ok(lab, 'key.get', { key })).value?.data
  for (let i = 0; i < 39; i++) await vi.waitFor(async () => expect(await valueOf(`key-${i}`)).toBe(`value of key-${i}`))
  expect(await valueOf('key-39')).toBeUndefined()
})

test('a data folder of 0.1.0 opens with all its keys', async () => {
  labOf({ dataDir: copyOf('0.1.0/data') })
  expect(await startRing(lab, { nodes: 0, sampleKeys: 0 })).toBe('4 nodes are back with their saved data.')
  const valueOf = async (key: string) => (await ok(lab, 'key.get', { key })).value?.data
  for (let i = 0; i < 59; i++) await vi.waitFor(async () => expect(await valueOf(`key-${i}`)).toBe(`value of key-${i}`))
  expect(await valueOf('key-59')).toBeUndefined()
  expect(lab.model.keys).toBe(59)
})

test('a data folder of 0.2.0 opens with its keys, Raft state and virtual nodes', async () => {
  labOf({ dataDir: copyOf('0.2.0/data') })
  await startRing(lab, { nodes: 0, sampleKeys: 0 })
  const { nodes } = await settled(lab, 6)
  const machines = Object.fromEntries(nodes.map(({ id, machine }) => [id.slice(0, 4), machine]))
  expect(machines).toEqual({ '1fcb': 'm1', e6d3: 'm1', e87c: 'm2', f229: 'm2', '0efa': 'm3', '1d1f': 'm3' })

  const valueOf = async (key: string) => (await ok(lab, 'key.get', { key })).value?.data
  for (let i = 0; i < 19; i++) await vi.waitFor(async () => expect(await valueOf(`key-${i}`)).toBe(`value of key-${i}`))
  expect(await valueOf('key-19')).toBeUndefined()

  const setting = async (name: string) =>
    (await ok(lab, 'node.order', { node: '1fcb', order: { raft: { do: 'get', name } } })).answer.found
  await vi.waitFor(async () => expect(await setting('config/colour')).toMatchObject([{ value: 'red' }]))
  expect(await setting('config/size')).toMatchObject([{ value: '7' }])
  const members = lab.model.state().nodes.filter(({ services }) => services?.raft !== undefined)
  expect(members.map(({ id }) => id.slice(0, 4)).sort()).toEqual(['0efa', '1fcb', 'e87c'])
})
