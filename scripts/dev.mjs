// npm run dev: the desktop lab with hot reload of the window and restart of the main process.
import { runApp } from '../src/main/cli/launch/child.mjs'
import { findElectron, missingDisplay, needsNoSandbox, windowEnvironment } from '../src/main/cli/launch/electron.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { ROOT, complain, inRoot, runScript, print } from './lib/project.mjs'

await runScript(async () => {
  await ensureInstalled()
  const noDisplay = missingDisplay()
  const { path, missing } = noDisplay === null ? await findElectron(ROOT) : { missing: noDisplay }
  if (path === undefined) {
    complain(`No window to develop in: ${missing}. Use npm run build and npm run serve.`)
    return 1
  }
  const flags = ['-w']
  if (needsNoSandbox()) {
    print('Running as root: Electron starts without its sandbox (--no-sandbox).')
    flags.push('--noSandbox')
  }
  const tool = inRoot('node_modules/electron-vite/bin/electron-vite.js')
  const rest = process.argv.length > 2 ? ['--', ...process.argv.slice(2)] : []
  const env = { ...windowEnvironment(), ELECTRON_EXEC_PATH: path }
  const { code, wasStopped } = await runApp(process.execPath, [tool, ...flags, ...rest], { cwd: ROOT, env })
  return wasStopped ? 0 : code
})
