/** The Electron fuses of the binary: read back, and each one exercised. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FuseV1Options, getCurrentFuseWire } from '@electron/fuses'
import { EDITOR_OUTPUT } from '../../scripts/lib/build.mjs'
import { asarFile } from '../../scripts/lib/package.mjs'
import { expect, runningNodes, test } from '../harness/electron'
import { PACKAGED, ROOT_FLAGS, closePackaged, copyPackaged, debuggableCopy } from '../harness/packaged'
import { evaluateInMain, launchPackaged, removeCopy } from '../harness/packaged'
import { expectPolicyHolds } from '../harness/policy'
import { ROOT, startProgram, stopProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'

const MAX_ASAR_BYTES = 15 * 1024 * 1024
const ON = '1'.charCodeAt(0)
const OFF = '0'.charCodeAt(0)

let folder = ''
test.beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-hard-'))))
test.afterEach(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))

test('the fuses are set', { tag: '@ci' }, async () => {
  expect(await getCurrentFuseWire(PACKAGED.program)).toMatchObject({
    [FuseV1Options.RunAsNode]: OFF,
    [FuseV1Options.EnableCookieEncryption]: OFF,
    [FuseV1Options.EnableNodeOptionsEnvironmentVariable]: OFF,
    [FuseV1Options.EnableNodeCliInspectArguments]: OFF,
    [FuseV1Options.EnableEmbeddedAsarIntegrityValidation]: ON,
    [FuseV1Options.OnlyLoadAppFromAsar]: ON,
    [FuseV1Options.LoadBrowserProcessSpecificV8Snapshot]: OFF
  })
})

test('app.asar is small', () => {
  const { size } = statSync(asarFile())
  console.log(`app.asar: ${(size / 1e6).toFixed(1)} MB`)
  // The editor's page has its own limit, which the web build checks.
  expect(size - statSync(join(ROOT, EDITOR_OUTPUT)).size).toBeLessThanOrEqual(MAX_ASAR_BYTES)
})

test('the package includes the licence texts of its dependencies', async () => {
  const text = await readFile(join(PACKAGED.folder, 'LICENSES.dependencies.txt'), 'utf8')
  for (const name of ['@grpc/grpc-js', 'react', 'd3-scale', 'zod', '@fontsource-variable/inter', 'electron-log'])
    expect(text).toMatch(new RegExp(`^${name} \\d+\\.\\d+\\.\\d+ \\(`, 'm'))
  expect(text).toContain('Apache License')
  expect(text).toContain('SIL OPEN FONT LICENSE')
  for (const name of ['LICENSE.txt', 'LICENSE.electron.txt', 'LICENSES.chromium.html'])
    expect(existsSync(join(PACKAGED.folder, name)), name).toBe(true)
})

test('the packaged app ignores ELECTRON_RUN_AS_NODE', async () => {
  const marker = join(folder, 'ran')
  const script = `require('fs').writeFileSync(${JSON.stringify(marker)}, '')`
  const program = startProgram(PACKAGED.program, [...ROOT_FLAGS, '-e', script], { ELECTRON_RUN_AS_NODE: '1' })
  expect(await program.ended).toBe(2)
  expect(program.output()).toContain('unknown option: -e')
  expect(existsSync(marker)).toBe(false)
})

test('the packaged app ignores NODE_OPTIONS and --inspect', async () => {
  const marker = join(folder, 'ran')
  const script = join(folder, 'script.cjs')
  writeFileSync(script, `require('fs').writeFileSync(${JSON.stringify(marker)}, '')`)
  const args = [...ROOT_FLAGS, `--user-data-dir=${folder}`, '--nodes=0', '--inspect=0']
  const program = startProgram(PACKAGED.program, args, { NODE_OPTIONS: `--require=${script}` })
  await program.prints(/The window is open\./)
  program.child.kill('SIGTERM')
  expect(await program.ended).toBe(0)
  expect(program.output()).not.toContain('Debugger listening')
  expect(existsSync(marker)).toBe(false)
})

test('the packaged app caches no compiled code for Node or its page', { tag: '@ci' }, async () => {
  const [cache, profile] = [join(folder, 'cache'), join(folder, 'profile')]
  const env = { XDG_CACHE_HOME: cache, NODE_COMPILE_CACHE: undefined }
  const app = await launchPackaged({ nodes: 2, sampleKeys: 0 }, [], profile, env)
  try {
    const win = new LabWindow(app.page)
    await win.expectIdeal(2)
    // Chromium caches a script when it runs for the second time, and Node writes its cache on exit.
    await app.page.reload()
    await win.expectIdeal(2)
    expect(await stopProgram(app)).toBe(0)
    expect.soft(existsSync(join(cache, 'torus-lab')), 'the cache of Node').toBe(false)
    const ofPage = join(profile, 'Code Cache/js')
    const entries = existsSync(ofPage) ? readdirSync(ofPage).filter((name) => !name.startsWith('index')) : []
    expect(entries, 'the cache of Chromium').toEqual([])
  } finally {
    await closePackaged(app)
  }
})

test('a folder beside the archive is not loaded in its place', async () => {
  const copy = copyPackaged()
  try {
    const resources = join(copy.folder, 'resources')
    mkdirSync(join(resources, 'app'))
    writeFileSync(join(resources, 'app/package.json'), '{ "name": "other", "main": "main.js" }')
    writeFileSync(join(resources, 'app/main.js'), `console.log('other app'); process.exit(7)`)
    const beside = startProgram(copy.program, [...ROOT_FLAGS, '--version'])
    expect(await beside.ended).toBe(0)
    renameSync(join(resources, 'app.asar'), join(resources, 'gone.asar'))
    const alone = startProgram(copy.program, [...ROOT_FLAGS, '--version'])
    expect(await alone.ended).not.toBe(0)
    expect(beside.output() + alone.output()).not.toContain('other app')
  } finally {
    removeCopy(copy)
  }
})

test('the packaged page enforces the content security policy', async () => {
  const app = await launchPackaged({ nodes: 0, sampleKeys: 0 })
  try {
    expect(app.page.url()).toBe('app://lab/')
    await expectPolicyHolds(app.page)
  } finally {
    await closePackaged(app)
  }
})

test('a debuggable copy of the package runs from app.asar with secure web preferences', async () => {
  const copy = await debuggableCopy()
  const app = await launchPackaged({ nodes: 3, sampleKeys: 0, executable: copy.program }, ['--inspect=0'])
  try {
    await expect.poll(() => runningNodes(app.page)).toBe(3)
    const inside = (await evaluateInMain(
      app,
      `(({ app, BrowserWindow }) => ({
        isPackaged: app.isPackaged,
        path: require('node:path').basename(app.getAppPath()),
        preferences: BrowserWindow.getAllWindows()[0].webContents.getLastWebPreferences()
      }))(require('electron'))`
    )) as { preferences: Record<string, unknown> }
    expect(inside).toMatchObject({ isPackaged: true, path: 'app.asar' })
    expect(inside.preferences).toMatchObject({ contextIsolation: true, sandbox: true, webSecurity: true })
    for (const name of ['nodeIntegration', 'nodeIntegrationInWorker', 'nodeIntegrationInSubFrames', 'webviewTag'])
      expect(inside.preferences[name], name).toBeFalsy()
    for (const name of ['allowRunningInsecureContent', 'experimentalFeatures', 'enableBlinkFeatures'])
      expect(inside.preferences[name], name).toBeFalsy()
  } finally {
    await closePackaged(app)
    removeCopy(copy)
  }
})
