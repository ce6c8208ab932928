/** The current build opens the files that releases stored, and grades the last release's class to the same result. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { inlineLab, ok } from '../../src/main/lab/test/testing'
import { RingClient } from '../../src/main/rpc/client/client'
import { ringIdAt } from '../../src/main/rpc/test/test-nodes'
import { readScenario } from '../../src/main/scenario/read'
import { releasedPath, releasesWith } from '../../src/main/util/test/released'
import type { Responses } from '../../src/shared/api/contract'
import type { NodeRef } from '../../src/shared/model/types'
import { CLI, runCli, withLab, withNode } from '../harness/built-program'
import { type Running, startProgram, stopProgram } from '../harness/process'
import { grade, gradeFacts } from './grades'

const pathsIn = (folder: string, ending: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(ending))
    .map((path) => join(folder, path))

/** These folders have all that `npm run pin` writes. src/main/lab/test/released.test.ts opens the other files. */
const WHOLE = releasesWith('config')

describe.each(WHOLE)('%s', (version) => {
  const released = releasedPath(version)
  const files = mkdtempSync(join(tmpdir(), 'torus-lab-released-'))
  beforeAll(() => cpSync(released, files, { recursive: true }))
  afterAll(() => rmSync(files, { recursive: true, force: true }))

  /** Ring identities and sharing came with 0.4.0. */
  const isFirstPinned = version === '0.3.0'

  async function expectSavedIdentity(node: NodeRef, folder: string): Promise<void> {
    const identity = await ringIdAt(node)
    expect(identity).not.toBe('')
    expect(pathsIn(join(released, folder), '.log').some((path) => readFileSync(path).includes(identity))).toBe(true)
  }

  test('a lab opens the data folder, the settings, the recording and the share secret', async () => {
    await withLab(['--data', join(files, 'data')], { XDG_CONFIG_HOME: join(files, 'config') }, async (lab) => {
      const call = <Name extends keyof Responses>(name: Name, request?: object) =>
        lab.call<Responses[Name]>(name, request)
      await expect.poll(async () => (await call('key.get', { key: 'colour' })).value?.data).toBe('blue')
      const { nodes } = await call('lab.state')
      expect(nodes.map(({ id }) => id).sort()).toEqual(readdirSync(join(released, 'data/nodes')).sort())
      expect(await call('settings.get')).toMatchObject({ problem: null, kept: { nodes: 3, keepRecord: true } })

      const run = readdirSync(join(released, 'config/torus-lab/record')).sort().at(-1)
      const { record } = await call('record.open', { run })
      expect(record.flaws).toEqual([])
      expect((await call('key.history', { key: 'colour', atMs: record.toMs, of: record.of })).value?.data).toBe('blue')

      if (isFirstPinned) return
      for (const node of nodes) await expectSavedIdentity(node, 'data')
      const secret = readFileSync(join(released, 'config/torus-lab/share-secret'), 'utf8').trim()
      const { sharing } = await call('share.start', { host: '127.0.0.1', port: 0, saveLink: true })
      expect(sharing?.links[0]).toContain(`/${secret}/`)
    })
  })

  test('a node opens its folder', async () => {
    await withNode(join(files, 'node'), async (node) => {
      expect((await runCli(['get', 'colour', '--at', node.address])).trim()).toBe('blue')
      if (!isFirstPinned) await expectSavedIdentity(node, 'node')
    })
  })

  if (version !== WHOLE.at(-1)) return
  test('`grade` writes the same files, columns and scores', async () => {
    const out = join(files, 'regraded')
    await grade(files, out)
    const facts = new Set(gradeFacts(out))
    expect(gradeFacts(join(released, 'grades')).filter((fact) => !facts.has(fact))).toEqual([])
  })
})

test.each(releasesWith('killed-ring'))('the folders of a ring of %s wait for each other', async (version) => {
  const files = mkdtempSync(join(tmpdir(), 'torus-lab-released-'))
  cpSync(releasedPath(version, 'killed-ring'), files, { recursive: true })
  const nodes: Running[] = []
  onTestFinished(async () => {
    for (const node of nodes) await stopProgram(node)
    rmSync(files, { recursive: true, force: true })
  })
  const start = (name: string, ...args: string[]): Running => {
    nodes.push(startProgram(process.execPath, [CLI, 'node', '--json', '--data', join(files, name), ...args]))
    return nodes.at(-1)!
  }
  const first = start('a', '--replicas', '1')
  const { address, missing } = JSON.parse((await first.prints(/^.*"waiting".*\}$/m))[0])
  expect(missing).toEqual(['127.0.0.1:2', '127.0.0.1:3'])
  for (const name of ['b', 'c']) start(name, '--join', address)
  const client = new RingClient(address)
  onTestFinished(() => client.close())
  for (let i = 0; i < 20; i++) expect((await vi.waitFor(() => client.get(`key-${i}`))).found).toBe(true)
})

test('every snapshot opens, with its recording', async () => {
  const lab = inlineLab()
  onTestFinished(() => lab.close())
  for (const path of pathsIn(releasedPath(), '.torus.json')) {
    const text = readFileSync(path, 'utf8')
    const { warning, flaws, record } = await ok(lab, 'snapshot.read', { text })
    const hasRecording = text.includes('\n{"block"')
    expect([warning, flaws, record?.flaws], path).toEqual([undefined, undefined, hasRecording ? [] : undefined])
  }
})

test.each(releasesWith('levels'))('the level files of %s open', (version) => {
  for (const path of pathsIn(releasedPath(version, 'levels'), '.jsonc'))
    expect(readScenario(readFileSync(path, 'utf8')).steps).not.toEqual([])
})
