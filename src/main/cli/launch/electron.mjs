/** Finds an Electron that can run here. Plain JavaScript, because the development scripts import it unbuilt. */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { downloadElectron } from './download.mjs'

const BINARY = {
  darwin: 'Electron.app/Contents/MacOS/Electron',
  win32: 'electron.exe'
}

/** The executable in an Electron distribution. */
export function binaryIn(folder) {
  return join(folder, BINARY[process.platform] ?? 'electron')
}

function permits(path, mode) {
  try {
    accessSync(path, mode)
    return true
  } catch {
    return false
  }
}

const isExecutable = (path) => permits(path, constants.X_OK)

/** The executable that the installer has completely unpacked in a copy of the `electron` package, or undefined. */
function installedIn(folder) {
  const path = binaryIn(join(folder, 'dist'))
  return isExecutable(path) && existsSync(join(folder, 'path.txt')) ? path : undefined
}

/** The folder in the user's cache for a version of Electron, or undefined without a home folder. */
function cacheFolder(version) {
  const { XDG_CACHE_HOME = '', LOCALAPPDATA = '', HOME = '' } = process.env
  const base = [XDG_CACHE_HOME, LOCALAPPDATA, join(HOME, '.cache')].find((folder) => isAbsolute(folder))
  return base && join(base, 'torus-lab', `electron-${version}`)
}

/** The folder of the `electron` package, resolved from `root` or else the working directory; null if there is none. */
function electronPackage(root) {
  for (const from of [join(root, 'package.json'), join(process.cwd(), 'package.json')])
    try {
      return dirname(createRequire(from).resolve('electron/package.json'))
    } catch {
      // Try the next folder.
    }
  return null
}

/**
 * Returns `{ path }` of the executable, or `{ missing }` with the reason and perhaps `advice`. `ELECTRON_OVERRIDE_DIST_PATH` takes
 * precedence over the installed package. If that has no binary yet, Electron's installer downloads it.
 *
 * @param {string} root the folder of this project's package.json
 * @param {string} [hint] a line to print before a download
 * @returns {Promise<{ path?: string, missing?: string, advice?: string }>}
 */
export async function findElectron(root, hint) {
  const override = process.env.ELECTRON_OVERRIDE_DIST_PATH
  if (override) {
    const path = binaryIn(resolve(override))
    return isExecutable(path) ? { path } : { missing: `ELECTRON_OVERRIDE_DIST_PATH holds no Electron: ${override}` }
  }
  const folder = electronPackage(root)
  if (folder === null) {
    const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
    const advice = `To get the window, run: npm install -g electron@${Number.parseInt(devDependencies.electron, 10)}`
    return { missing: 'Electron is not installed', advice }
  }
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  // After `sudo npm install -g`, the package belongs to root.
  const target = permits(folder, constants.W_OK) ? folder : (cacheFolder(version) ?? folder)
  const path = installedIn(folder) ?? installedIn(target)
  if (path !== undefined) return { path }
  process.stderr.write(`Downloading Electron ${version}, once (about 120 MB)…\n`)
  if (hint !== undefined) process.stderr.write(`${hint}\n`)
  const failure = await downloadElectron(folder, target)
  if (failure === null) return { path: binaryIn(join(target, 'dist')) }
  return { missing: `Electron ${version} cannot be downloaded: ${failure.reason}`, advice: failure.advice }
}

/**
 * The environment in which Electron opens a window. Editors built on Electron pass ELECTRON_RUN_AS_NODE to the programs that they start.
 *
 * @returns {NodeJS.ProcessEnv}
 */
export function windowEnvironment() {
  const { ELECTRON_RUN_AS_NODE: _inherited, ...rest } = process.env
  return rest
}

/** Why no window can be shown here, or null. */
export function missingDisplay() {
  if (process.platform !== 'linux' || process.env.DISPLAY || process.env.WAYLAND_DISPLAY) return null
  return 'there is no display'
}

/** Chromium refuses to run its sandbox as root on Linux; everywhere else the sandbox stays on. */
export function needsNoSandbox() {
  return process.platform === 'linux' && process.getuid?.() === 0
}
