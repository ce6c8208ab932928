import { mkdtempSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { electronPath, expect, test } from '../harness/electron'
import { ROOT_FLAGS } from '../harness/packaged'
import { ROOT, processesMentioning, startProgram } from '../harness/process'

for (const signal of ['SIGTERM', 'SIGINT'] as const)
  test(`npm start opens the window, and ${signal} ends all of it with exit code 0`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
    const program = startProgram('npm', ['start', '--', '--nodes=2', '--sample-keys=7', `--user-data-dir=${folder}`])
    await program.prints(/Opening the window/)
    await program.prints(/2 nodes are running with 7 sample keys\./)
    await program.prints(/The window is open\./)
    program.child.kill(signal)
    expect(await program.ended, program.output()).toBe(0)
    await expect.poll(() => processesMentioning(folder)).toEqual([])
  })

test('a second start brings the first window to the front', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
  const args = ['start', '--', '--nodes=0', `--user-data-dir=${folder}`]
  const first = startProgram('npm', args)
  await first.prints(/The window is open\./)
  const second = startProgram('npm', args)
  expect(await second.ended, second.output()).toBe(0)
  expect(second.output()).toContain('Torus Lab is already running')
  first.child.kill('SIGTERM')
  expect(await first.ended).toBe(0)
})

test('npm start opens the window when an editor has set ELECTRON_RUN_AS_NODE', { tag: '@ci' }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
  const args = ['start', '--', '--nodes=0', `--user-data-dir=${folder}`]
  const program = startProgram('npm', args, { ELECTRON_RUN_AS_NODE: '1' })
  const [outcome] = await program.prints(/The window is open\.|No window: .*/)
  program.child.kill('SIGTERM')
  await program.ended
  expect(outcome).toBe('The window is open.')
})

// Whether Node 24.14 crashes on a file that starts with `require(` depends on the memory before it.
test('every bundle of the main process starts in strict mode', { tag: '@ci' }, () => {
  const folder = join(ROOT, 'out/main')
  const bundles = readdirSync(folder).filter((name) => name.endsWith('.cjs'))
  expect(bundles).toContain('index.cjs')
  expect(bundles.filter((name) => !readFileSync(join(folder, name), 'utf8').startsWith('"use strict"'))).toEqual([])
})

/** Electron emits no `exit` event before it is ready. */
const LIST_MODULES_AT_EXIT = `const { exit } = process
process.exit = (code) => {
  require('fs').writeFileSync(__filename + '.txt', process.moduleLoadList.join('\\n'))
  exit(code)
}`

// Loading `tls` starts a thread, and an exit before it has finished sometimes aborts. The test checks for that cause.
for (const [option, code] of [
  ['--version', 0],
  ['--help', 0],
  ['--nodez=3', 2]
] as const)
  test(`${option} exits with code ${code} without loading TLS`, { tag: '@ci' }, async () => {
    const probe = join(mkdtempSync(join(tmpdir(), 'torus-lab-start-')), 'probe.cjs')
    writeFileSync(probe, LIST_MODULES_AT_EXIT)
    const program = startProgram(electronPath(), ['-r', probe, '.', ...ROOT_FLAGS, option])
    const ended = await program.ended
    const loaded = readFileSync(`${probe}.txt`, 'utf8').split('\n')
    expect(loaded).toContain('NativeModule fs')
    expect(loaded).not.toContain('NativeModule tls')
    expect(ended, program.output()).toBe(code)
  })
