/** Runs Electron's installer, and reports its progress. Plain JavaScript, because the development scripts import it unbuilt. */
import { cpSync, lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, delimiter, join } from 'node:path'
import { runApp, shellWord } from './child.mjs'

/** @typedef {{ reason: string, advice: string }} Failure */
/** @typedef {{ code: number, lines: string[], bytes: number, hasStalled: boolean }} Attempt */

const STALLED_AFTER_SECONDS = 60
/** Output other than a terminal cannot overwrite a line, so it gets fewer of them. */
const LOG_EVERY_SECONDS = 5
const UNPACK_BY_HAND = 'download and unpack Electron yourself, and set ELECTRON_OVERRIDE_DIST_PATH to its folder.'

/**
 * Runs the installer of the `electron` package in `folder`, so that it unpacks Electron in `target`. Throws if the user stops it.
 *
 * @param {string} folder
 * @param {string} target
 * @returns {Promise<Failure | null>}
 */
export async function downloadElectron(folder, target) {
  const proxy = proxySettings()
  let attempt = await install(folder, target, proxy ?? {})
  // The proxy may belong to another network, or may not reach a local mirror.
  if (proxy !== null && attempt.code !== 0 && attempt.bytes === 0 && !process.env.ELECTRON_GET_USE_PROXY)
    attempt = await install(folder, target, {})
  return attempt.code === 0 ? null : explain(attempt, folder, proxy !== null)
}

/**
 * The variables that make the installer use the same proxy as npm, or null without a proxy.
 *
 * @returns {NodeJS.ProcessEnv | null}
 */
function proxySettings() {
  const names = ['https_proxy', 'HTTPS_PROXY', 'npm_config_https_proxy', 'http_proxy', 'HTTP_PROXY', 'npm_config_proxy']
  const url = names.map((name) => process.env[name]).find(Boolean)
  return url === undefined ? null : { ELECTRON_GET_USE_PROXY: '1', HTTPS_PROXY: url, https_proxy: url }
}

/**
 * @param {string} folder
 * @param {string} target
 * @param {NodeJS.ProcessEnv} settings
 * @returns {Promise<Attempt>}
 */
async function install(folder, target, settings) {
  let temporary
  try {
    // The installer unpacks only next to itself. Its copy finds the package's dependencies through NODE_PATH.
    const filter = (path) => basename(path) !== 'node_modules'
    if (target !== folder) cpSync(folder, target, { recursive: true, filter })
    temporary = mkdtempSync(join(tmpdir(), 'torus-lab-electron-'))
  } catch (error) {
    return { code: 1, lines: [String(error)], bytes: 0, hasStalled: false }
  }
  const NODE_PATH = createRequire(join(folder, 'index.js')).resolve.paths('any').join(delimiter)
  // A network that inspects TLS has its own authority, which npm already needs to install the packages.
  const NODE_EXTRA_CA_CERTS = process.env.NODE_EXTRA_CA_CERTS || process.env.npm_config_cafile
  const env = { ...process.env, ...settings, NODE_EXTRA_CA_CERTS, NODE_PATH, TMPDIR: temporary, TEMP: temporary }
  const { stalled, stop } = watchProgress(temporary, join(target, 'dist'))
  const options = { cwd: target, env, timeout: stalled, hide: () => true }
  const { code, wasStopped, lines } = await runApp(process.execPath, [join(target, 'install.js')], options)
  const bytes = stop()
  rmSync(temporary, { recursive: true, force: true, maxRetries: 5 })
  if (wasStopped && !stalled.aborted) throw new Error('stopped: the download of Electron')
  return { code: wasStopped ? 1 : code, lines, bytes, hasStalled: stalled.aborted }
}

/**
 * Prints the size of the download, and signals when neither folder changes any more. The installer tells a pipe nothing
 * of its progress. `stop` returns the bytes received.
 *
 * @param {string} downloads
 * @param {string} unpacked
 * @returns {{ stalled: AbortSignal, stop: () => number }}
 */
function watchProgress(downloads, unpacked) {
  const stall = new AbortController()
  const { isTTY } = process.stderr
  let received = 0
  // Count ticks instead of reading the clock, so that a laptop's sleep is not a stall.
  let seconds = 0
  let lastChange = { seconds, size: 0 }
  const timer = setInterval(() => {
    seconds++
    const downloaded = sizeOf(downloads)
    const size = downloaded + sizeOf(unpacked)
    if (size !== lastChange.size) lastChange = { seconds, size }
    else if (seconds - lastChange.seconds >= STALLED_AFTER_SECONDS) stall.abort()
    received = Math.max(received, downloaded)
    const line = `  ${(received / 1e6).toFixed(1)} MB received in ${seconds} s`
    if (isTTY) process.stderr.write(`\r${line}`)
    else if (seconds % LOG_EVERY_SECONDS === 0) process.stderr.write(`${line}\n`)
  }, 1000)
  const stop = () => {
    clearInterval(timer)
    if (isTTY && seconds > 0) process.stderr.write('\n')
    return received
  }
  return { stalled: stall.signal, stop }
}

/**
 * @param {string} path a file or folder
 * @returns {number}
 */
function sizeOf(path) {
  try {
    const stats = lstatSync(path)
    return stats.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), 0) : stats.size
  } catch {
    // The installer has not created it yet, or has just moved it.
    return 0
  }
}

/**
 * @param {Attempt} attempt
 * @param {string} folder
 * @param {boolean} hasProxy
 * @returns {Failure}
 */
function explain({ code, lines, hasStalled }, folder, hasProxy) {
  const failure = (reason, remedy) => ({ reason, advice: `To get the window, ${remedy}` })
  const orMirror = 'or set ELECTRON_MIRROR to another download site.'
  const retry = `start again, ${orMirror}`
  if (hasStalled) return failure(`nothing arrived for ${STALLED_AFTER_SECONDS} s`, retry)
  const isWindows = process.platform === 'win32'
  if (lines.some((line) => line.includes('Cannot find native binding')))
    return failure(
      'its unpacker cannot be loaded',
      isWindows
        ? `install the Microsoft Visual C++ Redistributable, which has VCRUNTIME140.dll, and start again. If you have it, Smart App Control may block the unpacker: ${UNPACK_BY_HAND}`
        : UNPACK_BY_HAND
    )
  const error = lines.find((line) => /error/i.test(line))?.trim() ?? `exit code ${code}`
  if (/EACCES|EROFS|EPERM/.test(error))
    return failure(
      error,
      isWindows
        ? 'check that you can write to that folder and that no other program uses it, and start again.'
        : `run: sudo node ${shellWord(join(folder, 'install.js'))}`
    )
  // The installer prints these errors of `fetch` without their cause.
  if (error === 'TypeError: terminated') return failure('the connection was cut off', retry)
  if (error !== 'TypeError: fetch failed') return failure(error, retry)
  const proxy = hasProxy ? 'check the proxy (HTTPS_PROXY)' : 'set HTTPS_PROXY if your network has a proxy'
  return failure(
    'no connection to the download site, or its certificate is not trusted',
    `start again when online, ${proxy}, ${orMirror} If your network inspects TLS, set NODE_EXTRA_CA_CERTS to the file of its certificate authority.`
  )
}
