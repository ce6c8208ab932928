/** `torus-lab` without a command: opens the lab in an Electron window if possible, otherwise in the browser. */
import { name, version } from '../../../../package.json'
import { runApp } from '../launch/child.mjs'
import { findElectron, missingDisplay, needsNoSandbox, windowEnvironment } from '../launch/electron.mjs'
import { type NoWindow, whyExited } from '../launch/no-window'
import { apiSettings } from '../../startup/api-options'
import { appArguments, readWindowArguments, type WindowStart } from '../../startup/command-line'
import type { Commands } from '../../startup/options'
import { BUNDLE } from '../../startup/paths'
import { EXIT } from '../../startup/exit-codes'
import { serveLab } from './serve'
import { remark, printLine } from '../terminal'

/** Chromium's log lines about D-Bus and the GPU, which would only clutter the terminal. */
const CHROMIUM_CHATTER = /^\[\d+:\d+\/\d+|^\s*$|^\(.*\): (Gtk|GLib|dconf)/

/** Runs the lab until it is closed. Returns the exit code; throws OptionError. */
export async function openLab(args: readonly string[], commands: Commands): Promise<number> {
  const start = readWindowArguments(args, version, commands)
  if (start.kind === 'print') {
    process.stdout.write(start.text)
    return EXIT.done
  }
  const opened = await inWindow(args)
  if (typeof opened === 'number') return opened
  remark(`No window: ${opened.cause}. The same lab opens in the browser instead.`)
  if (opened.advice !== undefined) remark(opened.advice)
  return inBrowser(start)
}

/** Returns the desktop app's exit code, or the reason why no window opened. */
async function inWindow(args: readonly string[]): Promise<number | NoWindow> {
  const noDisplay = missingDisplay()
  if (noDisplay !== null) return { cause: noDisplay }
  const serve = process.env['npm_package_name'] === name ? 'npm run serve' : 'torus-lab serve'
  const hint = `To use the lab in your browser instead of waiting, run this in a second terminal: ${serve}`
  const { path, missing, advice } = await findElectron(BUNDLE.app, hint)
  if (path === undefined) return { cause: missing ?? 'there is no Electron', advice }
  const flags = needsNoSandbox() ? ['--no-sandbox'] : []
  if (flags.length > 0) remark('Running as root: Electron starts without its sandbox (--no-sandbox).')
  printLine('Opening the window…')
  let isOpen = false
  const { code, wasStopped, lines } = await runApp(path, [BUNDLE.app, ...flags, ...appArguments(args)], {
    env: windowEnvironment(),
    onLine: (line) => (isOpen ||= line === 'The window is open.'),
    hide: (line) => CHROMIUM_CHATTER.test(line)
  })
  if (isOpen || wasStopped || code === EXIT.done || code === EXIT.badInput) return code
  return whyExited(path, code, lines)
}

function inBrowser({ file, link, profile, api, ...lab }: WindowStart): Promise<number> {
  const unshown = file ?? link
  if (unshown !== null) remark(`Open it there yourself: ${unshown}`)
  return serveLab({
    ...lab,
    port: api?.port ?? 0,
    host: '127.0.0.1',
    api: api?.settings ?? apiSettings({}),
    opens: true,
    settingsFolder: profile ?? undefined
  })
}
