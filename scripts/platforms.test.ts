/** Runs the project's scripts as if on each platform, to check that they start only what that platform can start. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'

const ROOT = resolve(import.meta.dirname, '..')

/** Makes a process behave as if on another platform, and refuses to start what could not be started there. */
const ELSEWHERE = `
import childProcess from 'node:child_process'
import { syncBuiltinESMExports } from 'node:module'
const platform = process.env.TORUS_LAB_TEST_PLATFORM
Object.defineProperty(process, 'platform', { value: platform })
const { spawn } = childProcess
childProcess.spawn = (command, args, options) => {
  // A cmd.exe script such as npm needs a shell, and a bare name matches only an executable.
  if (platform === 'win32' && /\\.(cmd|bat)$/i.test(command) && !options.shell)
    throw Object.assign(new Error('spawn EINVAL'), { code: 'EINVAL' })
  if (platform === 'win32' && command === 'npm') command = 'no-such-program'
  return spawn(command, args, options)
}
// Windows has no signals either: sending one kills the process.
const { kill } = childProcess.ChildProcess.prototype
if (platform === 'win32') childProcess.ChildProcess.prototype.kill = function () { return kill.call(this, 'SIGKILL') }
syncBuiltinESMExports()
`

let folder = ''
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'torus-lab-platforms-'))
  cpSync(join(ROOT, 'scripts'), join(folder, 'scripts'), { recursive: true })
  cpSync(join(ROOT, 'src/main/cli/launch'), join(folder, 'src/main/cli/launch'), { recursive: true })
  writeFileSync(join(folder, 'elsewhere.mjs'), ELSEWHERE)
  const about = { name: 'x', version: '1.0.0' }
  writeFileSync(join(folder, 'package.json'), JSON.stringify(about))
  writeFileSync(
    join(folder, 'package-lock.json'),
    JSON.stringify({ ...about, lockfileVersion: 3, packages: { '': about } })
  )
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Runs a module's source in a temporary project, as if on `platform`, and returns its output. */
function on(platform: string, text: string, more: Record<string, string> = {}): string {
  const npm = realpathSync(execFileSync('which', ['npm'], { encoding: 'utf8' }).trim())
  return execFileSync(
    process.execPath,
    ['--import', pathToFileURL(join(folder, 'elsewhere.mjs')).href, '--input-type=module', '--eval', text],
    {
      cwd: folder,
      env: { ...process.env, TORUS_LAB_TEST_PLATFORM: platform, npm_execpath: npm, ...more },
      encoding: 'utf8',
      // A hang would block the whole run.
      timeout: 60_000,
      killSignal: 'SIGKILL'
    }
  )
}

describe.each(['linux', 'darwin', 'win32'])('on %s', (platform) => {
  it('npm installs what is missing', () => {
    const text = `import { ensureInstalled } from './scripts/lib/install.mjs'; await ensureInstalled(); console.log('done')`
    expect(on(platform, text)).toContain('done')
  })

  // Some releases of npm pass the user's setting to scripts, and all refuse it in a project's `npm ci`.
  it.each(['npm_config_allow_scripts', 'NPM_CONFIG_ALLOW_SCRIPTS'])('npm installs although %s is set', (name) => {
    rmSync(join(folder, 'node_modules'), { recursive: true, force: true })
    const text = `import { ensureInstalled } from './scripts/lib/install.mjs'; await ensureInstalled(); console.log('done')`
    expect(on(platform, text, { [name]: 'esbuild' })).toContain('done')
  })

  it('the launcher stops a lab gracefully on SIGINT, with exit code 0', () => {
    const lab = `for (const event of ['SIGTERM', 'disconnect']) process.on(event, () => process.exit(0)); setInterval(() => {}, 1000); console.log('up')`
    const text = `import { runApp } from './src/main/cli/launch/child.mjs'
const onLine = () => process.emit('SIGINT', 'SIGINT')
console.log(JSON.stringify(await runApp(process.execPath, ['--eval', ${JSON.stringify(lab)}], { onLine })))`
    expect(JSON.parse(on(platform, text).split('\n')[1] ?? '')).toMatchObject({ code: 0, wasStopped: true })
  })

  it('Electron is found under its name on that platform', () => {
    const names = { linux: 'electron', darwin: 'Electron.app/Contents/MacOS/Electron', win32: 'electron.exe' }
    const program = join(folder, platform, names[platform as keyof typeof names])
    mkdirSync(dirname(program), { recursive: true })
    writeFileSync(program, '', { mode: 0o755 })
    const text = `import { findElectron } from './src/main/cli/launch/electron.mjs'; console.log((await findElectron(process.cwd())).path)`
    expect(on(platform, text, { ELECTRON_OVERRIDE_DIST_PATH: platform })).toBe(`${program}\n`)
  })
})

