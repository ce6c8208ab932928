import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { FEATURE_IMPORTS, FOLDER_LAYERS, MODULES, WINDOW_LAYERS } from './lint/layers.mjs'

// Lints violating texts in a tree of their own with the project's rules: a rule that stops biting fails here.
const root = resolve(import.meta.dirname, '..')

interface Finding {
  code: string
  filename: string
  help?: string
  message: string
}

/** The messages of the linter for each file of a tree, in one run. */
function lint(files: Record<string, string>): Map<string, string> {
  const tree = mkdtempSync(join(tmpdir(), 'layers-'))
  try {
    const write = (path: string, text: string): void => {
      mkdirSync(dirname(join(tree, path)), { recursive: true })
      writeFileSync(join(tree, path), text)
    }
    for (const own of ['.oxlintrc.json', 'scripts/lint/layers.mjs', 'scripts/lint/names.mjs', 'scripts/lint/text.ts'])
      write(own, readFileSync(join(root, own), 'utf8'))
    for (const [path, text] of Object.entries(files)) write(path, text)
    const oxlint = join(root, 'node_modules/oxlint/bin/oxlint')
    const { stdout, stderr } = spawnSync(process.execPath, [oxlint, '--format=json'], { cwd: tree, encoding: 'utf8' })
    if (!stdout.startsWith('{')) throw new Error(`linter failed: ${stdout}${stderr}`)
    const found = new Map<string, string>()
    for (const { code, filename, message, help = '' } of (JSON.parse(stdout) as { diagnostics: Finding[] }).diagnostics)
      found.set(filename, `${found.get(filename) ?? ''}${code} ${message} ${help}\n`)
    return found
  } finally {
    rmSync(tree, { recursive: true, force: true })
  }
}

