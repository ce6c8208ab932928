/** The current build opens the files that each release stored, and grades that release's class to the same result. */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inlineLab, ok } from '../../src/main/lab/test/testing'
import { ringIdAt } from '../../src/main/rpc/test/test-nodes'
import { readScenario } from '../../src/main/scenario/read'
import type { Responses } from '../../src/shared/api/contract'
import type { NodeRef } from '../../src/shared/model/types'
import { ROOT } from '../harness/process'
import { grade, gradeFacts } from './grades'
import { runCli, withLab, withNode } from './programs'
import releases from './releases.json'

/** The files of 0.2.0 and earlier are in src/main/lab/test/released. */
describe.each(Object.entries(releases).filter(([version]) => version !== '0.2.0'))('%s', (version, commit) => {
  const released = join(import.meta.dirname, commit, 'files')
  const files = mkdtempSync(join(tmpdir(), 'torus-lab-released-'))
  beforeAll(() => cpSync(released, files, { recursive: true }))
  afterAll(() => rmSync(files, { recursive: true, force: true }))

  const pathsIn = (folder: string, ending: string): string[] =>
    readdirSync(join(released, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith(ending))
      .map((path) => join(released, folder, path))

  /** Ring identities and sharing came with 0.4.0. */
  const isFirstPinned = version === '0.3.0'

  async function expectSavedIdentity(node: NodeRef, folder: string): Promise<void> {
    const identity = await ringIdAt(node)
    expect(identity).not.toBe('')
    expect(pathsIn(folder, '.log').some((path) => readFileSync(path).includes(identity))).toBe(true)
  }

  test('a lab opens the data folder, the settings, the recording and the share secret', async () => {
    await withLab(ROOT, ['--data', join(files, 'data')], { XDG_CONFIG_HOME: join(files, 'config') }, async (lab) => {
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
    await withNode(ROOT, join(files, 'node'), async (node) => {
      expect((await runCli(ROOT, ['get', 'colour', '--at', node.address])).trim()).toBe('blue')
      if (!isFirstPinned) await expectSavedIdentity(node, 'node')
    })
  })

  test('the snapshot, the recordings of failed levels and the level files open', async ({ onTestFinished }) => {
    const lab = inlineLab()
    onTestFinished(() => lab.close())
    for (const path of pathsIn('.', '.torus.json')) {
      const { warning, flaws, record } = await ok(lab, 'snapshot.read', { text: readFileSync(path, 'utf8') })
      expect([warning, flaws, record?.flaws], path).toEqual([
        undefined,
        undefined,
        path.includes('level-') ? [] : undefined
      ])
    }
    for (const path of pathsIn('levels', '.jsonc'))
      expect(readScenario(readFileSync(path, 'utf8')).steps).not.toEqual([])
  })

  test('`grade` writes the same files, columns and scores', async () => {
    const out = join(files, 'regraded')
    await grade(ROOT, files, out, existsSync(join(released, 'grades/canvas')))
    const facts = new Set(gradeFacts(out))
    expect(gradeFacts(join(released, 'grades')).filter((fact) => !facts.has(fact))).toEqual([])
  })
})
