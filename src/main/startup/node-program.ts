import { basename, join } from 'node:path'

/**
 * How this program starts `torus-lab` in another process. The installed one knows its commands itself; Node, and Electron in
 * the work tree, run the bundle beside this file.
 */
export function nodeProgram(): { command: string; args: string[]; env?: NodeJS.ProcessEnv } {
  const { execPath: command, versions } = process
  // As Electron tells it: a driver that starts the work tree hides the default app.
  const isInstalled = versions['electron'] !== undefined && !/^electron(\.exe)?$/i.test(basename(command))
  // Chromium refuses to run as root without it: what this process was told holds for its children.
  if (isInstalled) return { command, args: process.argv.filter((arg) => arg === '--no-sandbox') }
  return { command, args: [join(__dirname, 'cli.cjs')], env: { ELECTRON_RUN_AS_NODE: '1' } }
}
