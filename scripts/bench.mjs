// npm run bench: builds and runs bench/index.ts; options follow `--`. `--against` alternates it with another commit's.
import { buildBench, compare } from './lib/against.mjs'
import { ensureBuilt } from './lib/build.mjs'
import { runApp } from '../src/main/cli/launch/child.mjs'
import { windowEnvironment } from '../src/main/cli/launch/electron.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { ROOT, runScript } from './lib/project.mjs'
import { setUpChromium, setUpDisplay, setUpElectron } from './lib/setup.mjs'

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt()
  const bench = await buildBench()
  // The window benchmarks need all three. Without them, the benchmark reports that it skipped those.
  const [{ path }, { folder }, { wrap = [] }] = [await setUpChromium(), await setUpElectron(), await setUpDisplay()]
  const env = windowEnvironment()
  if (path) env.CHROMIUM_PATH = path
  if (folder) env.ELECTRON_OVERRIDE_DIST_PATH = folder
  const args = process.argv.slice(2)
  if (args.some((arg) => /^--against(=|$)/.test(arg))) return compare(args, bench, { wrap, env })
  const [command, ...rest] = [...wrap, process.execPath, '--expose-gc', bench, ...args]
  return (await runApp(command, rest, { cwd: ROOT, env })).code
})
