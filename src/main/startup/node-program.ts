import { basename, join } from 'node:path'

/**
 * The command that starts `torus-lab` in another process. The installed app runs commands itself; Node, and Electron in
 * the work tree, run the bundle next to this file.
 */
export function nodeProgram(): { command: string; args: string[]; env?: NodeJS.ProcessEnv } {
  const { execPath: command, versions } = process
  // Check the executable's name, as Electron does: a test driver that starts the work tree hides the default app.
  const isInstalled = versions['electron'] !== undefined && !/^electron(\.exe)?$/i.test(basename(command))
  // Chromium refuses to run as root without this flag, so pass it on to children.
  if (isInstalled) return { command, args: process.argv.filter((arg) => arg === '--no-sandbox') }
  return { command, args: [join(__dirname, 'cli.cjs')], env: { ELECTRON_RUN_AS_NODE: '1' } }
}
