// npm run package: builds the installers for this system in dist/.
// `-- --dir` builds only the unpacked folder.
// `-- --targets deb,tar.gz` builds only some installers.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { parseOnce } from './lib/options.mjs'
import { complain, inRoot, runScript, print } from './lib/project.mjs'

function readArgs(known) {
  const { values } = parseOnce({ options: { dir: { type: 'boolean' }, targets: { type: 'string' } } })
  if (values.dir) return []
  const targets = values.targets?.split(',') ?? known
  const unknown = targets.find((target) => !known.includes(target))
  if (unknown !== undefined)
    throw new Error(`unknown target: ${unknown} (one of ${known.join(', ')} on ${process.platform})`)
  return targets
}

const megabytes = (path) => `${(statSync(path).size / 1e6).toFixed(1)} MB`

async function main() {
  await ensureInstalled()
  // Imported late, because it needs the installed dependencies.
  const { TARGETS, asarFile, packFolder, packTarget } = await import('./lib/package.mjs')
  const targets = readArgs(TARGETS[process.platform])
  await ensureBuilt()
  const electron = process.env.ELECTRON_OVERRIDE_DIST_PATH ?? null
  print('Packing the program…')
  const folder = await packFolder(electron)
  print(`${folder}, of which app.asar takes ${megabytes(asarFile())}`)
  let missing = 0
  for (const target of targets) {
    print(`Making the ${target}, which may take minutes…`)
    const { files = [], missing: reason } = await packTarget(target, electron)
    for (const name of files) print(`${inRoot('dist', name)}, ${megabytes(join(inRoot('dist'), name))}`)
    if (reason === undefined) continue
    missing++
    complain(`${target} is not built: ${reason}`)
  }
  return missing === 0 ? 0 : 1
}

await runScript(main)