const violations: [path: string, text: string, message: string][] = [
  ...[
    "error.message.includes('port in use')",
    "node.reason?.startsWith('host ended')",
    "/lacks all/.test(warning ?? '')",
    "messageOf(cause).toLowerCase().endsWith('again')",
    "event.text.startsWith('drop')",
    "error.message === 'bad port'"
  ].map((match): [string, string, string] => [
    'src/main/lab/x.ts',
    `export const is = ${match}`,
    'Decide by a typed value'
  ]),
  ['src/main/chord/x.ts', "import '../rpc/link'", 'imports point down only'],
  ['src/main/chord/x.ts', "import '../../renderer/main'", 'imports point down only'],
  ['src/main/chord/x.ts', "import 'node:crypto'", 'takes a Transport, Clock, Random or Store'],
  ['src/main/chord/x.ts', "import 'crypto'", 'takes a Transport, Clock, Random or Store'],
  ['src/main/chord/x.ts', "import '@grpc/grpc-js'", 'takes a Transport, Clock, Random or Store'],
  ['src/main/chord/x.ts', "import 'electron'", 'takes a Transport, Clock, Random or Store'],
  ['src/main/chord/x.ts', 'setTimeout(() => {}, 1)', 'Use the Clock port'],
  ['src/main/chord/x.ts', 'setInterval(() => {}, 1)', 'Use the Clock port'],
  ['src/main/chord/x.ts', 'setImmediate(() => {})', 'Use the Clock port'],
  ['src/main/chord/x.ts', 'export const at = Date.now()', 'Use the Clock port'],
  ['src/main/chord/x.ts', 'export const at = performance.now()', 'Use the Clock port'],
  ['src/main/chord/x.ts', 'export const dice = Math.random()', 'Use the Random port'],
  ['src/main/host/x.ts', 'setTimeout(() => {}, 1)', 'also runs on virtual time'],
  ['src/main/lab/commands/x.ts', 'export const at = Date.now()', 'also runs on virtual time'],
  ['src/main/scenario/x.ts', 'export const dice = Math.random()', 'also runs from a seed'],
  ['src/main/store/x.ts', "import 'node:crypto'", 'also runs from a seed'],
  ['src/main/lab/x.ts', "import 'node:crypto'", 'also runs from a seed'],
  ['src/main/store/x-store.ts', 'export const id = crypto.randomUUID()', 'also runs from a seed'],
  ['src/main/sim/x.ts', 'export const dice = Math.random()', 'also runs from a seed'],
  ['src/main/verify/simulation/x.ts', 'export const at = Date.now()', 'also runs on virtual time'],
  ['src/main/faults/x.ts', "import '../rpc/link'", 'imports point down only'],
  ['src/main/faults/x.ts', "import 'node:crypto'", 'take a Transport, Clock, Random or Handler'],
  ['src/main/faults/x.ts', 'setTimeout(() => {}, 1)', 'Use the Clock port'],
  ['src/main/chord/x.ts', "import '../faults/table'", 'imports point down only'],
  ['src/main/rpc/x.ts', "import '../faults/table'", 'imports point down only'],
  ['src/main/scenario/x.ts', "import '../lab/lab'", 'imports point down only'],
  ['src/main/sim/x.ts', "import '../scenario/engine'", 'imports point down only'],
  ['src/main/host/x.ts', "import '../scenario/engine'", 'imports point down only'],
  ['src/main/rpc/x.ts', "import '../host/slot'", 'imports point down only'],
  ['src/main/rpc/x.ts', "import '../store/memory'", 'imports point down only'],
  ['src/main/rpc/x.ts', "import 'electron'", 'Electron belongs to src/main/desktop'],
  ['src/main/rpc/x.ts', "import '../interop/torus/facade'", 'imports point down only'],
  ['src/main/interop/x.ts', "import '../host/slot'", 'imports point down only'],
  ['src/main/sim/x.ts', "import '../interop/torus/facade'", 'imports point down only'],
  ['src/main/store/x.ts', "import '../rpc/link'", 'imports point down only'],
  ['src/main/chord/x.ts', "import '../util/json'", 'imports point down only'],
  ['src/main/util/x.ts', "import '../recorder/snapshot'", 'imports point down only'],
  ['src/main/util/x.ts', "import '../host/failure'", 'imports point down only'],
  ['src/main/host/x.ts', "import '../cluster/pool/host-pool'", 'imports point down only'],
  ['src/main/host/keys/x.ts', "import '../nodes/node-table'", 'keys may not import nodes'],
  ['src/main/host/nodes/x.ts', "import '../host'", 'nodes may not import host'],
  ['src/main/host/misc/x.ts', "import '../keys/write'", 'unknown layer of src/main/host: misc'],
  ['src/main/cluster/remote/x.ts', "import '../pool/totals'", 'remote may not import pool'],
  ['src/shared/formats/x.ts', "import '../api/contract'", 'formats may not import api'],
  ['src/shared/narration/x.ts', "import '../walkthrough/types'", 'narration may not import walkthrough'],
  ['src/shared/misc/x.ts', "import '../ring/ids'", 'unknown layer of src/shared: misc'],
  ['src/renderer/state/model/x.ts', "import '../window/lab'", 'model may not import window'],
  ['src/main/host/x.ts', "import '../lab/lab'", 'imports point down only'],
  ['src/main/sim/x.ts', "import '../host/slot'", 'imports point down only'],
  ['src/main/recorder/x.ts', "import '../lab/lab'", 'imports point down only'],
  ['src/main/lab/x.ts', "import '../gateway/server'", 'imports point down only'],
  ['src/main/lab/x.ts', "import 'electron'", 'Electron belongs to src/main/desktop'],
  ['src/main/api/x.ts', "import '../gateway/server'", 'imports point down only'],
  ['src/main/gateway/x.ts', "import '../lab/lab'", 'imports point down only'],
  ['src/main/gateway/x.ts', "await import('../desktop/window')", 'imports point down only'],
  ['src/main/gateway/x.ts', "import { app } from 'electron'\napp.quit()", 'Electron belongs to src/main/desktop'],
  ['src/main/desktop/x.ts', "import '../gateway/server'", 'imports point down only'],
  [
    'src/main/desktop/x.ts',
    "import { ipcMain } from 'electron'\nipcMain.on('x', () => {})",
    'Raw IPC stays in desktop/ipc.ts'
  ],
  ['src/main/cli/x.ts', "import '../desktop/desktop'", 'imports point down only'],
  ['src/main/host/x.ts', "import '../chord/test/memory-ring'", 'does not import test support'],
  ['src/main/scenario/x.ts', "import '../verify/simulation/world'", 'imports point down only'],
  ['src/main/programs/judge/x.ts', "import '../explain/keys'", 'a verdict does not depend on its wording'],
  ['src/main/misc/x.ts', "import '../lab/lab'", 'unknown module: misc'],
  ['src/shared/x.ts', "import '../main/chord/steps'", 'shared may import nothing else of ours'],
  ['src/shared/x.ts', "import 'node:fs'", 'runs anywhere'],
  ['src/preload/x.ts', "import '../main/desktop/ipc'", 'preload may import shared'],
  ['src/preload/x.ts', "import 'node:fs'", 'over IPC'],
  ['src/renderer/x.ts', "import '../main/chord/steps'", 'renderer may import shared'],
  ['src/renderer/features/ring/x.ts', "export * from '../../../main/chord/steps'", 'renderer may import shared'],
  ['src/renderer/ui/x.ts', "import '../state/lab'", 'ui may not import state'],
  ['src/renderer/actions/x.ts', "import '../features/ring/y.css'", 'actions may not import features'],
  ['src/renderer/features/ring/x.ts', "import '../../app/services'", 'features may not import app'],
  ['src/renderer/features/ring/x.ts', "import '../../main'", 'features may not import app'],
  ['src/renderer/features/raft/x.ts', "import '../load/y'", 'raft may not import load'],
  ['src/renderer/misc/x.ts', "import '../ui/store'", 'unknown layer of the window: misc'],
  ['src/renderer/x.ts', "import 'electron'", 'LabConnection'],
  ['src/renderer/x.ts', "import { z } from 'zod'\nz.string()", 'main validates'],
  ['src/renderer/x.ts', "import 'd3'", 'd3 submodule'],
  ['src/main/host/x.ts', 'export const strayCount = 1', 'use orphan'],
  ['src/main/host/x.ts', 'export const f = (theDoor: number) => theDoor', 'use API or connection'],
  ['src/main/host/x.ts', 'export class A { tellAll() {} }', 'use emit'],
  ['src/main/host/x.ts', 'export interface A { MAX_GIFTS: number }', 'use import or hand-off'],
  ['src/main/host/x.ts', 'export const flaws = []', 'use violation'],
  ['src/main/host/x.ts', 'export interface A { flaws: string[] }', 'use violation'],
  ['src/main/host/x.ts', 'export const f = (troubles: A) => troubles', 'use error'],
  ['src/main/host/x.ts', 'export const f = ({ strays }: A) => strays', 'use orphan'],
  ['src/main/host/x.ts', 'export const f = ({ places: count = 1 }: A) => count', 'keep its name'],
  ['src/shared/x.ts', 'export const a = z.object({ kept: count })', 'use saved'],
  ['src/shared/x.ts', 'export const shape = { aside: z.boolean().optional() }', 'use parked'],
  ['src/shared/api/settings.ts', 'export interface A { kept: 1; strangers: 1 }', 'use foreign node'],
  ['src/shared/api/contract.ts', 'export const f = (aside: A) => aside', 'use parked'],
  ['src/main/host/x.ts', 'export class A { incarnationId = 1 }', 'use life'],
  ['src/main/host/x.ts', 'export const vnodes = 1', 'use virtual nodes'],
  ['src/main/host/x.ts', 'export function setCopies() {}', 'use replicas'],
  ['src/main/host/x.ts', 'export const heir = 1', 'use new owner'],
  ['src/main/host/x.ts', 'export type Shelved = 1', 'use store'],
  ['src/main/host/x.ts', 'export const partedMs = 1', 'use forked'],
  ['src/main/host/x.ts', 'export const founders = []', 'use initial member'],
  ['src/main/host/wishes-x.ts', 'export const a = 1', 'use request'],
  ['src/main/host/x.test.ts', "import { vi } from 'vitest'\nvi.mock('./a')", 'x.isolated.test.ts']
]

