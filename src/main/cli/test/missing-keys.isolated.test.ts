/** `snapshot export` warns if the snapshot lacks keys. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { labRest } from '../../gateway/rest/lab-rest'
import { InlineHost } from '../../host/inline-host'
import { TestPeer } from '../../interop/torus/test/test-peer'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import { keysSettled, ok, PROTO_DIR, settled } from '../../lab/test/testing'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken } from '../../rpc/security/ring-token'
import { apiSettings } from '../../startup/api-options'
import { cliRing } from './test-ring'
import { printed, type Ran, ran } from './testing'

const KEYS = 60
const NODES = ['0', '3', '6', '9', 'c'].map((digit) => digit.repeat(40))
const ADJACENT = NODES.slice(0, 3)
const ADVICE = '; restart the nodes that are down, and export again'
const NOT_RUN = 'warning: snapshot may lack keys of 1 node that the lab does not run\n'

let folder = ''
let file = ''
const closing: (() => Promise<unknown>)[] = []

async function closeAll(): Promise<void> {
  for (const close of closing.splice(0).reverse()) await close()
}

beforeEach(() => {
  vi.stubEnv('TORUS_LAB_TOKEN', 'a-token-that-nobody-guesses')
  folder = mkdtempSync(join(tmpdir(), 'torus-lab-missing-'))
  file = join(folder, 'ring.json')
})
afterEach(async () => {
  await closeAll()
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

/** A lab that the commands reach. */
async function servedLab(dataDir: string | undefined, replicas = 3): Promise<Lab> {
  const settings = { stabilizeIntervalMs: 200 }
  // Only a lab that can start processes attaches to a ring.
  const program = { command: process.execPath, args: [] }
  const lab = createLab({
    connect: (options) => new InlineHost(options),
    protoDir: PROTO_DIR,
    program,
    replicas,
    settings,
    dataDir
  })
  const rest = labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
  closing.push(
    () => lab.close(),
    () => rest.close()
  )
  vi.stubEnv('TORUS_LAB_AT', `http://127.0.0.1:${await rest.listen(0)}`)
  return lab
}

async function filledLab(dataDir: string | undefined): Promise<Lab> {
  const lab = await servedLab(dataDir)
  for (const id of NODES) await ok(lab, 'node.add', { id })
  await settled(lab, NODES.length)
  await ok(lab, 'key.generate', { count: KEYS })
  // The nodes hold a key before its put is acknowledged, and only an acknowledged write counts as lost.
  await expect.poll(() => lab.model.tasks).toMatchObject([{ state: 'done' }])
  const replicas = (): number =>
    [...lab.model.nodes.values()].reduce((sum, node) => sum + node.keys + (node.copies ?? 0), 0)
  await expect.poll(replicas).toBe(3 * KEYS)
  return lab
}

const crash = (lab: Lab, nodes: string[]) => ok(lab, 'node.bulk', { act: 'crash', nodes, confirm: true })
function exported(...flags: string[]): Promise<Ran> {
  rmSync(file, { force: true })
  return ran('snapshot', 'export', file, ...flags)
}
const keysInFile = (): number => (JSON.parse(readFileSync(file, 'utf8')) as Snapshot).keys.length

test('the warning counts each key of three crashed nodes once, and ends when they are restarted', async () => {
  const lab = await filledLab(join(folder, 'data'))
  await crash(lab, ADJACENT)
  const first = await exported()
  const missing = KEYS - keysInFile()
  expect(missing).toBeGreaterThan(1)
  const err = `warning: snapshot lacks ${missing} keys that no running node holds${ADVICE}\n`
  expect(first).toEqual({ code: 1, out: `written: ${file}\n`, err })

  await ok(lab, 'losses.acknowledge', {})
  expect(await exported('--record')).toEqual(first)
  const json = await exported('--json')
  expect([JSON.parse(json.out), json.err]).toEqual([{ file, bytes: readFileSync(file).length }, err])
  const piped = await ran('snapshot', 'export')
  expect([(JSON.parse(piped.out) as Snapshot).keys.length, piped.err]).toEqual([KEYS - missing, err])

  for (const node of ADJACENT) await ok(lab, 'node.restart', { node })
  await keysSettled(lab, KEYS)
  expect([(await exported()).err, keysInFile()]).toEqual(['', KEYS])
})