describe("Electron's installer", () => {
  const packageFolder = () => join(realpathSync(folder), 'node_modules/electron')
  beforeEach(() => {
    rmSync(packageFolder(), { recursive: true, force: true })
    mkdirSync(join(packageFolder(), 'node_modules'), { recursive: true })
    writeFileSync(join(packageFolder(), 'package.json'), '{ "version": "45.0.0" }')
    writeFileSync(join(packageFolder(), 'node_modules/dependency.js'), `module.exports = require('node:fs')`)
    const install = `const fs = require('dependency')
fs.mkdirSync(__dirname + '/dist')
fs.writeFileSync(__dirname + '/dist/electron', '', { mode: 0o755 })
fs.writeFileSync(__dirname + '/path.txt', 'electron')`
    writeFileSync(join(packageFolder(), 'install.js'), install)
  })

  const find = (env: Record<string, string>, before = ''): unknown => {
    const text = `import { findElectron } from './src/main/cli/launch/electron.mjs'
${before}
console.log(JSON.stringify(await findElectron(process.cwd())))`
    return JSON.parse(on('linux', text, { ELECTRON_OVERRIDE_DIST_PATH: '', ...env }))
  }

  it("unpacks into the user's cache, once, when the package belongs to root", () => {
    // Root may write anywhere, so the test cannot rely on permissions.
    const readOnly = `import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
const { accessSync } = fs
fs.accessSync = (path, mode) => accessSync(mode === fs.constants.W_OK ? 'no such file' : path, mode)
syncBuiltinESMExports()`
    const XDG_CACHE_HOME = join(folder, 'cache')
    const path = join(XDG_CACHE_HOME, 'torus-lab/electron-45.0.0/dist/electron')
    expect(find({ XDG_CACHE_HOME }, readOnly)).toEqual({ path })
    writeFileSync(join(packageFolder(), 'install.js'), 'process.exit(1)')
    expect(find({ XDG_CACHE_HOME }, readOnly)).toEqual({ path })
  })
})

it("Ubuntu's Chromium, a script that starts a snap, is not used for the tests", () => {
  const CHROMIUM_PATH = join(folder, 'chromium-browser')
  writeFileSync(CHROMIUM_PATH, '#!/bin/sh\nexec /snap/bin/chromium "$@"\n')
  const text = `import { setUpChromium } from './scripts/lib/setup.mjs'; console.log((await setUpChromium()).missing)`
  expect(on('linux', text, { CHROMIUM_PATH })).toContain('CHROMIUM_PATH names a snap')
})

describe('what is packed', () => {
  const config = createRequire(import.meta.url)('../electron-builder.config.cjs')

  it('is signed again after the fuses are flipped, as Apple silicon requires', () => {
    expect(config.electronFuses).toMatchObject({ runAsNode: false, resetAdHocDarwinSignature: true })
  })

  it('has a command on Windows that puts -- before its arguments', () => {
    const { from, to } = config.win.extraFiles.at(-1)
    expect(to).toBe('torus-lab.cmd')
    expect(readFileSync(join(ROOT, from), 'utf8')).toContain(`@"%~dp0${config.productName}.exe" -- %*\r\n`)
  })

  it('has its licence texts on every system, and on macOS where codesign accepts them', () => {
    for (const files of [config.linux.extraFiles, config.win.extraFiles, config.mac.extraResources])
      expect(files).toContainEqual({ from: 'LICENSE', to: 'LICENSE.txt' })
    expect([config.extraFiles, config.mac.extraFiles]).toEqual([undefined, undefined])
  })

  it('keeps its sandbox as an AppImage', () => {
    expect(config.appImage.executableArgs).toEqual([])
  })
})
