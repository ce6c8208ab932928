// npm run pin: saves in e2e/released/VERSION the files that this checkout stores, for later releases to open.
import { existsSync, readFileSync } from 'node:fs'
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, print, runScript } from './lib/project.mjs'

await runScript(async () => {
  const { version } = JSON.parse(readFileSync(inRoot('package.json'), 'utf8'))
  const folder = inRoot('e2e/released', version)
  if (existsSync(folder)) throw new Error(`the files of this version exist already: ${folder}`)
  await ensureInstalled()
  await ensureBuilt()
  const { runnerImport } = await import('vite')
  const { module } = await runnerImport(inRoot('e2e/released/pin.ts'))
  await module.pin(folder)
  print(`Saved the files of ${version} in ${folder}.`)
})