/** Each in a file of its own, so that the linter starts once. */
const fileOf = (path: string, i: number): string => path.replace('/x.ts', `/x-${i}.ts`)

let found: Map<string, string>
beforeAll(() => {
  found = lint({
    ...Object.fromEntries(violations.map(([path, text], i) => [fileOf(path, i), `${text}\n`])),
    'src/main/host/a.ts': "import { b } from './b'\nexport const a = () => b\n",
    'src/main/host/c.ts': "import type { D } from './d'\nexport type C = D[]\n",
    'src/main/host/d.ts': "import type { C } from './c'\nexport type D = { c: C }\n",
    'src/main/host/b.ts': "import { a } from './a'\nexport const b = () => a\n"
  })
})

it.each(violations.map((one, i) => [...one, i] as const))('in %s, the linter rejects %s', (path, _, message, i) => {
  expect(found.get(fileOf(path, i))).toContain(message)
})

it('finds import cycles, also of types', () => {
  expect(found.get('src/main/host/c.ts')).toContain('no-cycle')
  expect(found.get('src/main/host/a.ts')).toContain('no-cycle')
})

it('the linter accepts the allowed imports', () => {
  const allowed = {
    'src/main/chord/x.ts': "import '../../shared/ids'\nimport './steps'\n",
    'src/main/rpc/x.ts': "import '../chord/ports'\nimport 'node:net'\nimport '@grpc/grpc-js'\n",
    'src/main/host/x.ts': "import '../rpc/link'\nimport '../store/memory'\nimport '../recorder/log'\n",
    'src/main/lab/x.ts': "import '../host/slot'\nimport '../util/json'\n",
    'src/main/util/x.ts': "import '../../shared/text'\nimport 'node:fs'\n",
    'src/main/gateway/x.ts': "import '../api/subscription'\nimport 'ws'\n",
    'src/main/desktop/ipc.ts': "import { ipcMain } from 'electron'\nipcMain.on('x', () => {})\n",
    'src/main/store/x.ts': 'export const lookUpOneWay = ({ flaws, places = 1 }: A) => ({ flaws, places })\n',
    'src/shared/api/settings.ts': 'export interface A { kept: 1 }\nexport const a = z.object({ kept: z.int() })\n',
    'src/main/index.ts': "import './desktop/desktop'\nimport './lab/lab'\n",
    'src/preload/x.ts': "import 'electron'\nimport '../shared/api/connection'\n",
    'src/renderer/features/ring/x.ts':
      "import './y'\nimport '../../state/lab'\nimport '../../../shared/model'\nimport 'd3-scale'\n",
    'src/renderer/features/load/x.ts': "import '../raft/y'\n",
    'src/renderer/main.tsx': "import './app/mount'\n"
  }
  expect(lint(allowed)).toEqual(new Map())
})

