/** The command line in imitations of other environments: Electron on Windows, and a container without a home folder. */
import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, copyFileSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { buildCli } from './built-cli'
import { ELECTRON_ON_WINDOWS } from './imitations'

const NO_HOME = `
delete process.env.HOME
delete process.env.XDG_CONFIG_HOME
require('node:os').homedir = () => { throw new Error('uv_os_homedir returned ENOENT') }`

let folder: string
beforeAll(async () => void (folder = await buildCli()))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

let preloads = 0

/** Starts the command line after running `preload` in its process. */
function start(preload: string, args: string[], stdio: StdioOptions = 'pipe') {
  const file = join(folder, `preload-${preloads++}.cjs`)
  writeFileSync(file, preload)
  const child: ChildProcess = spawn(process.execPath, ['-r', file, 'cli.cjs', ...args], { cwd: folder, stdio })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => (output += String(chunk)))
  const ended = once(child, 'close').then(([code]) => ({ code: code as number, output }))
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
  const prints = async (pattern: RegExp): Promise<string> => {
    await expect.poll(() => output).toMatch(pattern)
    return pattern.exec(output)?.[1] ?? ''
  }
  return { child, ended, prints }
}

test('in Electron on Windows, put reads a pipe or a file, and a node reads its secret', async () => {
  const node = start(ELECTRON_ON_WINDOWS, ['--', 'node', '--listen', '0', '--observers', '-'])
  node.child.stdin?.write(`${'s'.repeat(43)}\n`)
  const at = ['--at', await node.prints(/begins a ring: (\S+)\s/)]
  const put = (stdin: 'pipe' | 'ignore' | number) =>
    start(ELECTRON_ON_WINDOWS, ['--', 'put', 'user:1', ...at], [stdin, 'pipe', 'pipe'])
  const stored = async () => (await start('', ['get', 'user:1', ...at]).ended).output

  const piped = put('pipe')
  piped.child.stdin?.end('hello')
  expect(await piped.ended).toMatchObject({ code: 0 })
  expect(await put('ignore').ended).toMatchObject({ code: 2, output: expect.stringContaining('no value') })
  expect(await stored()).toBe('hello')

  writeFileSync(join(folder, 'value'), 'from a file')
  const file = openSync(join(folder, 'value'), 'r')
  expect(await put(file).ended).toMatchObject({ code: 0 })
  closeSync(file)
  expect(await stored()).toBe('from a file')

  node.child.stdin?.end()
  expect(await node.ended, 'the node ends with its parent').toMatchObject({ code: 0 })
})

test('serve runs without a home folder', async () => {
  const lab = start(NO_HOME, ['serve', '--no-open', '--nodes=1', '--sample-keys=0'])
  await lab.prints(/1 node is running/)
  lab.child.kill('SIGTERM')
  const output = expect.stringContaining('Settings are not saved: there is no home folder')
  expect(await lab.ended).toEqual({ code: 0, output })
})

test('scenario takes a file that starts with a dash after --', async () => {
  const missing = await start('', ['scenario', '--', '-missing']).ended
  expect(missing).toEqual({ code: 2, output: 'no such file: -missing\n' })
  copyFileSync(join(import.meta.dirname, '../../../../resources/scenarios/hung-owner.jsonc'), join(folder, '-file'))
  const played = await start('', ['scenario', '--sim', '--', '-file']).ended
  expect(played).toMatchObject({ code: 0, output: expect.stringContaining('1 passed') })
})
