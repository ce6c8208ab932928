// npm run build:web: writes dist/torus-lab.html, the whole lab in one file.
import { ensureInstalled } from './lib/install.mjs'
import { runScript, print } from './lib/project.mjs'

await runScript(async () => {
  await ensureInstalled()
  const { buildWeb, WEB_FILE } = await import('./lib/web.mjs')
  const { bytes, gzipBytes } = await buildWeb()
  print(`Built ${WEB_FILE}: ${Math.round(bytes / 1000)} KB, ${Math.round(gzipBytes / 1000)} KB gzipped.`)
})
