/** Finds an Electron that can run here. Plain JavaScript, because the development scripts import it unbuilt. */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { runApp } from './child.mjs'

const REACHABLE_WITHIN_MS = 4000
const DOWNLOAD_WITHIN_MS = 10 * 60_000

const BINARY = {
  darwin: 'Electron.app/Contents/MacOS/Electron',
  win32: 'electron.exe'
}

/** The executable in an Electron distribution. */
function binaryIn(folder) {
  return join(folder, BINARY[process.platform] ?? 'electron')
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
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

/** A URL on Electron's download server, or on the configured mirror. */
function downloadUrl(version) {
  const mirror =
    process.env.ELECTRON_MIRROR ??
    process.env.npm_config_electron_mirror ??
    'https://github.com/electron/electron/releases/download/'
  return `${mirror.replace(/\/?$/, '/')}v${version}/SHASUMS256.txt`
}

async function isReachable(url) {
  try {
    const response = await fetch(url, { method: 'HEAD', signal: AbortSignal.timeout(REACHABLE_WITHIN_MS) })
    return response.ok
  } catch {
    return false
  }
}

/**
 * Returns `{ path }` of the executable, or `{ missing }` with the reason. `ELECTRON_OVERRIDE_DIST_PATH` takes precedence over the
 * installed package. If that has no binary yet and the server is reachable, Electron's installer downloads it.
 *
 * @param {string} root the folder of this project's package.json
 */
export async function findElectron(root) {
  const override = process.env.ELECTRON_OVERRIDE_DIST_PATH
  if (override) {
    const path = binaryIn(resolve(override))
    return isExecutable(path) ? { path } : { missing: `ELECTRON_OVERRIDE_DIST_PATH holds no Electron: ${override}` }
  }
  const folder = electronPackage(root)
  if (folder === null) return { missing: 'Electron is not installed (npm install electron)' }
  const installed = binaryIn(join(folder, 'dist'))
  if (isExecutable(installed) && existsSync(join(folder, 'path.txt'))) return { path: installed }

  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const url = downloadUrl(version)
  // The probe connects directly, so it says nothing about a download through a proxy.
  if (!process.env.ELECTRON_GET_USE_PROXY && !(await isReachable(url)))
    return { missing: `Electron ${version} cannot be downloaded: no answer from ${new URL(url).host}` }
  process.stderr.write(`Downloading Electron ${version}, once (about 120 MB)…\n`)
  const timeout = AbortSignal.timeout(DOWNLOAD_WITHIN_MS)
  const options = { cwd: root, timeout, hide: () => true }
  const { code, wasStopped, lines } = await runApp(process.execPath, [join(folder, 'install.js')], options)
  if (wasStopped && !timeout.aborted) throw new Error('stopped: the download of Electron')
  if (code === 0 && !wasStopped && isExecutable(installed)) return { path: installed }
  const reason = wasStopped ? 'timed out' : (lines.find((line) => /error/i.test(line)) ?? `exit code ${code}`)
  return { missing: `Electron ${version} cannot be downloaded: ${reason.trim()}` }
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