test('repeated exports of a ring with lost keys keep the earlier file only if it has other keys', async () => {
  const lab = await filledLab(undefined)
  const filesAfterExport = async (...flags: string[]): Promise<string[]> => {
    await ran('snapshot', 'export', file, ...flags)
    return readdirSync(folder).sort()
  }
  await filesAfterExport()
  await crash(lab, ADJACENT)
  for (const flags of [[], ['--record'], []])
    expect(await filesAfterExport(...flags)).toEqual(['ring.json', 'ring.json.old'])
  await crash(lab, NODES.slice(3))
  expect(await filesAfterExport()).toEqual(['ring.json', 'ring.json.2.old', 'ring.json.old'])
})

test('an export keeps the only copy of a key, although both files lack as many keys', async () => {
  const lab = await servedLab(undefined, 1)
  for (const id of NODES) await ok(lab, 'node.add', { id })
  await settled(lab, NODES.length)
  const put = (key: string) => ran('put', key, 'ripe')
  const loseAndExport = async (key: string, nodesLeft: number): Promise<string> => {
    const { keys } = await ok(lab, 'snapshot.export', {})
    await crash(lab, keys.find((record) => record.key === key)!.holders)
    await settled(lab, nodesLeft)
    return (await ran('snapshot', 'export', file)).err
  }
  const keysIn = (path: string) => (JSON.parse(readFileSync(path, 'utf8')) as Snapshot).keys.map(({ key }) => key)
  await put('apple')
  await put('plum')
  const warning = 'warning: snapshot lacks 1 key that no running node holds\n'
  expect(await loseAndExport('apple', 4)).toBe(warning)
  await put('apple')
  expect(await loseAndExport('plum', 3)).toBe(`Kept the existing ${file} as ring.json.old.\n${warning}`)
  expect([keysIn(file), keysIn(`${file}.old`)]).toEqual([['apple'], ['plum']])
})

test('an export with lost keys keeps an earlier file that is not a snapshot', async () => {
  await crash(await filledLab(undefined), ADJACENT)
  writeFileSync(file, '{"format": "torus-lab-snap')
  await ran('snapshot', 'export', file)
  expect(readFileSync(`${file}.old`, 'utf8')).toBe('{"format": "torus-lab-snap')
})

test('repeated exports with another warning keep every earlier file', async () => {
  const ring = await cliRing(2)
  closing.push(() => ring.close())
  await ok(await servedLab(undefined), 'ring.attach', { address: ring.addresses[0]! })
  for (let i = 0; i < 3; i++) await ran('snapshot', 'export', file)
  expect(readdirSync(folder).sort()).toEqual(['ring.json', 'ring.json.2.old', 'ring.json.old'])
})

test('without a data folder, the warning advises no restart, and the export succeeds', async () => {
  await crash(await filledLab(undefined), ADJACENT)
  const { code, err } = await exported()
  expect(code).toBe(0)
  expect(err).toBe(`warning: snapshot lacks ${KEYS - keysInFile()} keys that no running node holds\n`)
})

test('nodes that were down when the ring was opened cause a warning', async () => {
  await crash(await filledLab(join(folder, 'data')), ADJACENT)
  await closeAll()
  await ok(await servedLab(join(folder, 'data')), 'lab.reopen', {})
  const { code, err } = await exported()
  expect(keysInFile()).toBeLessThan(KEYS)
  expect([code, err]).toEqual([
    1,
    `warning: snapshot lacks ${KEYS - keysInFile()} keys that no running node holds${ADVICE}\n`
  ])
})

test('a node that is down causes no warning if other nodes hold its keys', async () => {
  await crash(await filledLab(join(folder, 'data')), ADJACENT.slice(0, 1))
  expect([(await exported()).err, keysInFile()]).toEqual(['', KEYS])
  await closeAll()
  await ok(await servedLab(join(folder, 'data')), 'lab.reopen', {})
  expect([(await exported()).err, keysInFile()]).toEqual(['', KEYS])
})

