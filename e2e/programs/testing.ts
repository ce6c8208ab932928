/** Runs students' programs in tests: through the built command line, and directly. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { afterAll } from 'vitest'
import type { LevelResult } from '../../src/shared/programs/level-result'
import { type Level, OPTIONAL_NAMES, playLevel, shippedLevels, withOptional } from '../../src/main/programs/levels'

export const ROOT = resolve(import.meta.dirname, '../..')
/** `npm run nightly` sets this variable. The tests then play every mistake, and this many seeds of every reference. */
const NIGHTLY_SEEDS = process.env['TORUS_LAB_PROGRAM_SEEDS']
export const IS_NIGHTLY = NIGHTLY_SEEDS !== undefined
export const SEEDS = Array.from({ length: Number(NIGHTLY_SEEDS ?? 1) }, (_, i) => i + 1)

/** A folder that is removed after the test file. */
export const scratch = mkdtempSync(join(tmpdir(), 'torus-programs-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** Whether to skip the tests that need a tool. In CI they fail instead. */
export const lacks = (tool: 'python3' | 'go' | 'make'): boolean =>
  process.platform === 'win32' || (!process.env['CI'] && spawnSync(tool, ['help']).error !== undefined)

/** Writes a file below `scratch`, and returns its folder. */
export function folderWith(name: string, file: string, text: string): string {
  const folder = join(scratch, name)
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, file), text, { mode: 0o755 })
  return folder
}

export const reference = (file: string): string => readFileSync(join(ROOT, 'e2e/programs/reference', file), 'utf8')

const bin = folderWith('bin', 'torus-lab', `#!/bin/sh\nexec "${process.execPath}" "${ROOT}/out/main/cli.cjs" "$@"\n`)
process.env['PATH'] = `${bin}${delimiter}${process.env['PATH']}`
// A level starts up to 16 processes. A version manager's shim, Python's site packages and the certificates that
// Node reads at every start would take most of its time.
delete process.env['NODE_EXTRA_CA_CERTS']
if (!lacks('python3')) {
  const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim()
  folderWith('bin', 'python3', `#!/bin/sh\nexec "${python}" -S "$@"\n`)
}

export interface Running {
  readonly child: ChildProcess
  /** Its stdout and stderr so far. */
  readonly output: () => string
  readonly ended: Promise<{ code: number | null; output: string }>
}

const children: ChildProcess[] = []
afterAll(() => children.forEach((child) => child.kill()))

/** Starts a shell command, in which `torus-lab` is the built one. */
export function shell(command: string, cwd = scratch): Running {
  const child = spawn('sh', ['-c', `exec ${command}`], { cwd, stdio: ['ignore', 'pipe', 'pipe'] })
  children.push(child)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (output += text))
  return {
    child,
    output: () => output,
    ended: new Promise((done) => child.on('close', (code) => done({ code, output })))
  }
}

interface Play {
  command?: string
  seed?: number
  /** The optional levels that it is combined with, besides the required ones. Default: all. */
  others?: string[]
  /** Default: no limits on real time, so that a busy machine changes nothing. */
  stepMs?: number | null
}

const LEVELS = withOptional(shippedLevels(), OPTIONAL_NAMES)
/** The levels that cost points, with the optional ones. */
export const SCORED = [1, 2, 3, 4, 5, 8, 9, 10]

/** Plays a built-in level on the program in a folder. */
export async function play(folder: string, level: number, options: Play = {}): Promise<LevelResult> {
  const { command = 'python3 node.py', seed, stepMs = null, others = OPTIONAL_NAMES } = options
  const how = { seed, others: withOptional(shippedLevels(), others) }
  return (await playLevel({ command, folder, stepMs }, LEVELS[level - 1] as Level, how)).result
}

/** Plays each of these levels once, up to the first that fails. */
export async function firstFailure(folder: string, levels: number[], options?: Play): Promise<LevelResult | undefined> {
  for (const level of new Set(levels)) {
    const result = await play(folder, level, options)
    if (result.failure !== null) return result
  }
  return undefined
}
