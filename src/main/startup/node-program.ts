import { basename, join } from 'node:path'
import { chromiumSwitches } from './command-line'

/**
 * The command that starts `torus-lab` in another process. The installed app runs commands itself; Node, and Electron in
 * the work tree, run the bundle next to this file.
 */
export function nodeProgram(): { command: string; args: string[]; env?: NodeJS.ProcessEnv } {
  const { execPath: command, versions } = process
  // Check the executable's name, as Electron does: a test driver that starts the work tree hides the default app.
  const isInstalled = versions['electron'] !== undefined && !/^electron(\.exe)?$/i.test(basename(command))
  // Without these switches, Chromium refuses to run as root or without a display.
  const inherited = chromiumSwitches(process.argv).filter((arg) => /^--(no-sandbox$|ozone-platform=)/.test(arg))
  // Without `--`, Electron on Windows exits if an argument follows an address such as `localhost:8440`.
  if (isInstalled) return { command, args: [...inherited, '--'] }
  return { command, args: [join(__dirname, 'cli.cjs')], env: { ELECTRON_RUN_AS_NODE: '1' } }
}