test('hung nodes cause no warning, because the snapshot has their keys', async () => {
  const lab = await filledLab(undefined)
  await ok(lab, 'node.bulk', { act: 'hang', nodes: ADJACENT, confirm: true })
  expect([(await exported()).err, keysInFile()]).toEqual(['', KEYS])
})

test('nodes that the lab sees only from outside cause a warning', async () => {
  const ring = await cliRing(2)
  closing.push(() => ring.close())
  await ok(await servedLab(undefined), 'ring.attach', { address: ring.addresses[0]! })
  expect((await exported()).err).toBe(
    'warning: snapshot may lack keys of 2 nodes that the lab sees only from outside\n'
  )
})

test('the warning about nodes that were down outlasts the events, and ends with one restart', async () => {
  await crash(await filledLab(join(folder, 'data')), ADJACENT)
  await closeAll()
  const lab = await servedLab(join(folder, 'data'))
  await ok(lab, 'lab.reopen', {})
  for (let i = 0; i < 6000; i++) lab.model.emit({ type: 'error', text: 'a later error', nodes: [] })
  expect((await exported()).err).toContain(`lacks ${KEYS - keysInFile()} keys that no running node holds`)
  await ok(lab, 'node.restart', { node: ADJACENT[0]! })
  await keysSettled(lab, KEYS)
  expect([(await exported()).err, keysInFile()]).toEqual(['', KEYS])
})

test.each([true, false])('lost keys are still counted after a lesson (data folder: %s)', async (hasFolder) => {
  const lab = await filledLab(hasFolder ? join(folder, 'data') : undefined)
  await crash(lab, ADJACENT)
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.reopen', {})
  const { err } = await exported()
  expect(err).toBe(
    `warning: snapshot lacks ${KEYS - keysInFile()} keys that no running node holds${hasFolder ? ADVICE : ''}\n`
  )
})

test('a Torus node causes a warning', async () => {
  const lab = await servedLab(undefined, 1)
  const { node } = await ok(lab, 'node.add', {})
  const peer = await TestPeer.start()
  closing.push(async () => peer.crash())
  await peer.join(node.address)
  await expect.poll(() => lab.model.health.strangers).toHaveLength(1)
  expect((await exported()).err).toBe(NOT_RUN)
})

test('a node that joined from a terminal causes a warning, until it leaves', async () => {
  const lab = await servedLab(undefined, 1)
  const { node } = await ok(lab, 'node.add', {})
  const running = ran('node', '--join', node.address)
  try {
    await expect.poll(() => printed(running)).toContain('has joined the ring')
    await expect.poll(() => lab.model.nodes.get(node.id)?.predecessor).not.toBe(node.id)
    expect((await exported()).err).toBe(NOT_RUN)
  } finally {
    process.emit('SIGTERM', 'SIGTERM')
    await running
  }
  await expect.poll(async () => (await exported()).err).toBe('')
})

test('a node that has crashed and is forgotten is not taken for one that the lab does not run', async () => {
  const lab = await filledLab(undefined)
  await ok(lab, 'clock.set', { paused: true })
  await crash(lab, ADJACENT.slice(0, 1))
  await ok(lab, 'node.forget', { node: ADJACENT[0]! })
  expect((await exported()).err).toBe('')
})

test('an attached node causes a warning once it has crashed, but not while the lab hangs it', async () => {
  const secret = 'a-secret-that-nobody-guesses'
  const ring = await cliRing(2, undefined, [Credentials.ofRing(secret), Credentials.ofRing(secret)])
  closing.push(() => ring.close())
  const lab = await servedLab(undefined)
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: mintToken(secret, 'admin') })
  await ok(lab, 'node.hang', { node: ring.ids[1]! })
  expect((await exported()).err).toBe('')
  await ok(lab, 'node.crash', { node: ring.ids[1]!, confirm: true })
  expect((await exported()).err).toBe('warning: snapshot may lack keys of 1 node that does not answer\n')
})
