/** Writes the folder of a release from its built checkout, for `npm run pin`. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { runnerImport } from 'vite'
import type { z } from 'zod'
import { grade, SUBMISSIONS } from './grades'
import { type Listing, readAdditions, writeAdditions } from './listings'
import { runCli, withLab, withNode } from './programs'
import releases from './releases.json'
import { SURFACES, surfacesOf } from './surface'

const folderOf = (commit: string): string => join(import.meta.dirname, commit)

/** Returns how many facts the release added to each listing. */
export async function pin(version: string, checkout: string, folder: string): Promise<[Listing, number][]> {
  mkdirSync(join(folder, 'files'), { recursive: true })
  const schemaOf = async (format: string): Promise<z.ZodType> => {
    const file = join(checkout, `src/shared/formats/${format}.ts`)
    const { module } = await runnerImport<Record<string, z.ZodType>>(file, { root: checkout })
    return module[`${format}Schema`] as z.ZodType
  }
  const schemas = { scenarioSchema: await schemaOf('scenario'), lessonSchema: await schemaOf('lesson') }
  const surfaces = await surfacesOf(checkout, schemas)
  const earlier = foldersBefore(version)
  const counts = [...SURFACES, 'json-fields' as const].map((listing): [Listing, number] => {
    const facts = listing === 'json-fields' ? jsonFields(checkout) : surfaces[listing](null)
    return [listing, writeAdditions(folder, listing, facts, earlier)]
  })
  const flags = surfaces.flags(null)
  await storeRing(checkout, join(folder, 'files'), flags.includes('torus-lab serve --share'))
  await storeClass(checkout, join(folder, 'files'), flags.includes('torus-lab grade --gradebook'))
  return counts
}

/** A version is already listed if its folder was deleted in order to pin it again. */
function foldersBefore(version: string): string[] {
  const at = Object.keys(releases).indexOf(version)
  return Object.values(releases)
    .slice(0, at === -1 ? undefined : at)
    .map(folderOf)
}

/** TypeScript has no API that lists the members of a union, but it prints them in an error. */
function jsonFields(checkout: string): string[] {
  const folder = join(checkout, 'e2e/released')
  cpSync(join(import.meta.dirname, 'json-fields.ts'), join(folder, 'json-fields.ts'))
  const probe = "import type { JsonField } from './json-fields'\nexport const probe: { of: JsonField & string } = 0"
  writeFileSync(join(folder, 'probe.ts'), probe)
  const config = { extends: '../../tsconfig.json', compilerOptions: { noErrorTruncation: true }, include: ['probe.ts'] }
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config))
  const tsc = [join(checkout, 'node_modules/typescript/bin/tsc'), '-p', folder, '--pretty', 'false']
  const { stdout } = spawnSync(process.execPath, tsc, { encoding: 'utf8' })
  const error = stdout.split('\n').find((line) => line.includes('probe.ts(')) ?? ''
  const fields = [...error.matchAll(/"([^"]+)"/g)].map(([, field = '']) => field)
  if (!fields.includes('batch')) throw new Error(`the type checker did not list the JSON fields:\n${stdout}`)
  return fields
}

/** Leaves a lab's data folder, settings, recording, share secret and snapshot, and the folder of a node in a process. */
async function storeRing(checkout: string, files: string, canShare: boolean): Promise<void> {
  const env = { XDG_CONFIG_HOME: join(files, 'config') }
  await withLab(checkout, ['--nodes', '1', '--sample-keys', '0'], env, async ({ call }) => {
    await call('settings.set', { nodes: 3, sampleKeys: 0, keepRecord: true })
    if (canShare) await call('share.start', { host: '127.0.0.1', port: 0, saveLink: true })
  })
  await withLab(checkout, ['--data', join(files, 'data')], env, async ({ call }) => {
    await call('key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
    writeFileSync(join(files, 'snapshot.torus.json'), JSON.stringify(await call('snapshot.export')))
  })
  await withNode(checkout, join(files, 'node'), ({ address }) =>
    runCli(checkout, ['put', 'colour', 'blue', '--at', address])
  )
  // LevelDB's diagnostics and locks hold no data.
  for (const path of readdirSync(files, { recursive: true, encoding: 'utf8' }))
    if (/^(LOG|LOG\.old|LOCK)$/.test(basename(path))) rmSync(join(files, path))
}

/** Leaves the release's levels, two students' programs, and their grades. */
async function storeClass(checkout: string, files: string, withGradebooks: boolean): Promise<void> {
  cpSync(join(checkout, 'resources/levels'), join(files, 'levels'), { recursive: true })
  cpSync(join(checkout, 'e2e/programs/reference/recursive.mjs'), join(files, 'class', SUBMISSIONS.solved, 'node.mjs'))
  cpSync(join(checkout, 'resources/starters/node.mjs'), join(files, 'class', SUBMISSIONS.starter, 'node.mjs'))
  await grade(checkout, files, join(files, 'grades'), withGradebooks)
}

/** Lists a pinned release in the two files that the tests read. */
export function register(version: string, commit: string): void {
  const pinned: Record<string, string> = { ...releases, [version]: commit }
  writeFileSync(join(import.meta.dirname, 'releases.json'), `${JSON.stringify(pinned, null, 2)}\n`)
  const withFields = Object.entries(pinned).filter(([, one]) => readAdditions(folderOf(one), 'json-fields').length > 0)
  const lines = [
    '/** The JSON fields that each release added. `npm run pin` writes this file. */',
    ...withFields.map(([, one]) => `import type * as Of${one} from './${one}/json-fields'`),
    '',
    'export interface AddedIn {',
    ...withFields.map(([name, one]) => `  '${name}': Of${one}.Added`),
    '}'
  ]
  writeFileSync(join(import.meta.dirname, 'released-json-fields.ts'), `${lines.join('\n')}\n`)
}
