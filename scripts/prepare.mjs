// npm runs this after installing, before packing and when installing from git, so that the package contains the build.
import { existsSync } from 'node:fs'
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, runScript } from './lib/project.mjs'

const { npm_command: command, npm_config_global: isGlobal, npm_config_install_links: installLinks } = process.env
/** npm sets this while it prepares a clone of a git dependency. */
const isFromGit = process.env['_PACOTE_NO_PREPARE_'] !== undefined

await runScript(async () => {
  // npm passes --global on to its preparation of the clone, and so installs a link to a folder that it then deletes.
  if (isFromGit && isGlobal === 'true' && installLinks !== 'true')
    throw new Error(
      'npm cannot install this package globally from git: clone it, run `npm pack`, and install the file that it writes'
    )
  // A fresh clone has no build tools, and after `npm install --omit=dev` only a package needs them.
  if (command === 'pack' || (isGlobal === 'true' && installLinks === 'true')) await ensureInstalled()
  if (existsSync(inRoot('node_modules/electron-vite'))) await ensureBuilt()
})