it('the import rules match the diagram in ARCHITECTURE.md', () => {
  const text = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8')
  const drawn = [...text.matchAll(/^([\w-]+) +─▶ ([\w, -]+)$/gm)].map(([, module, others]) => [
    module,
    `shared, ${others}`
  ])
  const more = Object.entries(MODULES).filter(([, { imports }]) => imports.length > 1)
  expect(drawn).toEqual(more.map(([module, { imports }]) => [module, imports.join(', ')]))
  for (const module of Object.keys(MODULES)) expect(text).toMatch(new RegExp(`^(  |src/)${module}/ +\\w`, 'm'))
})

/** The folders in the table of one section of ARCHITECTURE.md. */
function layersUnder(heading: string) {
  const sections = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8').split(/^## /m)
  const section = sections.find((one) => one.startsWith(heading)) ?? ''
  return [...section.matchAll(/^\| `(\w+)\/` \|/gm)].map(([, layer]) => layer)
}

it('the order of subfolders in the linter matches ARCHITECTURE.md', () => {
  const text = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8')
  const { 'src/shared': shared, ...others } = FOLDER_LAYERS
  for (const layers of Object.values(others)) expect(text).toContain(` ${layers.join(' ')}\n`)
  expect(layersUnder('Shared code')).toEqual(shared)
})

it('src/shared has no file outside its layers', () => {
  expect(readdirSync(join(root, 'src/shared')).filter((name) => /\.tsx?$/.test(name))).toEqual([])
})

it('the renderer’s layers in the linter match ARCHITECTURE.md', () => {
  const text = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8')
  expect(layersUnder('The window')).toEqual(WINDOW_LAYERS)
  for (const [feature, others] of Object.entries(FEATURE_IMPORTS))
    for (const other of others) expect(text).toContain(`\`${feature}\` → \`${other}\``)
})
