/** Writes the folder of a release, for `npm run pin`. */
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { runCli, withLab, withNode } from '../harness/built-program'
import { ROOT } from '../harness/process'
import { grade, SUBMISSIONS } from './grades'

export async function pin(folder: string): Promise<void> {
  mkdirSync(folder)
  for (const kind of ['lessons', 'levels', 'scenarios'])
    cpSync(join(ROOT, 'resources', kind), join(folder, kind), { recursive: true })
  await storeRing(folder)
  await storeClass(folder)
}

/** Leaves a lab's data folder, settings, recording, share secret and snapshot, and the folder of a node in a process. */
async function storeRing(files: string): Promise<void> {
  const env = { XDG_CONFIG_HOME: join(files, 'config') }
  await withLab(['--nodes', '1', '--sample-keys', '0'], env, async ({ call }) => {
    await call('settings.set', { nodes: 3, sampleKeys: 0, keepRecord: true })
    await call('share.start', { host: '127.0.0.1', port: 0, saveLink: true })
  })
  await withLab(['--data', join(files, 'data')], env, async ({ call }) => {
    await call('key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
    writeFileSync(join(files, 'snapshot.torus.json'), JSON.stringify(await call('snapshot.export')))
  })
  await withNode(join(files, 'node'), ({ address }) => runCli(['put', 'colour', 'blue', '--at', address]))
  // LevelDB's diagnostics and locks hold no data.
  for (const path of readdirSync(files, { recursive: true, encoding: 'utf8' }))
    if (/^(LOG|LOG\.old|LOCK)$/.test(basename(path))) rmSync(join(files, path))
}

/** Leaves two students' programs and their grades. */
async function storeClass(files: string): Promise<void> {
  cpSync(join(ROOT, 'e2e/programs/reference/recursive.mjs'), join(files, 'class', SUBMISSIONS.solved, 'node.mjs'))
  cpSync(join(ROOT, 'resources/starters/node.mjs'), join(files, 'class', SUBMISSIONS.starter, 'node.mjs'))
  await grade(files, join(files, 'grades'))
}
