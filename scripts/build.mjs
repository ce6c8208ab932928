// npm run build: builds out/, even if the sources have not changed.
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { runScript, print } from './lib/project.mjs'

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt({ force: true, quiet: false })
  print('Built out/main, out/preload and out/renderer.')
})
