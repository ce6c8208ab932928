/** `torus-lab` without a command: the lab in its window where an Electron is, or else in the browser. */
import { version } from '../../../../package.json'
import { runApp } from '../../../../scripts/lib/child.mjs'
import { findElectron, missingDisplay, needsNoSandbox } from '../../../../scripts/lib/electron.mjs'
import { apiSettings } from '../../startup/api-options'
import { readCommandLine, type WindowStart } from '../../startup/command-line'
import { BUNDLE } from '../../startup/paths'
import { EXIT } from '../../startup/exit-codes'
import { serveLab } from './serve'
import { remark, printLine } from '../terminal'

/** Chromium talks to itself about the machine's buses and GPUs; that is nothing for the terminal. */
const CHROMIUM_CHATTER = /^\[\d+:\d+\/\d+|^\s*$|^\(.*\): (Gtk|GLib|dconf)/
/** As `runApp` tells it. */
const NOT_STARTED = 127

/** Opens the lab as the command line asks for it, until it is closed. Returns the exit code; throws OptionError. */
export async function openLab(args: readonly string[]): Promise<number> {
  const start = readCommandLine(args, version, [])
  if (start.kind !== 'window') {
    if (start.kind === 'say') process.stdout.write(start.text)
    return EXIT.done
  }
  const opened = await inWindow(args)
  if (typeof opened === 'number') return opened
  remark(`No window: ${opened}. The same lab opens in the browser instead.`)
  return inBrowser(start)
}

/** The exit code of the window's program, or the reason why no window came up. */
async function inWindow(args: readonly string[]): Promise<number | string> {
  const noDisplay = missingDisplay()
  if (noDisplay !== null) return noDisplay
  const { path, missing } = await findElectron()
  if (path === undefined) return missing ?? 'there is no Electron'
  const flags = needsNoSandbox() ? ['--no-sandbox'] : []
  if (flags.length > 0) remark('Running as root: Electron starts without its sandbox (--no-sandbox).')
  printLine('Opening the window…')
  let isOpen = false
  const { code, wasAsked, lines } = await runApp(path, [BUNDLE.app, ...flags, ...args], {
    onLine: (line) => (isOpen ||= line === 'The window is open.'),
    hide: (line) => CHROMIUM_CHATTER.test(line)
  })
  if (isOpen || wasAsked || code === EXIT.done || code === EXIT.badInput) return code
  const cause = lines.filter((line) => line.trim() !== '').at(-1) ?? `exit code ${code}`
  return `${code === NOT_STARTED ? 'Electron cannot start here' : 'Electron ended at once'}: ${cause}`
}

function inBrowser({ file, link, profile, api, ...lab }: WindowStart): Promise<number> {
  const unshown = file ?? link
  if (unshown !== null) remark(`Open it there by hand: ${unshown}`)
  return serveLab({
    ...lab,
    port: api?.port ?? 0,
    host: '127.0.0.1',
    api: api?.settings ?? apiSettings({}),
    opens: true,
    settingsFolder: profile ?? undefined
  })
}
