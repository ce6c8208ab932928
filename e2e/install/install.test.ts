/** Installs with npm, from a tarball and from git, and runs the installed commands from another folder. */
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { version } from '../../package.json'
import { npmCommand } from '../../scripts/lib/project.mjs'

const ROOT = resolve(import.meta.dirname, '..', '..')
/** A git install fetches all build dependencies and builds, which takes minutes on a busy machine. */
const MOST_MS = 600_000
/** A user's environment, without the variables of the npm that runs the tests. */
const ENV = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_|^INIT_CWD$/i.test(name)))

let folder = ''
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-install-'))))
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))

function npm(...args: string[]): string {
  const [command = 'npm', ...first] = npmCommand()
  return execFileSync(command, [...first, ...args], {
    cwd: ROOT,
    env: ENV,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe']
  })
}

interface Packed {
  filename: string
  files: { path: string }[]
}

/** Runs a ring from start to finish using only the installed `program`. */
async function expectToRun(program: string): Promise<void> {
  const cwd = join(folder, 'elsewhere')
  mkdirSync(cwd, { recursive: true })
  const run = (...args: string[]) =>
    execFileSync(process.execPath, [program, ...args], { cwd, env: { ...ENV, XDG_CONFIG_HOME: cwd }, encoding: 'utf8' })
  /** Starts a long-running command, passes the first match in its output to `then`, and stops it. */
  const during = async (args: string[], pattern: RegExp, then: (found: string) => unknown) => {
    const child = spawn(process.execPath, [program, ...args], { cwd, env: { ...ENV, XDG_CONFIG_HOME: cwd } })
    const ended = new Promise((done) => child.on('close', done))
    let output = ''
    child.stderr.on('data', (chunk) => (output += String(chunk)))
    const found = new Promise<string>((answer, fail) => {
      child.stdout.on('data', (chunk) => {
        output += String(chunk)
        const match = pattern.exec(output)
        if (match?.[1] !== undefined) answer(match[1])
      })
      void ended.then(() => fail(new Error(`ended without printing ${pattern}: ${output}`)))
    })
    try {
      await then(await found)
    } finally {
      child.kill('SIGTERM')
    }
    expect(await ended, output).toBe(0)
  }

  expect(run('--version')).toBe(`torus-lab ${version}\n`)
  expect(run('scenario', '--sim', join(ROOT, 'resources/scenarios/hung-owner.jsonc'))).toContain('1 passed, 0 failed')
  await during(['node', '--listen', '0'], /begins a ring: (\S+)/, (at) => {
    run('put', 'user:1', 'Ada', '--at', at)
    expect(run('get', 'user:1', '--at', at)).toBe('Ada')
    // Delete the key, or the last node would report it as lost when it leaves.
    run('delete', 'user:1', '--at', at)
  })
  await during(['serve', '--no-open', '--nodes=1'], /Torus Lab is at (\S+)/, async (link) => {
    expect((await fetch(link, { redirect: 'manual' })).status).toBe(303)
  })
}

test('a package holds what runs, and nothing else of the folder', async () => {
  const [packed] = JSON.parse(npm('pack', '--json', '--pack-destination', folder)) as Packed[]
  const paths = packed?.files.map(({ path }) => path) ?? []
  const parts =
    /^(out\/(main|preload|renderer)|proto|resources(\/scenarios)?|scripts|scripts\/lib)\/[^/]+$|^[^/]+$|^out\/renderer\/assets\//
  expect(paths.filter((path) => !parts.test(path) || /\.(test|map|d)\b/.test(path))).toEqual([])
  npm(
    'install',
    '--global',
    '--prefix',
    join(folder, 'global'),
    '--prefer-offline',
    join(folder, packed?.filename ?? '')
  )
  await expectToRun(
    join(folder, 'global', process.platform === 'win32' ? '' : 'lib', 'node_modules/torus-lab/scripts/torus-lab.mjs')
  )
})

// Tests the last commit, because git cannot install uncommitted changes.
test(
  'git gives the same program',
  async () => {
    const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).trim()
    const project = join(folder, 'project')
    mkdirSync(project)
    npm('install', '--prefix', project, '--prefer-offline', `git+file://${ROOT}#${commit}`)
    await expectToRun(join(project, 'node_modules/torus-lab/scripts/torus-lab.mjs'))
  },
  MOST_MS
)
