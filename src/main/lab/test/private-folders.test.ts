/** Other accounts cannot enter the folders that a lab creates for keys and recordings. */
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { InlineHost } from '../../host/inline-host'
import { createLab, type CreateLabOptions } from '../create-lab'
import { ok, PROTO_DIR } from './testing'

const parent = mkdtempSync(join(tmpdir(), 'torus-lab-private-'))
afterAll(() => rmSync(parent, { recursive: true }))

const labWith = (options: Partial<CreateLabOptions>) =>
  createLab({ connect: (host) => new InlineHost(host), protoDir: PROTO_DIR, ...options })

const modeOf = (path: string) => statSync(path).mode & 0o777

/** The modes of the folders below `root`, by their relative paths. */
function modesBelow(root: string): Record<string, number> {
  const paths = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  return Object.fromEntries(
    paths.flatMap(({ name }) => [
      [name, modeOf(join(root, name))],
      ...Object.entries(modesBelow(join(root, name))).map(([path, mode]) => [`${name}/${path}`, mode])
    ])
  )
}

describe.skipIf(process.platform === 'win32')('folder modes', () => {
  test('the folders of the settings, the keys and the recordings are private, also after a restore', async () => {
    const root = mkdtempSync(join(parent, 'new-'))
    const first = labWith({ settingsFolder: join(root, 'settings') })
    await ok(first, 'settings.set', { keepData: true, keepRecord: true }).finally(() => first.close())
    const lab = labWith({ settingsFolder: join(root, 'settings') })
    try {
      await ok(lab, 'lab.start', { count: 2, sampleKeys: 5 })
      await ok(lab, 'snapshot.restore', { text: JSON.stringify(await ok(lab, 'snapshot.export', {})), confirm: true })
    } finally {
      await lab.close()
    }
    const modes = modesBelow(root)
    expect(Object.keys(modes)).toEqual(expect.arrayContaining(['settings/record', 'settings/data/nodes']))
    expect(Object.entries(modes).filter(([, mode]) => mode !== 0o700)).toEqual([])
  })

  test('an empty folder becomes private. Later it keeps its mode, with a warning if that exposes the records', async () => {
    const dataDir = join(parent, 'made-by-hand')
    const warnings: string[] = []
    const open = () => labWith({ dataDir, onWarning: (text) => warnings.push(text) })
    mkdirSync(dataDir)
    chmodSync(dataDir, 0o775)
    const lab = open()
    await ok(lab, 'lab.start', { count: 2, sampleKeys: 5 }).finally(() => lab.close())
    expect(modeOf(dataDir)).toBe(0o700)
    expect(modesBelow(dataDir)).toMatchObject({ lab: 0o700, nodes: 0o700 })

    chmodSync(dataDir, 0o775)
    await open().close()
    expect(warnings).toEqual([])
    chmodSync(join(dataDir, 'nodes'), 0o755)
    await open().close()
    expect([modeOf(dataDir), warnings]).toEqual([
      0o775,
      [expect.stringContaining(`lets other accounts read it: ${dataDir}`)]
    ])
  })
})
