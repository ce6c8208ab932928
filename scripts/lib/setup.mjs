/**
 * Finds or installs what the tests need: Chromium, a display, Electron and system tools. Reports why if one is missing.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { findElectron } from '../../src/main/cli/launch/electron.mjs'
import { ROOT, inRoot, run, print } from './project.mjs'

const isDebianRoot = () => process.platform === 'linux' && process.getuid?.() === 0 && existsSync('/usr/bin/apt-get')

/** Whether the shell would find the program. */
async function isOnPath(program) {
  return (await run('which', [program], { quiet: true })).code === 0
}

async function aptInstall(packages) {
  print(`Installing ${packages.join(', ')}…`)
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  const options = { quiet: true, env }
  const update = await run('apt-get', ['update', '-qq'], options)
  const install = await run('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...packages], options)
  return install.code === 0 ? null : `${update.output}${install.output}`.trim().split('\n').at(-1)
}

/** System Chromiums, best first. The headless shell renders the same pictures in half the CPU time. */
const CHROMIUMS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'].map(
  (name) => `/usr/bin/${name}`
)

/**
 * Whether a program is a snap, or one of Ubuntu's scripts that start one. A snap has a /tmp of its own, so the tests cannot
 * reach its downloads or its profile.
 */
function isSnap(path) {
  const real = realpathSync(path)
  if (/^\/snap\/|\/snap$/.test(real)) return true
  return statSync(real).size < 65_536 && readFileSync(real, 'latin1').includes('/snap/bin/')
}

const firstUsable = (paths) => paths.find((path) => existsSync(path) && !isSnap(path))

/** The browser that a variable names as `{ path }`, or `{ missing }` with the reason. */
function namedBy(variable, browser) {
  const path = process.env[variable]
  if (!existsSync(path)) return { missing: `${variable} holds no ${browser}: ${path}` }
  return isSnap(path) ? { missing: `${variable} names a snap, which cannot share files in /tmp: ${path}` } : { path }
}

/** The system's Chromium as `{ path }`, or `{}` for Playwright's own, or `{ missing }` with the reason. */
export async function setUpChromium() {
  if (process.env.CHROMIUM_PATH) return namedBy('CHROMIUM_PATH', 'Chromium')
  if (isDebianRoot() && !existsSync(CHROMIUMS[0])) await aptInstall(['chromium-headless-shell'])
  // Older systems have no separate package for the headless shell.
  if (isDebianRoot() && !CHROMIUMS.some(existsSync)) await aptInstall(['chromium'])
  const found = firstUsable(CHROMIUMS)
  if (found !== undefined) return { path: found }
  const { code, output } = await run(
    process.execPath,
    [inRoot('node_modules/playwright/cli.js'), 'install', '--only-shell', 'chromium'],
    { quiet: true }
  )
  return code === 0 ? {} : { missing: `Chromium cannot be downloaded: ${output.trim().split('\n').at(-1)}` }
}

/** The system's Firefox as `{ path }`, or `{ missing }` with the reason. */
export async function setUpFirefox() {
  if (process.env.FIREFOX_PATH) return namedBy('FIREFOX_PATH', 'Firefox')
  const find = () => firstUsable(['/usr/bin/firefox-esr', '/usr/bin/firefox'])
  const failure = find() === undefined && isDebianRoot() ? await aptInstall(['firefox-esr']) : null
  const path = find()
  return path === undefined
    ? { missing: `there is no Firefox other than a snap: ${failure ?? 'set FIREFOX_PATH'}` }
    : { path }
}

/** Programs that unit tests run, with their Debian packages: shells for completion, OpenSSL, and the rest for network namespaces. */
export const UNIT_TEST_TOOLS = {
  zsh: 'zsh',
  fish: 'fish',
  openssl: 'openssl',
  ip: 'iproute2',
  mount: 'mount',
  nft: 'nftables',
  nsenter: 'util-linux',
  unshare: 'util-linux'
}

/** Programs that operate the native file dialogs, on a display of their own. */
export const DIALOG_TOOLS = { Xvfb: 'xvfb', xdotool: 'xdotool' }

/** The programs that the shell would not find. */
export async function notOnPath(programs) {
  const missing = []
  for (const program of programs) if (!(await isOnPath(program))) missing.push(program)
  return missing
}

/** Installs the missing programs where possible, and returns those that are still missing. */
export async function setUpTools(tools) {
  const missing = await notOnPath(Object.keys(tools))
  if (missing.length > 0 && isDebianRoot()) await aptInstall([...new Set(missing.map((program) => tools[program]))])
  return notOnPath(missing)
}

/** Returns `{ wrap }`, a command prefix that provides a display, or `{ missing }` with the reason. */
export async function setUpDisplay() {
  if (process.platform !== 'linux' || process.env.DISPLAY || process.env.WAYLAND_DISPLAY) return { wrap: [] }
  if (!(await isOnPath('xvfb-run')) && isDebianRoot()) await aptInstall(['xvfb', 'xauth'])
  if (!(await isOnPath('xvfb-run'))) return { missing: 'there is no display, and no xvfb-run to make one' }
  // Without -noreset, Xvfb restarts when its last client exits, and refuses a program that connects at that moment.
  return { wrap: ['xvfb-run', '-a', '-s', '-screen 0 1920x1080x24 -noreset'] }
}

/** Runs a script that prints the folder of an Electron. Returns `{ folder }`, or `{ missing }` with the reason. */
async function electronFrom(script) {
  const { code, output } = await run(resolve(ROOT, script), [], { quiet: true })
  const folder = output.trim().split('\n').at(-1)
  if (code === 0 && folder && existsSync(folder)) return { folder }
  return { missing: `no Electron from ${script}: ${folder || `exit code ${code}`}` }
}

/**
 * Returns the Electron to test as `{ folder }` (null for the installed one), or `{ missing }` with the reason. A script
 * named by TORUS_LAB_ELECTRON_RUNTIME may print the folder to use.
 */
export async function setUpElectron() {
  const { ELECTRON_OVERRIDE_DIST_PATH: override, TORUS_LAB_ELECTRON_RUNTIME: script } = process.env
  if (!override && script) {
    const { folder, missing } = await electronFrom(script)
    if (missing === undefined) return { folder }
    print(`There is ${missing}`)
  }
  const { missing, advice } = await findElectron(ROOT)
  if (advice !== undefined) print(advice)
  return missing === undefined ? { folder: override ?? null } : { missing }
}
